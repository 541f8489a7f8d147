package explain

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// play writes the record of a system that explain has never heard of. Its servers are not called n1 and n2.
type play struct {
	record.Record
	now, steps uint64
	began      uint64
}

func newPlay() *play {
	p := new(play)
	p.Servers, p.Clients = 2, 2
	p.Processes = []record.Process{{Name: "east", Role: "server"}, {Name: "west", Role: "server"}, {Name: "c1", Role: "client"}, {Name: "c2", Role: "client"}}
	return p
}

// step begins a step, a millisecond after the last one.
func (p *play) step(proc, what string, cause uint64, values ...any) {
	p.now, p.steps, p.began = p.now+uint64(time.Millisecond), p.steps+1, cause
	p.began = p.add(proc, what, "", values...)
}

func (p *play) timer(proc string) { p.step(proc, kind.Step, 0, "what", "timer") }

// send lets a message arrive that the current step sends.
func (p *play) send(from, to, name string, epoch int) {
	p.step(to, kind.Delivered, p.add(from, kind.Sent, ""), "from", from, "type", name, "epoch", epoch)
}

func (p *play) add(proc, what, text string, values ...any) uint64 {
	e := record.Event{Number: uint64(len(p.Events) + 1), Step: p.steps, At: sim.Time(p.now), Proc: proc, Kind: what, Cause: p.began, Text: text}
	for i := 0; i < len(values); i += 2 {
		value := values[i+1]
		if n, ok := value.(int); ok {
			value = int64(n)
		}
		e.Values = append(e.Values, record.Value{Name: values[i].(string), Is: value})
	}
	p.Events = append(p.Events, e)
	return e.Number
}

func (p *play) log(proc, format string, args ...any) {
	p.add(proc, kind.Log, "2000/01/01 00:00:01 "+fmt.Sprintf(format, args...))
}

// routine makes both servers write many lines that say nothing.
func (p *play) routine() {
	for i := range 200 {
		p.timer("east")
		p.log("east", "heartbeat %d", i+100)
		p.send("east", "west", "data", 5)
		p.log("west", "got heartbeat %d", i+100)
	}
}

// operation lets a server answer an operation. A value of "" is none.
func (p *play) operation(client uint64, number int, server, verb, value string) {
	name, what, answer := fmt.Sprint("c", client), "get k0", value
	a := checker.Account{Client: client, Seq: uint64(number), Verb: verb, Answer: []any{"k0", nil}}
	if value != "" {
		a.Answer = []any{"k0", "v:" + value}
	}
	if verb == "write" {
		what, answer = "set k0 "+value, "ok"
	}
	p.timer(name)
	a.Call = p.add(name, kind.Invoked, "begins "+what, "number", number, "what", what)
	p.send(name, server, "request", 0)
	p.add(server, kind.Handled, "gets "+what, "client", name, "number", number, "mark", -1)
	p.log(server, "handling %s", what)
	p.send(server, name, "reply", 0)
	a.Return = p.add(name, kind.Completed, "has the answer "+answer, "number", number, "answer", answer, "server", server)
	p.Accounts = append(p.Accounts, a)
}

// broken ends the play with a violation in the current step.
func (p *play) broken(property checker.Property, proc string, contradicts ...uint64) *record.Record {
	f := record.Finding{Violation: checker.Violation{Property: property, Rule: "broken", Detail: "put k0 v:1 -> never", Step: p.steps}, Contradicts: contradicts}
	if property != checker.Linearizability {
		f.At = int64(p.now)
	}
	f.Shows = p.add(proc, kind.Violation, f.Detail)
	p.Findings = append(p.Findings, f)
	return &p.Record
}

func staleRead() *record.Record {
	p := newPlay()
	p.operation(1, 1, "east", "write", "4711")
	p.routine()
	p.timer("west")
	p.log("west", "taking over")
	p.add("west", kind.State, "is the boss")
	p.operation(2, 1, "west", "write", "4712")
	p.routine()
	p.operation(1, 2, "east", "read", "4711")
	p.routine()
	return p.broken(checker.Linearizability, "")
}

func crash() *record.Record {
	p := newPlay()
	p.routine()
	p.timer("west")
	p.add("west", kind.Ended, "loses power", "how", "power", "mark", 1)
	p.add("west", kind.DiskLoss, "loses 6 bytes of /wal", "file", "/wal")
	p.step("west", kind.Step, 0, "what", "restart")
	p.add("west", kind.Started, "starts again")
	p.log("west", "reading the ``` <b>log</b>")
	p.add("west", kind.Log, "goroutine 1 [running]:", "mark", -1)
	p.add("west", kind.Panicked, "panics", "stack", "goroutine 1 [running]:\npanic({0x1, 0x2})\n\t/go/src/runtime/panic.go:8 +0x1\n"+
		"main.(*wal).open(0x5)\n\t/home/me/store/wal.go:63 +0x9a\n\ngoroutine 2 [sleep]:\nmain.other()\n\t/home/me/store/other.go:1\n")
	return p.broken(checker.Crash, "west")
}

func standstill() *record.Record {
	p := newPlay()
	p.timer("west")
	p.log("west", "lost the lock")
	p.add("west", kind.State, "is stuck", "status", "up")
	p.routine()
	for i := range 30 {
		p.timer("c1")
		p.add("c1", kind.Failed, "fails", "number", 1, "server", "west", "error", fmt.Sprintf("busy since %d ms", i))
	}
	p.step("", kind.Step, 0, "what", "deadline")
	p.add("east", kind.Waits, "waits for west", "for", "west", "stack", "9 goroutines [sync.Mutex.Lock]:\nsync.(*Mutex).Lock\n\tsync/mutex.go:4\nmain.serve\n\tstore/main.go:7")
	p.broken(checker.Liveness, "")
	p.timer("west")
	p.add("west", kind.Waits, "waits much later", "for", "east")
	return &p.Record
}

func twoLeaders() *record.Record {
	p := newPlay()
	p.routine()
	p.timer("east")
	p.log("east", "won with 1 vote")
	led := p.add("east", "crowned", "is crowned", "mark", 1)
	p.routine()
	p.timer("west")
	p.add("west", kind.Ended, "crashes", "how", "crash")
	p.timer("west")
	p.add("west", kind.Started, "starts again")
	p.log("west", "recovered without a vote")
	p.routine()
	return p.broken(checker.ElectionSafety, "west", led)
}

func explanationOf(t *testing.T, r *record.Record) *Explanation {
	t.Helper()
	e, err := FromRecord(r, "")
	if err != nil {
		t.Fatal(err)
	}
	trimmed := &record.Record{Summary: r.Summary}
	for _, event := range r.Events {
		event.Values = slices.Clone(event.Values)
		trimmed.Sift(&event, Trim)
	}
	if same, err := FromRecord(trimmed, ""); err != nil || !reflect.DeepEqual(same.Sections(TextOptions{}), e.Sections(TextOptions{})) {
		t.Errorf("Trim changes the explanation: %v", err)
	}
	return e
}

func TestAnySystem(t *testing.T) {
	for name, c := range map[string]struct {
		record       *record.Record
		want, absent []string
	}{
		"wrong answer": {staleRead(), []string{
			"c1#2, get k0, has a wrong response", "0.001000 0.003000 c1#1 set k0 4711: ok, from east", "c2#1 set k0 4712: ok, from west", "c1#2 get k0: 4711 (WRONG), from east",
			"The write c2#1 had ended before c1#2 began, but c1#2 reads the older value of c1#1", "west is the boss", "west > taking over", "east > handling get k0",
		}, []string{"put", "never", "v:", "2000/"}},
		"crash": {crash(), []string{
			"The stack main.(*wal).open (store/wal.go:63) panic (runtime/panic.go:8) The last distinct log lines", "west > reading the",
			"west loses power. It loses 6 bytes of /wal.", "when it started again",
		}, []string{"main.other", "[running]"}},
		"standstill": {standstill(), []string{
			"east waits for west.", "east: 9 goroutines [sync.Mutex.Lock]: main.serve (store/main.go:7)", "west is stuck",
			"30 attempts of c1 at west, the last at 0.431000: busy since 29 ms", "west > lost the lock", "got heartbeat 299 (200 lines like it)",
		}, []string{"much later"}},
		"two leaders": {twoLeaders(), []string{
			"east > won with 1 vote", "west starts again", "west > recovered without a vote", "Compare that with 0.401000: east is crowned.",
		}, []string{"a data", "term 5", "when it handled"}},
	} {
		t.Run(name, func(t *testing.T) {
			e := explanationOf(t, c.record)
			text := written(t, e, TextOptions{})
			mustContain(t, text, c.want...)
			for _, part := range c.absent {
				if strings.Contains(text, part) {
					t.Errorf("%q is in:\n%s", part, text)
				}
			}
			if n := strings.Count(text, "\n"); n > 100 {
				t.Errorf("%d lines:\n%s", n, text)
			}
			last := e.Key[len(e.Key)-1]
			if len(e.Key) > maxKey || !last.Breaks || c.record.Event(last.Number) == nil || len(c.record.Findings[0].Contradicts) > 0 && !e.Key[0].Contradicted {
				t.Errorf("the key events are %+v", e.Key)
			}
		})
	}
}

// A log line cannot end the block of code that it stands in.
func TestMarkdownFences(t *testing.T) {
	text := written(t, explanationOf(t, crash()), TextOptions{Markdown: true})
	fence := ""
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); fence == "" && strings.HasPrefix(line, "```") {
			fence = line
		} else if line == fence {
			fence = ""
		} else if strings.Contains(line, "<b>") && len(fence) < 4 {
			t.Errorf("%q is in the fence %q", line, fence)
		}
	}
	mustContain(t, text, "<b>log</b>")
}

func recorded(t *testing.T, scenario string, seed uint64, w *record.Writer) *record.Record {
	t.Helper()
	cat := catalogue(t, scenarios.Builtin()...)
	c, err := cat.Case(scenario, seed)
	if err != nil {
		t.Fatal(err)
	}
	r, _, err := scenarios.NewRunner(cat).Record(c, w, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestRewordingSelectsTheSameEvents(t *testing.T) {
	selected := func(r *record.Record) (numbers [][]uint64) {
		e := explanationOf(t, r)
		var rows []Event
		for _, row := range e.choose(false) {
			rows = append(rows, row.Event)
		}
		for _, events := range [][]Event{e.Events, e.Key, e.LastLines, rows} {
			var of []uint64
			for _, event := range events {
				of = append(of, event.Number)
			}
			numbers = append(numbers, of)
		}
		return append(numbers, e.Past)
	}
	for i, r := range []*record.Record{recorded(t, "canary", 1, nil), staleRead(), crash(), standstill(), twoLeaders()} {
		want := selected(r)
		for i := range r.Events {
			e := &r.Events[i]
			if e.Kind != kind.Log {
				e.Text = fmt.Sprintf("%x", e.Text)
				continue
			}
			e.Text = strings.Map(func(c rune) rune { // the program speaks another language, with the same numbers
				if 'a' <= c && c <= 'z' {
					return c - 'a' + 'α'
				}
				return c
			}, e.Text)
		}
		r.Findings[0].Detail = "other words"
		if got := selected(r); !reflect.DeepEqual(got, want) {
			t.Errorf("record %d: the rows are %v, want %v", i, got[3], want[3])
		}
	}
}

func TestLongRecordSaysWhatItLacks(t *testing.T) {
	e := explanationOf(t, recorded(t, "canary", 1, &record.Writer{Limit: 200 << 10}))
	mustContain(t, written(t, e, TextOptions{}), "The record is not whole", "It has all events from 2.", "THIS BREAKS THE RULE: term 0 after term 1")
}

// A record from a file may lack any value, and any event.
func TestDamagedRecords(t *testing.T) {
	for _, damage := range []func(*record.Event){
		func(e *record.Event) { e.Values = nil },
		func(e *record.Event) { e.Proc = "" },
		func(e *record.Event) { e.Text = "" },
		func(e *record.Event) { e.Cause = e.Number + e.Number%2 },
		func(e *record.Event) { e.Step, e.At = 0, 0 },
		func(e *record.Event) {
			for i, v := range e.Values {
				if _, ok := v.Is.(string); ok {
					e.Values[i].Is = []int64{1 << 62, -1, 3}
				}
			}
		},
	} {
		for _, r := range []*record.Record{staleRead(), crash(), standstill(), twoLeaders()} {
			for i := range r.Events {
				damage(&r.Events[i])
			}
			mustContain(t, written(t, explanationOf(t, r), TextOptions{}), "THIS BREAKS THE RULE")
		}
	}
	r := crash()
	r.Events = r.Events[:10]
	if _, err := FromRecord(r, ""); err == nil {
		t.Error("no error for a record without the violation")
	}
}

// A message that a cut link swallows has no part in what its receiver does later.
func TestLostMessagesCauseNothing(t *testing.T) {
	for arrival, want := range map[string]bool{kind.Delivered: true, kind.Lost: false} {
		p := newPlay()
		p.timer("east")
		sent := p.add("east", kind.Sent, "")
		p.add("east", "voted", "votes") // written after the message has left
		p.step("west", arrival, sent, "from", "east")
		p.timer("west")
		e := explanationOf(t, p.broken(checker.ElectionSafety, "west"))
		if slices.Contains(e.Past, 1) != want || (e.Events[0].Text == "votes") != want {
			t.Errorf("%s: the past is %v: %+v", arrival, e.Past, e.Events)
		}
	}
}

// A message of an earlier term is named with its term: that a server took it into account is often
// the mistake.
func TestOldMessagesAreNamedWithTheirTerm(t *testing.T) {
	for term, want := range map[int]string{8: "a request for a vote of term 8", 9: "a request for a vote"} {
		p := newPlay()
		p.timer("east")
		p.add("west", kind.State, "follows", "term", 9)
		p.send("east", "west", "vote", term)
		if e := explanationOf(t, p.broken(checker.ElectionSafety, "west")); e.Events[len(e.Events)-1].On != want {
			t.Errorf("term %d: %+v, want %q", term, e.Events, want)
		}
	}
}

func TestPictureOfLogs(t *testing.T) {
	p := newPlay()
	p.timer("east")
	p.add("east", kind.State, "", "status", "up", "role", "leader", "term", 3, "first", 2, "last", 5, "commit", 4, "terms", []int64{2, 1, 4, 3})
	p.add("west", kind.State, "", "status", "down", "first", 1, "last", 3, "terms", []int64{1, 1})
	want := []string{"east t3   leads  . 1 1 3|3", "west -    down   1 1 1"}
	if e := explanationOf(t, p.broken(checker.Liveness, "")); !slices.Equal(e.Servers, want) {
		t.Errorf("%q, want %q", e.Servers, want)
	}
}

func TestAnEarlierPanicGivesNoStack(t *testing.T) {
	p := newPlay()
	p.timer("west")
	p.add("west", kind.Panicked, "panics", "stack", "main.open()\n\t/store/wal.go:63\n")
	p.timer("west")
	p.add("west", kind.Started, "starts again")
	if e := explanationOf(t, p.broken(checker.Crash, "west")); e.Stack != nil {
		t.Errorf("a violation without a panic has the stack %q", e.Stack)
	}
}

func TestRecordingHasTheEndsAndEveryViolation(t *testing.T) {
	for _, limit := range []int{0, 100_000} {
		rec := recorded(t, "canary", 2, &record.Writer{Limit: limit})
		var told []string
		breaks := 0
		for _, m := range RecordingOf(rec).Moments {
			if breaks += len(m.Breaks); m.Step == 0 && m.Proc == "" && m.Line == "" {
				told = append(told, fmt.Sprint(m.At, " ", m.Told))
			}
		}
		for _, f := range rec.Findings {
			if f.Step > 0 && f.Step <= rec.Steps {
				breaks--
			}
		}
		if breaks != 0 || !slices.Contains(told, fmt.Sprint(rec.End, " the end")) || limit == 0 && !slices.Contains(told, fmt.Sprint(rec.FaultsEnd, " ", faultsEnd)) {
			t.Errorf("limit %d: %d violations are missing, and the run itself tells %q", limit, -breaks, told)
		}
	}
}

func TestAViolationThatShowsInAnotherEvent(t *testing.T) {
	p := newPlay()
	p.step("", kind.Step, 0, "what", "other")
	shows := p.add("west", "own", "appends two changes")
	p.timer("east")
	r := p.broken(checker.ConfigurationSafety, "west")
	r.Findings[0].Shows = shows
	e := explanationOf(t, r)
	if len(e.Events) != 2 || e.Events[0].Text != "appends two changes" || e.Events[1].Text != r.Findings[0].Detail || e.Broken[0] != "The violation shows on west at 0.001000." {
		t.Errorf("the events are %+v, and it says %q", e.Events, e.Broken)
	}
}

func TestAServerThatRecoversIsNotDown(t *testing.T) {
	var states []string
	for _, s := range RecordingOf(recorded(t, "canary", 2, nil)).States {
		if s.Proc == "n1" {
			states = append(states, s.Text)
		}
	}
	if down := slices.Index(states, "down"); states[0] != "recovers" || down < 0 || states[down+1] != "recovers" {
		t.Errorf("n1 has the states %q", states)
	}
}
