package bulk

import (
	"encoding/json"
	"testing"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

func TestTheLimitOfAClientProgramAccusesNoServer(t *testing.T) {
	const limit, bytes = 64 << 10, 200_000
	answer := func(value string) messages.Message {
		text, _ := json.Marshal(value)
		return messages.Message{Is: "ok", Answer: text}
	}
	for name, c := range map[string]struct {
		above           int
		read            func(value string) messages.Message
		state           uint64
		isCut, isGuilty bool
	}{
		"an exception":    {above: limit, read: func(string) messages.Message { return messages.Message{Is: "mistake"} }, state: bytes},
		"a crash":         {above: limit, read: func(string) messages.Message { return messages.Message{Is: "run"} }, state: bytes},
		"a short buffer":  {above: limit, read: func(v string) messages.Message { return answer(v[:limit]) }, state: bytes, isCut: true},
		"only numbers":    {above: 20, read: func(string) messages.Message { return answer("c32-0") }, isCut: true},
		"a lost value":    {above: limit, read: func(string) messages.Message { return answer("") }, state: bytes, isGuilty: true},
		"a damaged value": {above: limit, read: func(v string) messages.Message { return answer(v[1:]) }, state: bytes, isGuilty: true},
	} {
		ch := newWriters(t, new(false), nil)
		ch.large, ch.probe.step, ch.keys.all = newLargeWrites(bytes), probeEnds, make([]bulkKey, probedKeys)
		ch.config = Config{IsWanted: true, HasClientProgram: true, Reached: func(Stage) {}, LargeCostsTooMuch: func() bool { return false }}
		ch.host.Serves, ch.host.Outages = func() bool { return true }, new(evidence.OutageMeter)
		ch.host.Leader = func() (sim.ProcID, int) { return 0, 0 }
		ch.host.Note = func(sim.ProcID, string, string, ...any) uint64 { return 0 }
		ch.Begin(Line{Writes: 1, Over: time.Second})
		client, stored := ch.Attach(FirstClient), map[string]string{}
		for m := (messages.Message{Is: "run"}); ch.large.isOpen; client.restsTil = 0 {
			if m.Is == "run" && client.task != noTask && ch.Attach(FirstClient) != client {
				t.Fatalf("%s: the new process has another writer", name)
			}
			switch op := ch.Serve(client, &m).Op; {
			case op == nil:
				m = messages.Message{Is: "next"}
			case op.Name == "put":
				stored[op.Key], m = op.Value, messages.Message{Is: "ok"}
			case len(stored[op.Key]) > c.above:
				m = c.read(stored[op.Key])
			default:
				m = answer(stored[op.Key])
			}
		}
		var j judge.Verdict
		ch.Judge(&j)
		if ch.large.state != c.state || ch.large.wasCut != c.isCut || len(j.Violations) > 0 != c.isGuilty {
			t.Errorf("%s: a state of %d bytes, cut: %v, and %v", name, ch.large.state, ch.large.wasCut, j.Violations)
		}
		ch.planFinalReads()
		for _, read := range ch.reads.queue {
			if size := ch.keys.all[read.key].size; size > c.above && !c.isGuilty {
				t.Errorf("%s: a final read asks for %d bytes", name, size)
			}
		}
	}
}
