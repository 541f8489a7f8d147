package clusterfile

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"strings"
	"testing"
	"time"
)

const productionFile = `version = 1
[[server]]
package = "."
count = 3
args = ["${except n1 --token=${captured token}}"]
[[client]]
http = 8000
headers = { Token = "${captured token}" }
get = { request = "GET /${key}", json = "value", version = "revision" }
put = "PUT /${key}/${value}"
cas = "PUT /${key}/${value}?if=${version}"
[[step]]
when = "before-first-start"
args = ["keygen"]
capture = { key = "." }
[[step]]
when = "once"
request = "POST /init?key=${captured key}"
capture = { token = "token" }
[operator]
find = { request = "GET /members", json = "[name=${name}].id" }
remove = "DELETE /members/${id}"
add = "PUT /members/${name}"
`

func TestMistakesInStepsAndOperators(t *testing.T) {
	mustParse(t, productionFile)
	for _, c := range []struct{ old, now, want string }{
		{"--token=${captured token}", "${captured tokne}", "did you mean token?"},
		{`"${captured token}" }`, `"${captured key}" }`, "only servers can use it"},
		{`, version = "revision"`, "", "must name that field"},
		{`"GET /${key}"`, `"GET /${key}/${version}"`, "only cas, put and write have one"},
		{`"before-first-start"`, `"always"`, `"once" or`},
		{`args = ["keygen"]`, `request = "GET /"`, "no server runs before"},
		{`args = ["keygen"]`, `on = "n4"`, "must be a server like n1"},
		{`{ key = "." }`, `{ key = "" }`, "with a field of the response"},
		{"/init?key=${captured key}", "/init?key=${captured token}", "no earlier [[step]]"},
		{"/init?key=${captured key}", "/init?key=${key}", "${key} is unknown"},
		{`, json = "[name=${name}].id"`, "", "must name the id"},
		{"/members/${name}", "/members/${id}", "only remove, promote and transfer"},
		{"http = 8000", "grpc = 8000", "gRPC needs the generated Go package"},
	} {
		line := 1 + strings.Count(productionFile[:strings.Index(productionFile, c.old)], "\n")
		_, err := Parse(FileName, []byte(strings.Replace(productionFile, c.old, c.now, 1)), testFaults)
		isAtAnother := strings.Contains(c.old, "revision") || strings.Contains(c.now, "grpc") // at the key that has the need
		if err == nil || !strings.Contains(err.Error(), c.want) || !isAtAnother && !strings.Contains(err.Error(), fmt.Sprintf(":%d: ", line)) {
			t.Errorf("%s: %v; want line %d and %q", c.now, err, line, c.want)
		}
	}
}

func TestServerWaitsOnlyForTheValuesThatItUses(t *testing.T) {
	f := mustParse(t, productionFile)
	p := Place{Proc: 1, Servers: f.Servers}
	if text, err := p.Expand(f.Servers[0].Args[0]); text != "" || err != nil {
		t.Errorf("n1 gets %q, %v", text, err)
	}
	p.Proc = 2
	if _, err := p.Expand(f.Servers[0].Args[0]); err == nil {
		t.Error("n2 starts without its token")
	}
	p.Captured = map[Capture]string{{Name: "token"}: "a ${name}"}
	if text, err := p.Expand(f.Servers[0].Args[0]); text != "--token=a ${name}" {
		t.Errorf("n2 gets %q, %v", text, err)
	}
}

func TestCertificatesFitTheirProcess(t *testing.T) {
	own, roots := CertificateOf(2), x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(authority().pem))
	pair, err := tls.X509KeyPair([]byte(own.Certificate), []byte(own.PrivateKey))
	if err != nil {
		t.Fatal(err)
	}
	for host, fits := range map[string]bool{"n2": true, "10.0.0.2": true, "localhost": true, "n1": false} {
		_, err := pair.Leaf.Verify(x509.VerifyOptions{DNSName: host, Roots: roots, CurrentTime: time.Date(2199, 1, 1, 0, 0, 0, 0, time.UTC)})
		if fits != (err == nil) {
			t.Errorf("%s: %v", host, err)
		}
	}
}

func TestAPermissionCoversOnlyItsOwnNumbers(t *testing.T) {
	p := Permission{Parts: []string{"0 panicked", "code 1"}}
	for line, want := range map[string]bool{"0 panicked": true, "10 panicked": false, "code 12": false, "code 12, code 1.": true} {
		if p.Covers(line) != want {
			t.Errorf("%q: want %v", line, want)
		}
	}
}
