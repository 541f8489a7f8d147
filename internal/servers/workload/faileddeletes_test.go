package workload

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"raftsim/sim"
)

const deleteMark = "get saw a delete that had no effect"

// playRegister lets three clients use a key whose failed deletes often take effect. If losesValue is set, the key also becomes empty once.
func playRegister(w *Workload, seed uint64, losesValue bool) {
	const steps = 30
	words := sim.KnobWords(seed, "history")
	var value string
	apply := func(o *operation) message {
		switch {
		case o.Name == "get":
			return ok(value)
		case o.Name == "delete":
			value = oneOf(&words, "", "", value)
			return message{Is: "failed"}
		case o.Name == "cas" && o.Old != value:
			return ok(false)
		}
		value = o.Value
		response := ok(true)
		response.Is = oneOf(&words, "ok", "ok", "ok", "unknown")
		return response
	}

	responses := map[*operation]message{}
	lossAt := int(words.Below(steps))
	for step := 0; step < steps || slices.ContainsFunc(w.clients, func(c client) bool { return c.current != nil }); step++ {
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
			c.start(oneOf(&words, "get", "get", "get", "put", "put", "delete", "delete", "cas"), 0)
		}
	}
	for range readsOfALoss {
		play(w, "c1 GET k0 "+cmp.Or(value, "nothing"))
	}
}

// isLegalWithDeletes tries each subset of the failed deletes.
func isLegalWithDeletes(t *testing.T, history []*operation) bool {
	at := slices.IndexFunc(history, isFailedDelete)
	if at < 0 {
		found, err := historyOf(history, false).Judge(adviceSteps)
		if err != nil || len(found.Undecided) > 0 {
			t.Fatal(found, err)
		}
		return len(found.Refused) == 0
	}
	without := slices.Delete(slices.Clone(history), at, at+1)
	return isLegalWithDeletes(t, withEffect(history, at)) || isLegalWithDeletes(t, without)
}

func TestFailedDeletesGetTheBlameForWhatTheyExplain(t *testing.T) {
	empty := scripted(t, Settings{Model: "kv"}, 3)
	var blamed, losses int
	for seed := range uint64(1000) {
		w := empty.plan.New(empty.config)
		playRegister(w, seed, seed%2 == 1)
		marks := marksOf(w.judge().Violations)
		namesMiss := strings.Contains(marks, lostMark) || strings.Contains(marks, "old value")
		switch isLegal := isLegalWithDeletes(t, w.history); {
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
