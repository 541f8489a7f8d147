package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"
)

// identity returns the same certificate in each process.
func identity() (tls.Certificate, *x509.CertPool) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{DNSNames: []string{"n1"}, SerialNumber: big.NewInt(1), NotAfter: time.Unix(2e9, 0), IsCA: true, BasicConstraintsValid: true}
	der := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	roots := x509.NewCertPool()
	roots.AddCert(must(x509.ParseCertificate(der)))
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, roots
}

func serve() {
	certificate, _ := identity()
	c := must(must(tls.Listen("tcp", ":443", &tls.Config{Certificates: []tls.Certificate{certificate}})).Accept())
	time.Sleep(time.Second) // the client meets a full window
	host, _, _ := net.SplitHostPort(c.RemoteAddr().String())
	fmt.Fprint(c, must(io.Copy(io.Discard, c)), " bytes from ", host)
	c.Close()
}

func fetch() {
	_, roots := identity()
	c := must(tls.Dial("tcp", "n1:443", &tls.Config{RootCAs: roots}))
	must(c.Write(make([]byte, 8<<20)))
	check(c.CloseWrite())
	fmt.Println(string(must(io.ReadAll(c))))
}

func echo() {
	c := must(must(net.Listen("tcp", ":7")).Accept())
	must(io.Copy(c, c))
}

func ping() {
	c, b := must(net.Dial("tcp", "n1:7")), make([]byte, 100)
	for range must(strconv.Atoi(os.Args[2])) {
		must(c.Write(b))
		must(io.ReadFull(c, b))
	}
}

func refused(address string) bool {
	_, err := net.Dial("tcp", address)
	return errors.Is(err, syscall.ECONNREFUSED)
}
