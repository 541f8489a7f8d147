package clusterfile

import (
	"strings"
	"testing"
)

func TestMistakesWithQueues(t *testing.T) {
	const (
		ack        = "ack = 'DELETE /${receipt job.id}'\n"
		visibility = "visibility_timeout = '2s'\n"
		file       = "version = 1\nserver.package = '.'\n[[client]]\nhttp = 1\nenqueue = 'POST /${key}/${value}'\ntake = 'POST /${key}'\n" + ack +
			"[workload]\nmodel = 'queue'\n" + visibility
	)
	edited := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(file) }
	mustParse(t, file)
	mustParse(t, edited(ack, "", visibility, ""))
	for text, want := range map[string]string{
		edited(visibility, ""):                            "is needed for ack",
		edited(ack, ""):                                   "needs the operation ack",
		edited("/${value}", ""):                           "must send ${value}",
		edited("${receipt job.id}", "${key}"):             "like ${receipt id}",
		edited(" job.id", ""):                             "like ${receipt id}",
		edited("'POST /${key}'", "'POST /${receipt id}'"): "${receipt id} is unknown",
		edited("take =", "#"):                             "/queues/${key}/take",
		edited("http = 1", "http = 1\nfinal = ['ack']"):   "must not name ack",
		file + "reads = 'stale'":                          "remove it for the model queue",
		file + "keys = 1\n[snapshots]\nbulk_writes = 5":   "needs further queues",
		"version = 1\nserver.package = '.'\nclient.package = '.'\n[workload]\nmodel = 'kv'\nordered = true": "must be queue",
	} {
		if _, err := Parse(FileName, []byte(text), testFaults); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
