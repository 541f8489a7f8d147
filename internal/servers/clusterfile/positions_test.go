package clusterfile

import (
	"strings"
	"testing"
)

func TestMistakesWithPositions(t *testing.T) {
	const start = "version = 1\n[[server]]\npackage = '.'\n[[client]]\nredis = 1\nget = 'GET ${key}'\nput = 'SET ${key} ${value}'\n"
	for end, want := range map[string]string{
		"next = 'INCR id'": "",
		"next = 'INCR ${key}'\n[workload]\nunjudged = { next = 1 }": "",
		"next = 'INCR ${key}'":                                       "add positions =",
		"delete = { request = 'DEL ${key}', position = '.' }":        "add positions =",
		"delete = { request = 'DEL ${key}', position = '' }":         "must name a field",
		"delete = { request = 'DEL ${key}', position = 'header:A' }": "only with HTTP",
		"delete = 'DEL ${key} ${position}'":                          "${position} is unknown",
		"setup = { request = 'PING', position = '.' }":               "position",
		"[workload]\npositions = 'all'":                              "must be store, key",
	} {
		_, err := Parse(FileName, []byte(start+end), testFaults)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", end, err, want)
		}
	}
}
