//go:build grpc

package main

// This file serves store.proto with TLS, to clients that have a certificate. The texts of requests are short, so each length is one byte.

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
)

func init() { serveGRPC = (*server).serveGRPC }

var codes = map[outcome]string{done: "0", missing: "5", refused: "9"}

func (s *server) serveGRPC() {
	const head, unavailable = 5, "14"
	authority := x509.NewCertPool()
	authority.AppendCertsFromPEM([]byte(os.Getenv("CA")))
	web := http.Server{TLSConfig: &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: authority}, ErrorLog: log.New(io.Discard, "", 0)}
	web.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		var q request
		for rest := body[head:]; len(rest) > 0; rest = rest[2+rest[1]:] {
			*[]*string{&q.Name, &q.Key, &q.Value, &q.Old}[rest[0]>>3-1] = string(rest[2 : 2+rest[1]])
		}
		answers := make(chan reply)
		go func() { answers <- s.handle(q) }() // package http would recover a panic
		answer := <-answers
		w.Header().Set("Content-Type", "application/grpc")
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", cmp.Or(codes[answer.Outcome], unavailable))
		w.Header().Set(http.TrailerPrefix+"Grpc-Message", string(answer.Outcome))
		if text := answer.text(); answer.Outcome == done {
			message := appendField(nil, 1, text)
			for line := range strings.SplitSeq(text, "\n") {
				message = appendField(message, 2, line)
			}
			w.Write(append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...))
		}
	})
	check(web.ServeTLS(open(":9000"), "/etc/own.pem", "/etc/own.key"))
}

func appendField(message []byte, number byte, text string) []byte {
	const hasLength = 2
	return append(binary.AppendUvarint(append(message, number<<3|hasLength), uint64(len(text))), text...)
}
