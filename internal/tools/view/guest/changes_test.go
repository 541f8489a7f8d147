package guest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	_ "raftsim/internal/dev/fixedseed"
	"raftsim/internal/tools/view/guest"
)

func inOrder(lines ...string) (all []guest.Change) {
	for id, line := range lines {
		all = append(all, guest.Change{ID: id, Line: line})
	}
	return all
}

// TestEachChangeKeepsItsIdentity adds, deletes and takes back as the page does. The model knows a fault only by its time.
func TestEachChangeKeepsItsIdentity(t *testing.T) {
	const file = "-- case.toml --\nversion = 1\nscenario = \"calm\"\nseed = 1\nbase = \"calm\"\nrun.window = \"500ms\"\nworkload.clients = 1\n" +
		"-- overrides --\npause n1 #1 = at 7ms for 1ms\n"
	type row struct {
		guest.Change
		fault     string // that it adds or deletes
		isDeleted bool
	}
	ask := conversation(t)
	rapid.Check(t, func(t *rapid.T) {
		var rows []row
		struck := []string{"pause n1 #1 = at 7ms for 1ms"}
		for step := range rapid.IntRange(1, 8).Draw(t, "steps") {
			next := row{}
			if len(rows) > 0 {
				next.ID = rows[len(rows)-1].ID + 1
			}
			switch action := rapid.SampledFrom([]string{"add", "delete", "take back"}).Draw(t, "action"); {
			case action == "delete" && len(struck) > 0:
				key, fault, _ := strings.Cut(rapid.SampledFrom(struck).Draw(t, "fault"), " = ")
				next.Line, next.fault, next.isDeleted = key+" = calm", fault, true
				rows = append(rows, next)
			case action == "take back" && len(rows) > 0:
				at := rapid.IntRange(0, len(rows)-1).Draw(t, "row")
				rows = slices.Delete(rows, at, at+1)
			default:
				next.fault = fmt.Sprintf("at %dms for 1ms", 10*(step+1))
				next.Line = "pause n1 #? = " + next.fault
				rows = append(rows, next)
			}

			want, q := []string{"at 7ms for 1ms"}, guest.Request{File: file}
			for _, r := range rows {
				q.Changes = append(q.Changes, r.Change)
				want = slices.DeleteFunc(want, func(fault string) bool { return fault == r.fault })
				if !r.isDeleted {
					want = append(want, r.fault)
				}
			}
			response := ask(q)
			if response.Error != "" {
				t.Fatal(response.Error)
			}
			struck = response.values("fault", "line")
			got := []string{}
			for _, line := range struck {
				_, fault, _ := strings.Cut(line, " = ")
				got = append(got, fault)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Fatalf("the faults after %+v (-want +got):\n%s", q.Changes, diff)
			}
		}
	})
}

func TestADeletedChangeLeavesTheRunOfASeed(t *testing.T) {
	ask := conversation(t)
	q := guest.Request{Scenario: "mixed", Seed: "1", Set: []string{"run.window=2s"}}
	want := ask(q).Done.Digest
	q.Changes = inOrder("isolate n1 #? = at 300ms for 1s both", "isolate n1 #100 = calm")
	if got := ask(q).Done; got.Digest != want || !slices.Equal(got.Replaced, []int{0}) {
		t.Errorf("the digest is %s and not %s, with the replaced changes %v", got.Digest, want, got.Replaced)
	}
}
