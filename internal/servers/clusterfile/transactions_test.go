package clusterfile

import (
	"strings"
	"testing"
)

func TestMistakesWithTransactions(t *testing.T) {
	const start = "version = 1\n[[server]]\npackage = '.'\n[[client]]\nhttp = 1\nput = 'PUT /${key}/${value}'\n" +
		"get = { request = 'GET /', json = 'rows[key=${key}].value' }\n"
	for end, want := range map[string]string{
		"scan = 'GET /'": "",
		"txn = 'GET /'\n[workload]\nunjudged = { txn = 1 }": "",
		"txn = 'GET /'": "needs a client program",
		"put-both = 'PUT /${key}/${value}/${other}'":         "must send ${other_value}",
		"delete = 'DELETE /${key}/${other}'":                 "${other} is unknown",
		"delete = { request = 'DELETE /', json = '${key}' }": "must send ${key}",
		"scan = { request = 'GET /', row_key = 'k' }":        "like row_value",
		"scan = 'GET /'\n[workload]\nkeys = 1":               "at least 2",
		"scan = 'GET /'\n[workload]\nisolation = 'acid'":     "must be one of",
		"[workload]\nisolation = 'snapshot'":                 "one of the operations",
	} {
		_, err := Parse(FileName, []byte(start+end), testFaults)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", end, err, want)
		}
	}
}

func TestMistakesWithMulti(t *testing.T) {
	const start = "version = 1\n[[server]]\npackage = '.'\n[[client]]\nredis = 1\nput = 'SET ${key} ${value}'\nget = 'GET ${key}'\n"
	for end, want := range map[string]string{
		"scan = 'multi ; GET k0; GET k1; exec;'":                     "",
		"scan = 'MULTI GET k0 EXEC'":                                 "between its commands",
		"scan = 'MULTI; GET k0'":                                     "end with EXEC",
		"delete = 'MULTI; DEL ${key}; EXEC'":                         "only for scan",
		"get-put = 'MULTI; SET ${key} ${value}; GET ${other}; EXEC'": "read ${other} first",
	} {
		_, err := Parse(FileName, []byte(start+end), testFaults)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", end, err, want)
		}
	}
}

func TestOnlyMGETShowsTheOrderOfKeys(t *testing.T) {
	const start = "version = 1\n[[server]]\npackage = '.'\n[[client]]\nredis = 1\nput = 'SET ${key} ${value}'\nget = 'GET ${key}'\n"
	for request, want := range map[string]string{"mget k1 k0": "k1 k0", "MGET ${key} k0": "", "SUNION k0 k1": ""} {
		f, err := Parse(FileName, []byte(start+"scan = '"+request+"'"), testFaults)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(f.Clients[0].Requests.scannedKeys(), " "); got != want {
			t.Errorf("%s: got %q", request, got)
		}
	}
}
