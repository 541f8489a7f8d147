package judge

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// addWithPositions adds an operation like "put k0 a 1 2 p5": a name, a key, values or "-", the call, and the return or 0.
// Then come its position (p), its current position (c), its version (v), the value that it expects (o), or "refused".
// It can also name its server (n) and its client (u). The line "restart" ends a server.
func (w *scriptedRun) addWithPositions(line string) {
	if line == "restart" {
		w.ServerEnds(false)
		return
	}
	o := &history.Operation{Op: messages.Op{Client: "c1", Number: uint64(len(w.History) + 1)}, ClientID: 1}
	fmt.Sscan(line, &o.Name, &o.Key, &o.Value, &o.Call, &o.Return)
	o.Verb, o.Value = &w.Plan.Verbs[workplan.IndexOf(w.Plan.Verbs, o.Name)], strings.Trim(o.Value, "-")
	if o.Return > 0 {
		o.Outcome = history.Answered
	}
	switch o.Verb.Does {
	case workplan.Reads:
		o.Seen = o.Value
	case workplan.ReadsLog:
		o.List = strings.Split(o.Value, "")
	case workplan.Swaps, workplan.Acquires, workplan.Releases:
		o.Did = !strings.Contains(line, "refused")
	}
	for _, word := range strings.Fields(line)[5:] {
		switch number, _ := strconv.ParseUint(word[1:], 10, 64); word[0] {
		case 'p':
			o.Results.Position = &number
		case 'c':
			o.Results.CurrentPosition = &number
		case 'v':
			w.positions.versions = append(w.positions.versions, seenVersion{by: o, value: o.Value, version: word})
		case 'n':
			o.EndedAt = word
		case 'u':
			o.Client, o.ClientID = word, number
		case 'o':
			o.Old = word[1:]
		}
	}
	o.Began, o.Ended = sim.Time(o.Call), sim.Time(o.Return)
	w.History, w.Events = append(w.History, o), max(w.Events, o.Call, o.Return)
}

func TestMeaningsOfPositions(t *testing.T) {
	const twice, back = "one revision was given twice", "the revision went back"
	for _, c := range []struct{ model, positions, reads, ops, want string }{
		{ops: "put k0 a 1 3 p1; put k1 b 2 4 p1", want: twice},
		{ops: "put k0 a 1 3 p1; put k1 b 2 4 p1", positions: workplan.OfKey},
		{ops: "put k0 a 1 2 p1; put k1 b 3 4 p7; get k0 a 5 6 p1 c9"},
		{ops: "put k0 a 1 2 p1; put k1 b 3 4 p7; get k0 a 5 6 p1 c1", want: back},
		{ops: "put k0 a 1 2 p1; put k1 b 3 4 p7; get k0 a 5 6 p1 c1", reads: workplan.Stale},
		{ops: "put k0 a 1 2 p1; put k1 b 3 4 p7; get k0 a 5 6 p7", want: "a value changed its revision"},
		{ops: "put k0 a 1 2 p1; put k0 b 3 4 p2; get k0 a 5 6 p1 c1; get k0 b 7 8", want: "get saw an old value"},
		{ops: "put k0 a 1 3 p1; put k0 b 2 4 p2; get k0 a 5 6", want: "writes are not in the order of their revisions"},
		{ops: "put k0 a 1 0; put k0 b 2 3 p1; get k0 a 4 5 p2"},
		{ops: "put k0 a 1 0; put k0 b 2 3 p1; get k0 a 4 5 p1", want: twice},
		{ops: "put k0 a 1 2 p1; cas k0 b 3 4 p1 refused; delete k1 - 5 6 p1; get k1 - 7 8 p0"},
		{ops: "put k0 a 1 2 p1; delete k0 - 3 4 p1", want: twice},
		{ops: "put k0 a 1 2 p1; delete k0 - 3 5 p2; delete k0 - 4 6 p2"},
		{ops: "put k0 a 1 2 p2; delete k0 - 3 4; put k0 b 5 6 p1", positions: workplan.OfKey, want: back},
		{ops: "put k0 a 1 2 p2; delete k0 - 3 4; put k0 b 5 6 p1", positions: workplan.OfKeyTilDelete},
		{ops: "delete k0 - 1 2; put k0 a 3 4 p2; put k0 b 5 6 p1", positions: workplan.OfKeyTilDelete, want: back},
		{ops: "put k0 a 1 2 v1; delete k0 - 3 4; put k0 b 5 6 v1; put k1 c 7 8 v1"},
		{ops: "delete k0 - 1 0; put k0 a 2 3 v1; put k0 b 4 5 v1"},
		{ops: "put k0 a 1 2 v9; put k0 b 3 4 v1; get k0 b 5 6 v2"},
		{ops: "put k0 a 1 2 v1; put k0 b 3 4 v1; cas k0 c 5 6 oa", want: "one version was given twice"},
		{ops: "put k0 a 1 2 v1 n1; put k0 b 3 4 v1 n2"},
		{ops: "delete k0 - 1 0; put k0 a 2 3 v1; put k0 b 4 5 v1; put k0 c 6 7 v2; put k0 d 8 9 v2", want: "one version was given twice"},
		{ops: "delete k0 - 1 0; put k0 a 2 3 p5; put k0 b 4 5 p1; put k0 c 6 7 p2", positions: workplan.OfKeyTilDelete},
		{ops: "delete k0 - 1 0; put k0 a 2 3 p5; put k0 b 4 5 p2; put k0 c 6 7 p1", positions: workplan.OfKeyTilDelete, want: back},
		{ops: "put k0 a 1 2 p1; delete k0 - 3 5 p1; delete k0 - 4 6 p1", want: twice},
		{ops: "put k0 a 1 2 p1; restart; get k0 - 3 4; put k1 b 5 6 p1", want: "get missed a write after a restart"},
		{
			ops:  "put k1 b 1 2 p1; put k0 a 3 4 p2; restart; get k0 - 5 6; put k2 c 7 8 p1; get k1 b 9 10",
			want: "get missed a write after a restart; one revision was given twice after a restart",
		},
		{
			ops:  "put k0 a 1 2 p1; restart; get k0 - 3 4; put k1 b 5 6 p2; restart; put k1 c 7 8 p2",
			want: "get missed a write after a restart; one revision was given twice after a restart",
		},
		{ops: "put k0 a 1 2 p1; restart; put k1 b 3 4 p1; put k1 c 5 6 p2; put k1 d 7 8 p2", want: twice + " after a restart; " + twice},
		{model: workplan.LockModel, ops: "acquire k0 - 1 3 p1; acquire k0 - 2 6 p2 u2; release k0 - 4 5"},
		{model: workplan.LockModel, ops: "acquire k0 - 1 3 p2; acquire k0 - 2 6 p1 u2; release k0 - 4 5", want: "the fencing token went back"},
		{model: "log", ops: "read k0 - 1 2 c0; append k0 a 3 4 p0; append k0 b 5 6 p1; read k0 ab 7 8 p1"},
		{
			model: "log", ops: "append k0 a 1 3 p1; append k0 b 2 4 p0; append k0 c 5 6 p2; read k0 abc 7 8",
			want: "writes are not in the order of their offsets",
		},
		{model: workplan.LockModel, ops: "acquire k0 - 1 2 p2; acquire k0 - 3 4 p2 refused; release k0 - 5 6 p2; acquire k0 - 7 8 p3"},
		{model: workplan.LockModel, ops: "acquire k0 - 1 2 p2; release k0 - 3 4; acquire k0 - 5 6 p1", want: "the fencing token went back"},
	} {
		b := scripted(t, workplan.Settings{Model: cmp.Or(c.model, "kv"), Positions: cmp.Or(c.positions, workplan.OfStore), Reads: c.reads}, 1)
		b.addHistory(c.ops)
		if got := b.judgedMarks(); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func (w *scriptedRun) addHistory(lines string) {
	for line := range strings.SplitSeq(lines, "; ") {
		w.addWithPositions(line)
	}
}

func (w *scriptedRun) judgedMarks() string {
	var marks []string
	for _, v := range w.judgeAll().Violations {
		marks = append(marks, strings.TrimSuffix(v.Mark, " without a restart"))
	}
	return strings.Join(marks, "; ")
}

func TestGoClientThatOmitsAPosition(t *testing.T) {
	b := scripted(t, workplan.Settings{Model: "kv", Positions: workplan.OfStore}, 1)
	b.addHistory("put k0 a 1 2 p1; put k0 b 3 4")
	if got := b.judgedMarks(); got != "" || !strings.Contains(b.unchecked, "simclient.Position") {
		t.Errorf("got %q and %q", got, b.unchecked)
	}
}

func TestRefusalAfterTheRevisionWentBack(t *testing.T) {
	for second, hasVerdict := range map[string]bool{"p1": true, "p3": false} {
		b := scripted(t, workplan.Settings{
			Model: "kv", Positions: workplan.OfStore, Operations: map[string]int{"get": 1, "put": 1, workplan.Watch: 1}, Unjudged: map[string]int{"compact": 1},
		}, 1)
		for _, line := range []string{"put k0 a 1 2 p2", "put k0 b 3 4 " + second, "compact k0 - 5 6", "put k0 c 7 8 p4", "watch k0 - 9 10"} {
			b.addWithPositions(line)
		}
		b.watches.streams = []*Stream{{By: b.History[4], Last: 3, Compacted: true, operationsAtEnd: 5}}
		if j := b.judgeAll(); (b.unchecked == "") != hasVerdict || (j.Violations != nil) != hasVerdict {
			t.Errorf("%s: got %q and %v", second, b.unchecked, j.Violations)
		}
	}
}
