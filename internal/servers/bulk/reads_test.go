package bulk

import (
	"slices"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

func TestFailedDeleteOfABulkKeyHidesNoLoss(t *testing.T) {
	for _, c := range []struct {
		isSeenLater bool
		staysUp     bool
		mark        string
	}{
		{isSeenLater: false, mark: "get saw a delete that had no effect"},
		{isSeenLater: true, mark: "a write was lost after a power loss"},
		{isSeenLater: false, staysUp: true, mark: "get saw a delete that had no effect"},
		{isSeenLater: true, staysUp: true, mark: "a write was lost without a restart"},
	} {
		var value string
		var reads []judge.Started
		var isFinal bool
		ch := newWriters(t, &isFinal, func(d *judge.Diversion) { // without the delete, the value stays
			for _, o := range reads {
				d.Responded(o, []byte(`"`+value+`"`))
			}
		})
		ch.writers = []Writer{{op: bulkOperation{client: FirstClient}}}
		ch.keys.all = make([]bulkKey, 1)
		client := &ch.writers[0]
		complete := func(verb string, result history.Outcome) {
			ch.start(client, noTask, workplan.IndexOf(ch.log.Plan.Verbs, verb), 0, 1)
			ch.log.Events++
			client.op.ret, client.op.outcome = ch.log.Events, result
		}
		write := func(verb string, result history.Outcome) {
			complete(verb, result)
			ch.keys.add(0, client.op)
			ch.keys.end(0, client.op, false)
		}
		read := func(response messages.Message) {
			complete("get", history.Answered)
			reads = append(reads, judge.StartOf(ch.opOf(0, client.op), client.op.began))
			ch.takeRead(client, &response)
		}

		write("put", history.Answered)
		value = ch.valueOf(client.op)
		write("delete", history.Failed)
		if c.isSeenLater {
			read(messages.Message{Is: "ok", Answer: []byte(`"` + value + `"`)})
		}
		if !c.staysUp {
			ch.log.ServerEnds(true)
		}
		isFinal = true
		for range judge.ReadsOfALoss {
			read(messages.Message{Is: "ok"})
		}

		var j judge.Verdict
		ch.Judge(&j)
		isOther := func(v checker.Violation) bool { return v.Mark != c.mark }
		if len(j.Violations) == 0 || slices.ContainsFunc(j.Violations, isOther) {
			t.Errorf("%+v: got %+v", c, j.Violations)
		}
		showsDelete := slices.ContainsFunc(ch.log.BulkHistory, func(o *history.Operation) bool { return o.Verb.Does == workplan.Deletes })
		if showsDelete == c.isSeenLater {
			t.Errorf("%+v: the history has the delete: %v", c, showsDelete)
		}
	}
}

// newWriters returns the bulk clients of the model kv, in a run with two servers.
func newWriters(t *testing.T, isFinal *bool, repeat func(*judge.Diversion)) *Writers {
	p, err := workplan.Settings{Model: "kv"}.Plan()
	if err != nil {
		t.Fatal(err)
	}
	servers, never := []sim.ProcID{1, 2}, func() bool { return false }
	host := Host{
		Run: new(stage.Run), LacksMajority: never, Listens: never,

		Servers: func() []sim.ProcID { return servers },
		IsFinal: func() bool { return *isFinal },
		Gone:    func(sim.ProcID) bool { return false },
		Sends:   func(sim.ProcID) uint64 { return 0 },
	}
	log := history.New(p, host.Run, servers, p.Keys)
	return New(log, judge.NewKeys(log, judge.Config{Run: host.Run, Keys: p.Keys, Repeat: repeat}), Config{}, host)
}
