package guest_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
)

type message struct {
	Part *struct {
		Now                      int64
		Events, Messages, States [][]any
	}
	Done  *guest.Done
	Why   *guest.Why
	Menu  *guest.Menu
	Again bool
	Error string
}

// values returns one value of each event of a kind.
func (m message) values(kind, name string) (all []string) {
	for _, row := range m.Part.Events {
		if value, ok := row[4].(map[string]any)[name].(string); ok && row[5] == kind {
			all = append(all, value)
		}
	}
	return all
}

// conversation returns a function that asks a guest and returns its messages, joined into one.
func conversation(t *testing.T) func(guest.Request) message {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	var all message
	g := guest.New(cat, func(text string) {
		var m message
		if err := json.Unmarshal([]byte(text), &m); err != nil {
			t.Fatalf("%v: %.300s", err, text)
		}
		switch {
		case m.Again:
			all.Part, all.Again = nil, true
		case m.Part != nil && all.Part != nil:
			p := all.Part
			p.Events, p.Messages = append(p.Events, m.Part.Events...), append(p.Messages, m.Part.Messages...)
			p.States = append(p.States, m.Part.States...)
		case m.Part != nil:
			all.Part = m.Part
		case m.Done != nil:
			all.Done = m.Done
		case m.Why != nil:
			all.Why = m.Why
		case m.Menu != nil:
			all.Menu = m.Menu
		default:
			all.Error = m.Error
		}
	})
	return func(q guest.Request) message {
		all = message{}
		text, err := json.Marshal(q)
		if err != nil {
			t.Fatal(err)
		}
		g.Answer(string(text))
		return all
	}
}

// TestSameDigest shows that watching a run for a picture does not change it.
func TestSameDigest(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	ask := conversation(t)
	cat, _ := scenarios.NewCatalogue(scenarios.Builtin()...)
	for _, name := range []string{"mixed", "register", "membership", "split-vote", "harsh"} {
		c, err := cat.Case(name, 3)
		if err != nil {
			t.Fatal(err)
		}
		res, err := scenarios.Run(c)
		if err != nil {
			t.Fatal(err)
		}
		got := ask(guest.Request{Scenario: name, Seed: "3"})
		if got.Error != "" || got.Done == nil {
			t.Fatalf("%s: %s", name, got.Error)
		}
		if want := scenarios.FormatDigest(res.Digest); got.Done.Digest != want {
			t.Errorf("%s: digest %s, but without a page %s", name, got.Done.Digest, want)
		}
		if len(got.Part.Events) == 0 || len(got.Part.Messages) == 0 {
			t.Errorf("%s: %d events and %d messages", name, len(got.Part.Events), len(got.Part.Messages))
		}
	}
}

// TestWhatIf loses the vote that a candidate needs, and saves the case.
func TestWhatIf(t *testing.T) {
	ask := conversation(t)
	before := ask(guest.Request{Scenario: "case-1-commit", Seed: "1"})
	if before.Error != "" {
		t.Fatal(before.Error)
	}
	after := ask(guest.Request{ID: 1, Scenario: "case-1-commit", Seed: "1", Changes: inOrder(
		"lost n1>n2 vote t1 #0 = yes", "crash-at n1 #? = at 400ms for 1s",
	)})
	if after.Error != "" {
		t.Fatal(after.Error)
	}
	if after.Done.Digest == before.Done.Digest || after.Done.Differs < 0 {
		t.Errorf("the changes changed nothing: digest %s, first difference at %d", after.Done.Digest, after.Done.Differs)
	}
	again := ask(guest.Request{File: after.Done.File, Name: "saved"})
	if again.Error != "" || again.Done.Digest != after.Done.Digest {
		t.Fatalf("the digest is %s, but its file gives %q and %+v", after.Done.Digest, again.Error, again.Done)
	}
	undone := ask(guest.Request{File: after.Done.File, Name: "saved", Changes: inOrder(
		"lost n1>n2 vote t1 #0 = calm", "crash-at n1 #1 = calm",
	)})
	if undone.Done == nil || undone.Done.Digest != before.Done.Digest {
		t.Errorf("without the changes, the run is not the first one again: %+v", undone)
	}
}

// TestFirstDifference compares events. A crash lies between two steps, and the next step of the changed run
// is later than that of the first one.
func TestFirstDifference(t *testing.T) {
	ask := conversation(t)
	ask(guest.Request{Servers: 3})
	const crash = "crash-at n1 #? = at 1195ms for 1s"
	for i, want := range []struct {
		changes      []string
		last         int // the page has discarded the later runs
		differs, new int64
	}{
		{[]string{crash}, 0, 1_195_000_000, 1_195_000_000},
		{[]string{crash, "isolate n2 #? = at 3001ms for 1s both"}, 1, 1_195_000_000, 3_001_000_000},
		{[]string{crash, "isolate n2 #? = at 4001ms for 1s both"}, 1, 1_195_000_000, 4_001_000_000},
		{[]string{"lost n1>n2 vote t99 #0 = yes"}, 3, -1, 1_195_000_000},
	} {
		got := ask(guest.Request{ID: i + 1, Last: want.last, Servers: 3, Changes: inOrder(want.changes...)})
		if got.Error != "" {
			t.Fatal(got.Error)
		}
		if got.Done.Differs != want.differs || got.Done.New != want.new {
			t.Errorf("%q: differs from the first run at %d and from the last one at %d, want %d and %d", want.changes, got.Done.Differs, got.Done.New, want.differs, want.new)
		}
	}
}

// TestPlay shows that a saved record gives a page the same portions and the same cause as the run itself.
func TestPlay(t *testing.T) {
	cat, _ := scenarios.NewCatalogue(scenarios.Builtin()...)
	var live, played []string
	guest.New(cat, func(text string) { live = append(live, text) }).Answer(`{"scenario":"canary","seed":"1","fails":true}`)
	c, err := cat.Case("canary", 1)
	if err != nil {
		t.Fatal(err)
	}
	rec, _, err := scenarios.NewRunner(cat).Record(c, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	guest.Play(rec, func(text string) { played = append(played, text) })
	// The last message is the result. That of a run also has what changes of the case need.
	if len(played) < 3 || !slices.Equal(live[:len(live)-1], played[:len(played)-1]) {
		t.Errorf("%d messages of the run differ from %d of its record", len(live), len(played))
	}
}

// TestDelete takes one random fault away, and leaves the others.
func TestDelete(t *testing.T) {
	ask := conversation(t)
	before := ask(guest.Request{Scenario: "mixed", Seed: "1"})
	if before.Error != "" {
		t.Fatal(before.Error)
	}
	line := ""
	for _, text := range before.values("fault", "line") {
		if strings.HasPrefix(text, "late ") || strings.HasPrefix(text, "lost ") {
			line = text
			break
		}
	}
	key, _, _ := strings.Cut(line, " = ")
	after := ask(guest.Request{Scenario: "mixed", Seed: "1", Changes: inOrder(key + " = calm")})
	if after.Error != "" || after.Done.Differs < 0 {
		t.Fatalf("without %q: %q, first difference at %d", line, after.Error, after.Done.Differs)
	}
	if slices.Contains(after.values("fault", "line"), line) {
		t.Errorf("%q still strikes", line)
	}
}

// TestDeleteOneOfASeries deletes a fault that another fault has become, with a random base and with a calm one.
func TestDeleteOneOfASeries(t *testing.T) {
	const rotation = "-- case.toml --\nversion = 1\nscenario = \"calm\"\nseed = 1\nbase = \"calm\"\nrun.window = \"2s\"\n" +
		"-- overrides --\nrotation #0 = at 500ms for 300ms any 7\n"
	for key, q := range map[string]guest.Request{
		"split #500003": {Scenario: "harm", Seed: "58", Set: []string{`workload.classes=["append"]`}},
		"split #600002": {File: rotation},
	} {
		ask := conversation(t)
		before := ask(q)
		if before.Error != "" {
			t.Fatal(before.Error)
		}
		q.Changes = inOrder(key + " = calm")
		after, all := ask(q), before.values("fault", "line")
		want := slices.DeleteFunc(slices.Clone(all), func(line string) bool { return strings.HasPrefix(line, key+" ") })
		if got := after.values("fault", "line"); len(want) != len(all)-1 || len(want) < 3 || !slices.Equal(got, want) {
			t.Errorf("without %s, the faults are\n%q\nand before they were\n%q", key, got, all)
		}
	}
}

// TestWhy explains a violation.
func TestWhy(t *testing.T) {
	got := conversation(t)(guest.Request{Scenario: "canary", Seed: "1"})
	if got.Error != "" || got.Why == nil {
		t.Fatal("no explanation:", got.Error)
	}
	if got.Done.Signature != got.Done.Broken[0].Signature || len(got.Why.Key) < 2 || len(got.Why.Steps) == 0 || got.Done.Broken[0].Promise == "" {
		t.Errorf("%+v\n%+v", got.Done.Broken[0], got.Why)
	}
}

// TestUnexpectedFailure explains a long run that was expected to pass, and so has kept too few events.
func TestUnexpectedFailure(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	ask := conversation(t)
	q := guest.Request{Scenario: "canary", Seed: "1", Set: []string{"run.window=8s"}}
	got := ask(q)
	q.Fails = true
	want := ask(q)
	if got.Error != "" || !got.Again || want.Again {
		t.Fatalf("error %q; made again: %t, and if it is expected to fail: %t", got.Error, got.Again, want.Again)
	}
	if got.Again = false; !reflect.DeepEqual(got, want) || got.Done.Dropped > 0 {
		t.Errorf("the page gets %d events and the cause %+v, want %d and %+v", len(got.Part.Events), got.Why.Key, len(want.Part.Events), want.Why.Key)
	}
}

// TestCalm makes a cluster for people who try things out.
func TestCalm(t *testing.T) {
	ask := conversation(t)
	for _, servers := range []int{3, 5, 7} {
		got := ask(guest.Request{Servers: servers})
		if got.Error != "" || got.Done.Verdict != "pass" {
			t.Fatalf("%d servers: %s %+v", servers, got.Error, got.Done)
		}
		seen := map[any]bool{}
		for _, row := range got.Part.States {
			seen[row[2]] = true
		}
		if len(seen) != servers {
			t.Errorf("%d servers, want %d", len(seen), servers)
		}
	}
	if menu := ask(guest.Request{Menu: true}).Menu; menu == nil || len(menu.Stories) < 10 || len(menu.Scenarios) < 10 {
		t.Errorf("menu %+v", menu)
	}
}

// TestSituations finds the situation of a story.
func TestSituations(t *testing.T) {
	got := conversation(t)(guest.Request{Scenario: "split-vote", Seed: "1"})
	if names := got.values("situation", "name"); !slices.Contains(names, "split-vote") {
		t.Errorf("situations %v", names)
	}
}

// TestMistakes shows that a wrong request gets one sentence.
func TestMistakes(t *testing.T) {
	ask := conversation(t)
	for _, q := range []guest.Request{
		{}, {File: "nothing"}, {Scenario: "mixd", Seed: "1"}, {Scenario: "mixed", Seed: "x"},
		{Servers: 3, Changes: inOrder("pause n9 #? = at 1s for 1s")}, {Servers: 3, Changes: inOrder("lost")},
		{Servers: 3, Set: []string{"cluster.nodes=99"}},
	} {
		if got := ask(q); got.Error == "" || got.Done != nil {
			t.Errorf("%+v: no error", q)
		}
	}
}
