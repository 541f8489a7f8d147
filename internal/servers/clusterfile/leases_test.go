package clusterfile

import (
	"strings"
	"testing"
)

func TestMistakesWithLeases(t *testing.T) {
	const start = "version = 1\nserver.package = '.'\n[[client]]\nhttp = 1\nrelease = 'POST /r/${key}'\nacquire = 'POST /a/${key}"
	const load = "'\n[workload]\nmodel = 'lock'\n"
	for rest, want := range map[string]string{
		"/${ttl}" + load:                            "needs a ttl",
		"/${ttl_s}" + load + "ttl = '1500ms'":       "whole number",
		"'\nrenew = 'POST /n/${key}" + load:         "is needed for renew",
		"'\nrenew = 'POST /n" + load + "ttl = '1s'": "must send ${key}",
	} {
		_, err := Parse(FileName, []byte(start+rest), testFaults)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want %q, got %v", rest, want, err)
		}
	}
}
