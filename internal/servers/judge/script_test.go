package judge

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// scriptedRun has all checkers, and a history that a test writes.
type scriptedRun struct {
	*Keys
	transactions *Transactions
	positions    *Positions
	watches      *Watches
	clients      []scriptedClient
}

func scripted(t *testing.T, s workplan.Settings, clients int) *scriptedRun {
	t.Helper()
	p, err := s.Plan()
	if err != nil {
		t.Fatal(err)
	}
	return newScripted(p, clients)
}

func newScripted(p *workplan.Plan, clients int) *scriptedRun {
	c := Config{Run: new(stage.Run), Keys: p.Keys, Faults: func() uint64 { return 0 }, Gone: func(sim.ProcID) bool { return false }}
	w := &scriptedRun{Keys: NewKeys(history.New(p, c.Run, []sim.ProcID{1, 2}, p.Keys), c)}
	w.transactions, w.positions = NewTransactions(w.Keys), NewPositions(w.Keys)
	w.watches = NewWatches(w.positions)
	for i := range clients {
		w.clients = append(w.clients, scriptedClient{log: w.Log, id: uint64(i + 1), known: map[int]string{}})
	}
	return w
}

// judgeAll asks the checkers in their order.
func (w *scriptedRun) judgeAll() (v Verdict) {
	w.Keys.Judge(&v, nil)
	w.transactions.Judge(&v)
	NewLeases(w.Keys).Judge(&v, 0)
	w.positions.Judge(&v)
	w.watches.Judge(&v)
	return v
}

// scriptedClient adds operations to a log as a client of package workload does.
type scriptedClient struct {
	log       *history.Log
	id, begun uint64
	current   *history.Operation
	known     map[int]string // by key: the value that it saw or wrote last
}

func (c *scriptedClient) start(name string, key int) *history.Operation {
	c.begun++
	c.log.Events++
	who, verbs := fmt.Sprint("c", c.id), c.log.Plan.Verbs
	c.current = &history.Operation{
		Op:       messages.Op{Client: who, Number: c.begun, Name: name, Server: "n1", Key: history.KeyName(key), Value: fmt.Sprint(who, "-", c.begun), Old: c.known[key]},
		ClientID: c.id, Verb: &verbs[workplan.IndexOf(verbs, name)], KeyNumber: key, Asked: 1, Call: c.log.Events,
	}
	c.log.History = append(c.log.History, c.current)
	return c.current
}

func (c *scriptedClient) end(m messages.Message) {
	o := c.current
	c.current, o.EndedAt = nil, o.Server
	if m.Is != "ok" && m.Is != "failed" {
		return
	}
	c.log.Events++
	o.Outcome, o.Return = history.Failed, c.log.Events
	if m.Is == "failed" {
		return
	}
	if needs := o.TakeAnswer(m.Answer); needs != "" {
		panic("the model needs " + needs)
	}
	o.Outcome = history.Answered
	if value, isKnown := o.Leaves(); isKnown {
		c.known[o.KeyNumber] = value
	}
}

func ok(answer any) messages.Message {
	text, _ := json.Marshal(answer)
	return messages.Message{Is: "ok", Answer: text}
}

// play makes operations such as "c1 put k0 ok" and "c2 get k0 c1-1". Without the last word one only begins, and "c1 ok" ends it.
// "GET" is a final operation, and "get@n2" asks that server. "kill" and "power" end a server.
func play(w *scriptedRun, script string) {
	for line := range strings.SplitSeq(script, ";") {
		words := strings.Fields(line)
		if words[0] == "wipe" {
			w.DiskWiped()
			continue
		} else if len(words) == 1 {
			w.ServerEnds(words[0] == "power")
			continue
		}
		c := &w.clients[workplan.NumberAfter("c", words[0])-1]
		if words = words[1:]; c.current == nil {
			name, server, _ := strings.Cut(words[0], "@")
			o := c.start(strings.ToLower(name), workplan.NumberAfter("k", words[1]))
			o.Final, o.Server = name != o.Name, cmp.Or(server, o.Server)
			words = words[2:]
		}
		switch {
		case len(words) == 0:
		case words[0] == "failed" || words[0] == "unknown":
			c.end(messages.Message{Is: words[0]})
		case c.current.Verb.Does == workplan.Swaps || w.Plan.Model == workplan.LockModel:
			c.end(ok(words[0] == "ok"))
		case words[0] == "ok" || words[0] == "nothing":
			c.end(ok(nil))
		case c.current.Verb.Does == workplan.ReadsLog:
			c.end(ok(words))
		default:
			c.end(ok(words[0]))
		}
	}
}

// drawHistory makes a few operations on k0 with any answers.
func drawHistory(t *rapid.T, w *scriptedRun) {
	names := []string{"get", "get", "get", "get", "put", "put", "delete", "cas"}
	if w.Plan.Model == "log" {
		names = []string{"read", "read", "append"}
	}
	values := []string{}
	for range rapid.IntRange(20, 40).Draw(t, "events") {
		c := &w.clients[rapid.IntRange(0, len(w.clients)-1).Draw(t, "client")]
		switch o := c.current; {
		case o == nil:
			name := rapid.SampledFrom(names).Draw(t, "name")
			if changes := slices.DeleteFunc(slices.Clone(w.History), func(o *history.Operation) bool { return o.Name == names[0] }); len(changes) == 6 {
				name = names[0]
			}
			if o = c.start(name, 0); o.Written() != "" {
				values = append(values, o.Value)
			}
		case o.Verb.Does == workplan.Reads:
			c.end(ok(rapid.SampledFrom(append([]string{""}, values...)).Draw(t, "value")))
		case o.Verb.Does == workplan.ReadsLog:
			list := slices.Clone(values[:rapid.IntRange(0, len(values)).Draw(t, "length")])
			if len(list) > 1 && rapid.IntRange(0, 9).Draw(t, "disorder") == 9 {
				list[len(list)-2] = rapid.SampledFrom(append([]string{"c1-9"}, values...)).Draw(t, "other")
				list = list[:len(list)-rapid.IntRange(0, 1).Draw(t, "shorter")]
			}
			c.end(ok(list))
		default:
			m := ok(rapid.Bool().Draw(t, "did"))
			m.Is = rapid.SampledFrom([]string{"ok", "ok", "ok", "unknown", "unknown", "unknown", "ok", "failed"}).Draw(t, "outcome")
			if o.Verb.Does != workplan.Swaps {
				m.Answer = nil
			}
			c.end(m)
		}
	}
}
