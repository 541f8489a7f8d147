package measure

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/dev/testlevel"
)

const milli = int64(time.Millisecond)

// table makes a table. The short form measures for 0.75 s instead of 2 s, except in the table whose faults
// last longer.
func table(t *testing.T, name string) *Table {
	t.Helper()
	length := window
	if !testlevel.Long() && name != "blocking" {
		length = 1250 * time.Millisecond
	}
	m, err := makeTable(name, 1, length, PaperSites())
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := m.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(text.String()) {
		if columns := utf8.RuneCountInString(line) - 1; columns > 80 {
			t.Errorf("%d columns: %s", columns, line)
		}
	}
	return m
}

// about checks that a figure is within a twentieth of the theoretical one.
func about(t *testing.T, what string, got, want int64) {
	t.Helper()
	if got < want*19/20 || got > want*21/20 {
		t.Errorf("%s: %d, want about %d", what, got, want)
	}
}

// Each optimisation improves the figure that it is meant for, as theory predicts, and by at least a
// fifth.
func TestOptimisationsGain(t *testing.T) {
	if testing.Short() {
		t.Skip("this table takes as long as half of the others")
	}
	t.Parallel()
	m := table(t, "commit")
	// To the leader, its disk, to a follower, its disk, back, to the client: four ways of 0.5 ms
	// and two syncs of 2 ms.
	about(t, "alone", m.Value("one at a time", "alone p50"), 6*milli)
	// A message, a follower's sync and its answer per entry; the leader's own disk is ahead.
	about(t, "load", m.Value("one at a time", "per second"), 1000/3)
	// The two syncs overlap but for the way between.
	about(t, "alone, parallel append", m.Value("+ parallel append", "alone p50"), 4*milli)
	for _, c := range []struct {
		row, without, column string
		more                 bool
	}{
		{"+ batch", "one at a time", "per second", true},
		{"+ batch", "one at a time", "load p50", false},
		{"+ pipeline", "one at a time", "per second", true},
		{"+ pipeline", "one at a time", "load p99", false},
		{"+ parallel append", "one at a time", "alone p50", false},
		{"busy servers: all four", "busy servers: without asynchronous apply", "per second", true},
		// An overloaded leader lets some clients wait while it serves others, so the median says little.
		{"busy servers: all four", "busy servers: without asynchronous apply", "load p99", false},
		{"all four", "one at a time", "per second", true},
		{"all four", "one at a time", "alone p50", false},
	} {
		with, without := m.Value(c.row, c.column), m.Value(c.without, c.column)
		if c.more && with*5 < without*6 || !c.more && with*5 > without*4 {
			t.Errorf("%s: %s %d, and %s has %d", c.row, c.column, with, c.without, without)
		}
	}
}

func TestReads(t *testing.T) {
	testlevel.Costly(t, "measures a whole table")
	t.Parallel()
	m := table(t, "reads")
	// A lease, and a state that may be old, cost the way to the server and back; a read index a
	// round of the leader besides.
	for _, local := range []string{"lease", "sequential", "stale"} {
		about(t, local, m.Value(local, "p50"), milli)
	}
	if leader := m.Value("leader (ReadIndex)", "p50"); leader < 2*milli || leader > 5*milli {
		t.Errorf("leader: %d", leader)
	}
	for _, r := range m.Rows {
		entries, old := m.Value(r.Name, "entries/op"), m.Value(r.Name, "old answers")
		if logged := r.Name == "log"; logged != (entries > 95) || !logged && (entries < 40 || entries > 60) {
			t.Errorf("%s: %d hundredths of an entry for an operation", r.Name, entries)
		}
		if mayBeOld := r.Name == "stale" || r.Name == "sequential"; mayBeOld != (old > 0) {
			t.Errorf("%s: %d old answers", r.Name, old)
		}
	}
}

// An operation that cannot reach a majority blocks all later ones in the log, for any key.
func TestBlocking(t *testing.T) {
	testlevel.Costly(t, "measures a whole table")
	t.Parallel()
	m := table(t, "blocking")
	for row, cut := range map[string]int64{
		calmRow: 0, "its append to one follower is lost": 0, "one follower is cut off for 200 ms": 0, "its appends to both are lost": 5,
		"both are cut off for 100 ms": 100, "both are cut off for 200 ms": 200, "both are cut off for 400 ms": 400,
	} {
		held, longest := m.Value(row, "held up"), m.Value(row, "longest")
		if cut == 0 && (held > 0 || longest > 5*milli) || cut > 0 && (held < 3 || longest < cut*milli) {
			t.Errorf("%s: %d held up, the longest one for %d ns", row, held, longest)
		}
	}
	sameAgain(t, m)
}

func TestQueue(t *testing.T) {
	t.Parallel()
	m := table(t, "queue")
	for _, r := range m.Rows {
		bounded := strings.HasPrefix(r.Name, "fifo, 4") || strings.HasPrefix(r.Name, "fifo, 16") || r.Name == "replace"
		if m.Value(r.Name, "waited") == 0 || bounded != (m.Value(r.Name, "dropped") > 0) || (r.Name == "replace") != (m.Value(r.Name, "replaced") > 0) {
			t.Errorf("%s: %v", r.Name, r.Values)
		}
	}
}

// After the leader's crash, no client is served for about an election timeout, however clients look
// for the next leader. Redirects and forwards occur only in the rows that use them.
func TestLeader(t *testing.T) {
	testlevel.Costly(t, "measures a whole table")
	t.Parallel()
	m := table(t, "leader")
	for _, r := range m.Rows {
		if gap := m.Value(r.Name, "nobody served"); gap < 700*milli || gap > 3000*milli {
			t.Errorf("%s: nobody was served for %d ns", r.Name, gap)
		}
	}
	// If a client has asked a follower, the answer names the leader, and the client asks that
	// server from then on, unless it is sticky.
	if m.Value("servers redirect", "forwards/op") != 0 || m.Value("followers forward, sticky", "forwards/op") < 50 ||
		m.Value("followers forward", "forwards/op") >= 50 {
		t.Error("forwards are not where they belong")
	}
	if m.Value("servers redirect", "redirects") == 0 || m.Value("followers forward", "redirects") != 0 {
		t.Error("redirects are not where they belong")
	}
	if testlevel.Night() {
		sameAgain(t, m)
	}
}

// sameAgain checks that the same seed gives the same table.
func sameAgain(t *testing.T, m *Table) {
	t.Helper()
	if diff := cmp.Diff(m, table(t, m.Name)); diff != "" {
		t.Errorf("the second time (-first +second):\n%s", diff)
	}
}

func TestText(t *testing.T) {
	m := Table{
		Name: "a", Title: "b", Model: []string{"in a world"}, Notes: []string{"so it is"},
		Columns: []Column{{Name: "p50", Unit: Nanoseconds}, {Name: "share", Unit: Hundredths}, {Name: "n", Unit: Count, Bar: true}},
		Rows:    []Row{{"one", []int64{1_234_567, 105, 100}}, {"another", []int64{-1, 0, 1}}},
	}
	var b strings.Builder
	if err := m.WriteText(&b); err != nil {
		t.Fatal(err)
	}
	want := `a: b
  in a world
           p50 ms  share    n  bars: n
  one        1.23   1.05  100  ##############################
  another       -   0.00    1  #
  so it is
`
	if diff := cmp.Diff(want, b.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Columns that do not fit are below the others, and long names are wrapped.
func TestWideTable(t *testing.T) {
	m := Table{Name: "a", Title: "b", Model: []string{"one;", "two"}, Rows: []Row{
		{"a row with a name of many words", []int64{1, 2, 3}}, {"short", []int64{4, 5, 6}},
	}}
	for _, name := range []string{"first-column-with-a-long-name", "second-column-with-a-long-name", "third one"} {
		m.Columns = append(m.Columns, Column{Name: name, Unit: Count, Bar: name == "third one"})
	}
	var b strings.Builder
	if err := m.WriteText(&b); err != nil {
		t.Fatal(err)
	}
	want := `a: b
  one; two
                             first-column-with-a-long-name
  a row with a name of many                              1
    words
  short                                                  4
                                                             third  bars: third
                             second-column-with-a-long-name    one  one
  a row with a name of many                               2      3  ######
    words
  short                                                   5      6  ############
`
	if diff := cmp.Diff(want, b.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestUnknownTable(t *testing.T) {
	if _, err := Make("comit", 1); err == nil || !strings.Contains(err.Error(), `did you mean "commit"?`) {
		t.Error(err)
	}
	if len(Tables()) < 5 {
		t.Error(Tables())
	}
}
