package judge

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

const deleteMark = "get saw a delete that had no effect"

// playRegister lets three clients use a key whose failed deletes often take effect. If losesValue is set, the key also becomes empty once.
func playRegister(w *scriptedRun, seed uint64, losesValue bool) {
	const steps = 30
	words := sim.KnobWords(seed, "history")
	var value string
	apply := func(o *history.Operation) messages.Message {
		switch {
		case o.Name == "get":
			return ok(value)
		case o.Name == "delete":
			value = workplan.OneOf(&words, "", "", value)
			return messages.Message{Is: "failed"}
		case o.Name == "cas" && o.Old != value:
			return ok(false)
		}
		value = o.Value
		response := ok(true)
		response.Is = workplan.OneOf(&words, "ok", "ok", "ok", "unknown")
		return response
	}

	responses := map[*history.Operation]messages.Message{}
	lossAt := int(words.Below(steps))
	for step := 0; step < steps || slices.ContainsFunc(w.clients, func(c scriptedClient) bool { return c.current != nil }); step++ {
		if losesValue && step == lossAt {
			value = ""
		}
		c := &w.clients[words.Below(3)]
		switch response, isApplied := responses[c.current]; {
		case isApplied:
			c.end(response)
		case c.current != nil:
			responses[c.current] = apply(c.current)
		case step < steps:
			c.start(workplan.OneOf(&words, "get", "get", "get", "put", "put", "delete", "delete", "cas"), 0)
		}
	}
	for range ReadsOfALoss {
		play(w, "c1 GET k0 "+cmp.Or(value, "nothing"))
	}
}

// isLegalWithDeletes tries each subset of the failed deletes.
func isLegalWithDeletes(t *testing.T, ops []*history.Operation) bool {
	at := slices.IndexFunc(ops, isFailedDelete)
	if at < 0 {
		found, err := historyOf(ops, false).Judge(adviceSteps)
		if err != nil || len(found.Undecided) > 0 {
			t.Fatal(found, err)
		}
		return len(found.Refused) == 0
	}
	without := slices.Delete(slices.Clone(ops), at, at+1)
	return isLegalWithDeletes(t, withEffect(ops, at)) || isLegalWithDeletes(t, without)
}

func TestFailedDeletesGetTheBlameForWhatTheyExplain(t *testing.T) {
	empty := scripted(t, workplan.Settings{Model: "kv"}, 3)
	var blamed, losses int
	for seed := range uint64(1000) {
		w := newScripted(empty.Plan, len(empty.clients))
		playRegister(w, seed, seed%2 == 1)
		marks := marksOf(w.judgeAll().Violations)
		namesMiss := strings.Contains(marks, lostMark) || strings.Contains(marks, "old value")
		switch isLegal := isLegalWithDeletes(t, w.History); {
		case isLegal && namesMiss:
			t.Errorf("seed %d: failed deletes explain the history, but it gets %q", seed, marks)
		case !isLegal && (marks == "" || marks == deleteMark):
			t.Errorf("seed %d: a write is lost, but the history gets only %q", seed, marks)
		case !isLegal:
			losses++
		case marks == deleteMark:
			blamed++
		}
	}
	if blamed < 100 || losses < 20 {
		t.Errorf("only %d histories show a failed delete, and %d a loss", blamed, losses)
	}
}
