package judge

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
)

func TestNamedOperationsProveAnOldRead(t *testing.T) {
	for name, script := range map[string]string{
		"the last write overlaps the read":       "c1 put k0 ok; c1 put k0 ok; c2 get k0; c1 put k0 ok; c2 c1-1",
		"the last write overlaps the seen write": "c3 put k0; c1 put k0 ok; c1 put k0 ok; c1 get k0 c1-2; c3 ok; c2 get k0 c1-1",
		"only a read dates the seen write":       "c1 put k0 unknown; c2 get k0 c1-1; c2 put k0 ok; c3 get k0 c1-1",
	} {
		w := scripted(t, workplan.Settings{Model: "kv"}, 3)
		play(w, script)
		detail := w.judgeAll().Violations[0].Detail
		named := slices.DeleteFunc(w.History, func(o *history.Operation) bool { return !strings.Contains(detail, o.Label()+" "+o.What()) })
		found, err := historyOf(named, false).Judge(w.budget())
		if err != nil || len(found.Refused) == 0 || found.Refused[0].Unwritten != nil {
			t.Errorf("%s: these operations prove no old read (%v): %s", name, err, detail)
		}
	}
}

func TestContradictingOperationIsNamed(t *testing.T) {
	const twoOpen = "c1 append k0 unknown; c2 append k0 unknown; "
	for _, c := range []struct{ model, script, want string }{
		{"kv", "c1 put k0 ok; c2 put k0 ok; c1 cas k0; c3 put k0 ok; c1 ok", "c2#1 put"},
		{"kv", "c1 put k0 ok; c2 get k0 c1-1; c2 cas k0 ok; c1 cas k0; c3 put k0 ok; c1 ok", "c2#2 cas"},
		{"kv", "c1 put k0 ok; c2 get k0; c3 put k0 ok; c2 nothing", "c1#1 put"},
		{"log", twoOpen + "c3 read k0 c1-1 c2-1; c1 append k0 ok; c2 read k0 c2-1 c1-1 c1-2", "c3#1 read"},
		{"log", twoOpen + "c3 read k0 c1-1; c1 append k0 ok; c2 read k0 c1-2", "c3#1 read"},
		{"log", "c1 append k0 ok; c2 append k0 ok; c3 append k0 ok; c3 read k0 c2-1 c1-1 c3-1", "c1#1 append"},
	} {
		w := scripted(t, workplan.Settings{Model: c.model}, 3)
		play(w, c.script)
		if detail := w.judgeAll().Violations[0].Detail; !strings.Contains(detail, c.want) {
			t.Errorf("%s: %s is missing in: %s", c.script, c.want, detail)
		}
	}
}

func TestNoPartOfALegalHistoryIsAProof(t *testing.T) {
	for _, model := range []string{"kv", "log"} {
		empty := scripted(t, workplan.Settings{Model: model}, 3)
		fixedseed.Check(t, 300, func(r *rapid.T) {
			w := newScripted(empty.Plan, len(empty.clients))
			drawHistory(r, w)
			k := w.keyHistory("k0", w.budget())
			var part []int
			for at, o := range k.ops {
				if o != nil && rapid.Bool().Draw(r, "kept") {
					part = append(part, at)
				}
			}
			if k.refusal(historyOf(k.ops, false)) == nil && k.refusal(historyOf(k.only(part), false)) != nil {
				r.Fatalf("the checker refuses the part %v", part)
			}
		})
	}
}
