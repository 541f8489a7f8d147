package grid

import (
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
)

func TestPositions(t *testing.T) {
	const load = "positions = 'store'\nunjudged = { trim = 1 }\n"
	const narrowed = `model = "kv"
positions = "store"
operations = { get = 1, put = 1, delete = 1 }
unjudged = { trim = 4 }
always = ["delete", "trim"]`
	for name, p := range map[string]promised{
		"file": {requests: requestsWithPositions + "next = 'POST /next'\ntrim = 'POST /trim?at=${position}'", workload: load},
		"go":   {workload: load + "model = 'kv'\noperations = { get = 1, put = 1, delete = 1, next = 1 }"},
	} {
		t.Run(name, func(t *testing.T) {
			p.mustPass(t, "revision")
			if name != "file" && !testlevel.WithRepeats() {
				return
			}
			p.mustFail(t, "revision-back", "LIN/wrong-position: one revision was given twice after a restart")
			p.mustFail(t, "id-forgotten", "LIN/wrong-position: one id was given twice after a restart")
			p.requests = strings.NewReplacer("next =", "#", "cas =", "#").Replace(p.requests)
			p.workload, p.faults = narrowed, `"kill"`
			p.mustFail(t, "trim-forgets-delete", "LIN/wrong-position")
		})
	}
}

func TestPositionsThatAreLacking(t *testing.T) {
	const plain = "get = { request = 'GET /get?k=${key}', json = 'value' }\nput = 'POST /put?k=${key}&v=${value}'"
	misspelt := strings.Replace(requestsWithPositions, "modified", "modifed", 1)
	promised{requests: misspelt, workload: "positions = 'store'"}.mustLack(t, `get had a position at "modifed"`)
	promised{requests: plain, workload: "positions = 'store'"}.mustLack(t, "no two revisions")
}

func TestRepeatedVersion(t *testing.T) {
	p := promised{requests: `
get = { request = "GET /get?k=${key}", json = "value", version = "modified" }
put = { request = "POST /put?k=${key}&v=${value}", version = "modified" }
cas = { request = "POST /put-if?k=${key}&v=${value}&if=${version}", version = "modified" }`}
	p.mustFail(t, "revision-back", "LIN/wrong-position: one version was given twice after a restart")
}
