package workload

import (
	"slices"
	"strings"
	"testing"
)

func TestNamedOperationsProveAnOldRead(t *testing.T) {
	for name, script := range map[string]string{
		"the last write overlaps the read":       "c1 put k0 ok; c1 put k0 ok; c2 get k0; c1 put k0 ok; c2 c1-1",
		"the last write overlaps the seen write": "c3 put k0; c1 put k0 ok; c1 put k0 ok; c1 get k0 c1-2; c3 ok; c2 get k0 c1-1",
		"only a read dates the seen write":       "c1 put k0 unknown; c2 get k0 c1-1; c2 put k0 ok; c3 get k0 c1-1",
	} {
		w := scripted(t, Settings{Model: "kv"}, 3)
		play(w, script)
		detail := w.judge().Violations[0].Detail
		named := slices.DeleteFunc(w.history, func(o *operation) bool { return !strings.Contains(detail, o.name()+" "+o.what()) })
		found, err := historyOf(named, false).Judge(w.budget())
		if err != nil || len(found.Refused) == 0 || found.Refused[0].Unwritten != nil {
			t.Errorf("%s: these operations prove no old read (%v): %s", name, err, detail)
		}
	}
}
