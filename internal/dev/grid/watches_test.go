package grid

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

const eventFields = "event_key = 'Key'\nevent_value = 'Value'\nevent_position = 'Revision'"

const watchesFromGo = "\nmodel = 'kv'\noperations = { get = 1, put = 1, delete = 1, watch = 1 }"

func watching(query, fields string) promised {
	return promised{
		requests: requestsWithPositions + "compact = 'POST /compact?at=${position}'\n" +
			"[client.watch]\ncompacted = [410]\nrequest = 'GET /watch?" + query + "'\n" + fields,
		workload: "positions = 'store'\nunjudged = { compact = 1 }",
	}
}

func TestWatches(t *testing.T) {
	for name, p := range map[string]promised{
		"lines":          watching("from=${from}", eventFields),
		"long polling":   watching("as=poll&after=${after}", eventFields),
		"SSE of one key": watching("as=sse&k=${key}&from=${from}", "event_value = 'Value'\nevent_position = 'sse:id'"),
		"Go":             {workload: watching("", "").workload + watchesFromGo},
		"Go by key":      {workload: "positions = 'key'\nunjudged = { compact = 1 }" + watchesFromGo, env: "ONE_KEY"},
	} {
		if !testlevel.InPart(t, name) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			p.mustPass(t, "watch event")
			if name != "lines" && !testlevel.WithRepeats() {
				return
			}
			p.mustFail(t, "watch-drops-delete", "LIN/wrong-watch: a watch missed a delete")
			p.mustFail(t, "watch-repeats", "LIN/wrong-watch: a watch got an event twice")
			p.mustFail(t, "watch-holds-last", "LIN/wrong-watch: a watch did not catch up")
		})
	}
}

func TestAFeedThatSkipsOwesTheLastDelete(t *testing.T) {
	p := watching("k=${key}&from=${from}", eventFields)
	p.workload += "\nwatches = 'newest-change'"
	p.mustPass(t, "watch event")
	r := p.campaign(t, "watch-lacks-deletes", "--seeds", "1")
	if r.ExitCode != cli.ExitViolation || !strings.Contains(fmt.Sprint(r), "a watch did not catch up") {
		t.Errorf("got %v", r)
	}
}

func TestAFeedThatRepeatsOwesAllElse(t *testing.T) {
	p := watching("from=${from}", eventFields)
	p.workload += "\nwatch_repeats = true"
	if r := p.campaign(t, "watch-repeats", "--seeds", "1-6"); r.ExitCode != cli.ExitPass {
		t.Errorf("got %v", r)
	}
	p.mustFail(t, "watch-drops-delete", "LIN/wrong-watch: a watch missed a delete")
	p.mustFail(t, "watch-holds-last", "LIN/wrong-watch: a watch did not catch up")
}

func TestAStreamThatStalls(t *testing.T) {
	watching("from=${from}", eventFields).mustFail(t, "watch-stalls", "LIN/wrong-watch: a watch did not catch up")
}

func TestAStreamOfAGoClientThatStalls(t *testing.T) {
	testlevel.Repeats(t, "TestAStreamThatStalls")
	p := promised{workload: "positions = 'store'" + watchesFromGo, env: "KEEPS_ALIVE", faults: `"pause"`}
	p.mustPass(t, "watch event")
	p.mustFail(t, "watch-stalls", "LIN/wrong-watch: a watch did not catch up")
}

func TestWatchesOverGRPC(t *testing.T) {
	for _, method := range []string{"Watch", "WatchBothWays"} {
		p := promised{isGRPC: true, workload: "positions = 'store'", requests: `
get = { request = "Get", body = '{"key": "${key}"}', json = "value" }
put = { request = "Put", body = '{"key": "${key}", "value": "${value}"}', position = "revision" }
[client.watch]
body = '{"revision": "${from}"}'
request = "` + method + "\"\n" + strings.ToLower(eventFields)}
		p.mustPass(t, "watch event")
		if method == "Watch" || testlevel.WithRepeats() {
			p.mustFail(t, "watch-holds-last", "LIN/wrong-watch: a watch did not catch up")
		}
	}
}

func TestRefusalOfTheNewestPosition(t *testing.T) {
	r := watching("from=${from}", eventFields).campaign(t, "watch-refuses-newest", "--seeds", "1-3")
	if r.ExitCode != cli.ExitInconclusive || !strings.Contains(fmt.Sprint(r), "refused at the newest position") {
		t.Errorf("got %v", r)
	}
}

func TestEventsOfTransactions(t *testing.T) {
	p := promised{workload: "model = 'kv'\npositions = 'store'\noperations = { get = 1, put = 1, delete = 1, watch = 1, txn = 8 }"}
	p.mustPass(t, "watch event")
	p.workload += "\nwatches = 'newest-change'"
	p.mustPass(t, "watch event")
}

func TestWatchesThatShowNothing(t *testing.T) {
	watching("as=refusal&from=${from}", eventFields).mustLack(t, "refused each watch")
	for _, field := range []string{"Key", "Value", "Revision"} {
		r := watching("from=${from}", strings.Replace(eventFields, field, "misspelt", 1)).campaign(t, "none", "--seeds", "1")
		if r.ExitCode != cli.ExitInconclusive || !strings.Contains(fmt.Sprint(r), "event_") {
			t.Errorf("without the field %s: got %v", field, r)
		}
	}
}
