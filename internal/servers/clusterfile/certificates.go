package clusterfile

// Each process can have a certificate of one authority. The keys follow from the names, so all runs have the same ones, and
// they protect nothing.

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"regexp"
	"sync"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

var usesCertificates = regexp.MustCompile(`(?i)^[^#]*\$\{\s*(ca|certificate)\s*\}`)

// Identity is a certificate and its key, as PEM.
type Identity struct{ Certificate, PrivateKey string }

type signer struct {
	certificate *x509.Certificate
	key         ed25519.PrivateKey
	pem         string
}

var authority = sync.OnceValue(func() signer {
	certificate, key := draft("raftsim authority", 1)
	certificate.IsCA, certificate.KeyUsage = true, x509.KeyUsageCertSign|x509.KeyUsageDigitalSignature
	s := signer{certificate: certificate, key: key}
	s.pem = s.sign(certificate, key)
	return s
})

// identities has the Identity of each sim.ProcID that has needed one.
var identities sync.Map

// CertificateOf returns that of a process, for servers and clients. It has its name, its address and those of the loopback.
func CertificateOf(id sim.ProcID) Identity {
	if known, has := identities.Load(id); has {
		return known.(Identity)
	}
	name := stage.NameOf(id)
	certificate, key := draft(name, 1+int64(id))
	certificate.DNSNames, certificate.IPAddresses = []string{name, "localhost"}, []net.IP{AddressOf(id).AsSlice(), {127, 0, 0, 1}}
	certificate.KeyUsage, certificate.ExtKeyUsage = x509.KeyUsageDigitalSignature, []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	encoded, _ := x509.MarshalPKCS8PrivateKey(key) // it knows this kind of key
	identity := Identity{Certificate: authority().sign(certificate, key), PrivateKey: asPEM("PRIVATE KEY", encoded)}
	identities.Store(id, identity)
	return identity
}

// draft returns a certificate that is valid at each date of a file, and its key.
func draft(name string, serial int64) (*x509.Certificate, ed25519.PrivateKey) {
	const idBytes, lastYear = 20, 2250
	seed := sha256.Sum256([]byte(name))
	id := sha256.Sum256(seed[:])
	return &x509.Certificate{
		SerialNumber: big.NewInt(serial), Subject: pkix.Name{CommonName: name}, SubjectKeyId: id[:idBytes], BasicConstraintsValid: true,
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(lastYear, 1, 1, 0, 0, 0, 0, time.UTC),
	}, ed25519.NewKeyFromSeed(seed[:])
}

func (s signer) sign(certificate *x509.Certificate, key ed25519.PrivateKey) string {
	signed, err := x509.CreateCertificate(nil, certificate, s.certificate, key.Public(), s.key) // Ed25519 needs no random numbers
	if err != nil {
		panic(err) // no input of a user is in it
	}
	return asPEM("CERTIFICATE", signed)
}

func asPEM(kind string, content []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: content}))
}
