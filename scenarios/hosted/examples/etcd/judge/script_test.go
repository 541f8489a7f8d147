package judge

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	. "raftsim/scenarios/hosted/examples/etcd/history"
	"raftsim/scenarios/hosted/simclient"
)

// step is an operation of a hand-made history. It takes 100 ms, and begins when the one before has returned.
type step struct {
	Report
	wait     time.Duration // before it
	overlaps bool          // it began before the step before it
	final    bool          // it comes after the faults
	endless  bool          // the run ends within it
}

// story is a history, and the promises that it breaks.
type story struct {
	name      string
	breaks    []string
	steps     []step
	faults    []string
	retention time.Duration
	says      string // the text of the first finding, if it is not ""
	omits     string // a part of a text about a check that the judge has left out, if it is not ""
}

func (s story) saying(text string) story {
	s.says = text
	return s
}

func (s story) omitting(text string) story {
	s.omits = text
	return s
}

func legal(name string, steps ...step) story { return story{name: name, steps: steps} }

func breaks(promise, name string, steps ...step) story {
	return story{name: name, breaks: []string{promise}, steps: steps}
}

func tell(t *testing.T, stories ...story) {
	t.Helper()
	for _, s := range stories {
		r := s.judge(t)
		var got []string
		for _, f := range r.findings {
			if got = append(got, f.promise); len(f.records) == 0 {
				t.Errorf("%s: %s names no operation", s.name, f.promise)
			}
			if t.Logf("%s: %s", f.promise, f.text); strings.ContainsAny(f.text, "{%") {
				t.Errorf("%s: %q is not a plain sentence", s.name, f.text)
			}
		}
		if !slices.Equal(got, s.breaks) {
			t.Errorf("%s: breaks %q, want %q", s.name, got, s.breaks)
		} else if s.says != "" && r.findings[0].text != s.says {
			t.Errorf("%s: says %q, want %q", s.name, r.findings[0].text, s.says)
		}
		if !strings.Contains(strings.Join(r.leftOut, "\n"), s.omits) {
			t.Errorf("%s: leaves out %q, want %q", s.name, r.leftOut, s.omits)
		}
	}
}

func (s story) judge(t *testing.T) *run {
	t.Helper()
	var records []simclient.Record
	var now time.Duration
	for i, one := range s.steps {
		text, err := json.Marshal(one.Report)
		if err != nil {
			t.Fatal(err)
		}
		now += one.wait + 100*time.Millisecond
		record := simclient.Record{Op: simclient.Op{Client: "c1", Number: i + 1, Final: one.final}, Call: int64(10*i + 10), Return: int64(10*i + 15), Began: now - 100*time.Millisecond, Ended: now, Answer: text}
		if len(one.Calls) == 1 && (call{Call: &one.Calls[0]}).unknown() {
			record.Unknown, record.Return, record.Attempt, record.Answer = true, 1000, text, nil
		}
		if one.endless {
			record.Unknown, record.Return, record.Answer = true, 1000, nil
		}
		if records = append(records, record); one.overlaps {
			records[i].Call -= 11
			records[i-1], records[i] = records[i], records[i-1]
		}
	}
	r, err := check(records, s.faults, s.retention)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func unfinished() step { return step{endless: true} }

func asks(r Request) step { return step{Report: Report{Calls: []Call{{Server: "n1", Request: r}}}} }

func (s step) with(change func(*Call)) step {
	s.Calls = slices.Clone(s.Calls)
	change(&s.Calls[0])
	return s
}

func (s step) gets(r Response) step   { return s.with(func(c *Call) { c.Response = &r }) }
func (s step) at(revision int64) step { return s.gets(Response{Revision: revision}) }
func (s step) refused(r Refusal) step { return s.with(func(c *Call) { c.Refusal = r }) }
func (s step) as(user string) step    { return s.with(func(c *Call) { c.User = user }) }

func (s step) finds(revision int64, kvs ...KV) step {
	return s.gets(Response{Revision: revision, KVs: kvs, Count: int64(len(kvs))})
}

func (s step) overlapping() step {
	s.overlaps = true
	return s
}

func (s step) finally() step {
	s.final = true
	return s
}

func (s step) after(d time.Duration) step {
	s.wait = d
	return s
}

func puts(key, value string) Request { return Request{Put: &Put{Key: key, Value: value}} }
func put(key, value string) step     { return asks(puts(key, value)) }
func read(r Range) step              { return asks(Request{Range: &r}) }
func get(key string) step            { return read(Range{Span: Span{Key: key}}) }
func compact(revision int64) step    { return asks(Request{Compact: &Compact{Revision: revision}}) }

func deleted(key string, revision int64) step {
	return asks(Request{Delete: &Delete{Span: Span{Key: key}}}).gets(Response{Revision: revision, Count: 1})
}

// fresh returns a key after its first put.
func fresh(key, value string, revision int64) KV {
	return KV{Key: key, Value: value, Create: revision, Mod: revision, Version: 1}
}

func gone(key string, revision int64) Event {
	return Event{KV: KV{Key: key, Mod: revision}, Deleted: true}
}

func events(all ...Event) Delivery { return Delivery{Events: all} }

func watches(w Watch, deliveries ...Delivery) step {
	w.Server = "n2"
	return step{Report: Report{Watches: []Watch{w}, Deliveries: deliveries}}
}

func witnessed(all ...Event) step {
	return watches(Watch{Span: Everything(), Start: 1}, events(all...))
}
