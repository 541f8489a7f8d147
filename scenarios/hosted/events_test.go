package hosted

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// diaryCase is a case with two servers and one client. Its lines follow.
const diaryCase = `-- case.toml --
version = 1
scenario = "mixed"
seed = 1
base = "calm"
[cluster]
nodes = 2
[workload]
application = "hosted"
clients = 1
keys = 1
pause = "20ms"
attempt_timeout = "200ms"
[run]
window = "500ms"
-- overrides --
`

// line returns an event without its number and time: the process, the kind, the values and the text.
func line(e *record.Event) string {
	text := e.Proc + " " + e.Kind
	for _, v := range e.Values {
		text += fmt.Sprintf(" %s=%v", v.Name, v.Is)
	}
	return text + " | " + e.Text
}

// The events of a run have the words and values that the program sees, and change nothing in the run.
func TestEvents(t *testing.T) {
	p := compile(t, "testdata/diary")
	cat, err := scenarios.NewCatalogue(Scenarios(p)...)
	if err != nil {
		t.Fatal(err)
	}
	runner := scenarios.NewRunner(cat)
	for _, c := range []struct {
		mistake, lines, rule, detail string
		events                       []string // parts of events, in their order
		against                      []string // parts of the events that the violation contradicts
	}{
		{lines: "snapshot n2 #0 = at 100ms\npause n2 #0 = at 200ms for 50ms\ncrash-at n2 #0 = at 300ms for 10ms", events: []string{
			"n1 started life=1", "n1 log | server 1 begins", "n1 led term=4 mark=1", "n1 restored index=6", "n1 applied index=7 term=4 mark=-1",
			"n1 state status=up role=leader term=4 applied=7 | leads term 4, has applied 7", "n2 state status=up applied=7 |",
			"c1 invoked number=1 what=set k0 1099511627777 key=k0", "n2 handled client=c1 number=1 does=gets", "n2 handled client=c1 number=1 does=refuses",
			"c1 failed number=1 error=refused server=n2", "n1 handled client=c1 number=1 does=answers", "c1 completed number=1 answer=1099511627777 server=n1",
			"n2 asked request=snapshot | is asked by the operator for a snapshot", "n2 state status=paused",
			"n2 log | ready", "n2 ended how=crash", "n2 state status=down |", "n2 started life=2", "n1 log | ready",
		}},
		{mistake: "forgets", rule: "LIN/not-linearizable", detail: "c1#1 set k0 1099511627777 -> ok [step 1, 6]; c1#2 get k0 -> (empty) [step 7, 9]",
			against: []string{"what=set k0 1099511627777", "completed number=1", "what=get k0", "completed number=2 answer=(empty) server=n1"}},
		{mistake: "nonsense", rule: "LIN/answer-makes-no-sense", against: []string{"what=get k0", "completed number=2 answer=what?"}},
		{mistake: "leaders", rule: "ES/two-leaders-in-term", against: []string{"n1 led term=4"}},
		{mistake: "entries", rule: "SMS/applied-differs", against: []string{"n1 applied index=7 term=1"}},
		{mistake: "exit", rule: "CRASH/program-ended", events: []string{"n1 log | no configuration", "n1 state status=gone"},
			against: []string{"n1 panicked reason=exit code 3: no configuration stack= mark"}},
		{mistake: "unsynced", lines: "power-at n1 #0 = at 300ms for 10ms", rule: "CRASH/program-ended", events: []string{
			"n1 ended how=power", "n1 disk-loss file=/data/snap/ had=0 has=-1", "n1 disk-loss file=/data/snap/1 had=5 has=-1",
			"n1 disk-loss file=/data/wal had=10 has=4 | loses the last 6 bytes of /data/wal, which were written but not synced",
			"n1 log mark=-1 | goroutine 1 [running]:",
		}, against: []string{"n1 panicked reason=panic: the log has 4 bytes stack=goroutine 1 [running]:\nmain.checkFiles()"}},
		{mistake: "errors", rule: "LIVE/no-progress", events: []string{
			"n1 handled client=c1 number=1 does=fails", "c1 failed number=1 error=no quorum server=n1", "c1 abandoned number=1", `from n1, was "no quorum"`,
		}},
		{mistake: "stuck", rule: "LIVE/no-progress", events: []string{
			"c1 failed number=1 error=no reply in time server=n2", "c1 waits for=n",
			"n1 waits for=n2 | waits for n2: the program there does not accept at port 7000 (1 connection)",
			" goroutines [sync.Mutex.Lock]:\nsync.(*Mutex).Lock\n", "n2 waits for=n1", "1 goroutine [IO wait]:\nnet.(*conn).Read\n", "violation rule=LIVE/no-progress",
		}, against: []string{"c1 invoked"}},
	} {
		t.Run(c.mistake, func(t *testing.T) {
			p.Env = []string{"MISTAKE=" + c.mistake}
			f, err := cat.ParseSeedFile("diary.seed", []byte(diaryCase+c.lines+"\n"))
			if err != nil {
				t.Fatal(err)
			}
			rec, with, err := runner.Record(f.Case, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			for range 3 { // the last one follows the records of the one before, if the case has lines
				without, err := runner.Run(f.Case, scenarios.RunOptions{})
				if err != nil {
					t.Fatal(err)
				}
				if with.Digest != without.Digest || !slices.Equal(with.Violations, without.Violations) || !reflect.DeepEqual(with.Counts, without.Counts) {
					t.Errorf("with a record: digest %x and %v; without: %x and %v", with.Digest, with.Violations, without.Digest, without.Violations)
				}
			}
			if again, _, err := runner.Record(f.Case, nil, nil); err != nil || !reflect.DeepEqual(again.Events, rec.Events) {
				t.Errorf("the record differs after other runs of the case; error: %v", err)
			}
			if with.Signature != c.rule {
				t.Fatalf("found %v, want %q", with.Violations, c.rule)
			}
			hasInOrder(t, rec.Events, c.events)
			if c.rule == "" {
				return
			}
			if found := rec.Findings[0]; !strings.Contains(found.Detail, c.detail) {
				t.Errorf("the violation says %q, want %q", found.Detail, c.detail)
			}
			var against []record.Event
			for _, number := range rec.Findings[0].Contradicts {
				against = append(against, *rec.Event(number))
			}
			hasInOrder(t, against, c.against)
		})
	}
}

// hasInOrder checks that events have the parts, one event after the other.
func hasInOrder(t *testing.T, events []record.Event, parts []string) {
	t.Helper()
	var all []string
	for i := range events {
		if e := &events[i]; e.Kind != kind.Step && e.Kind != kind.Sent && e.Kind != kind.Delivered {
			all = append(all, line(e))
		}
	}
	rest := all
	for _, part := range parts {
		at := slices.IndexFunc(rest, func(l string) bool { return strings.Contains(l, part) })
		if at < 0 {
			t.Errorf("no event has %q in its place; the first and the last ones:\n%s\n...\n%s", part,
				strings.Join(all[:min(30, len(all))], "\n"), strings.Join(all[max(0, len(all)-12):], "\n"))
			return
		}
		rest = rest[at+1:]
	}
}

// Disturbances have the words of TCP and UDP, and no terms.
func TestWordsOfDisturbances(t *testing.T) {
	v, err := newVocabulary()
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"lost n1>n2 data t5 #2 = yes":                "TCP data segment 3 from n1 to n2 on connection 5 is lost",
		"lost n1>n2 resent t5 #0 = yes":              "TCP retransmission 1 from n1 to n2 on connection 5 is lost",
		"late n2>n1 datagram t7000 #0 = 12345us":     "UDP datagram 1 from n2 to port 7000 of n1 takes 12.3ms longer",
		"doubled n1>n2 connect t1 #0 = 1s":           "TCP SYN 1 from n1 to n2 on connection 1 arrives twice, the second time 1s later",
		"power n3 syncing t2 #4 = for 300ms":         "n3 loses power just after it has asked for a sync, and is back after 300ms",
		"crash n1 answered t1 #0 = for 1234567890ns": "n1 crashes just after it has answered a client, and is back after 1.23s",
	} {
		if d, err := v.ParseLine(text); err != nil {
			t.Error(err)
		} else if got := sentences.Of(v, d); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
