package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/faults"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft/server"
)

// unthemed returns the built-in scenarios with the cases that their functions make of the seed itself, and
// mixed without themes. Tests that need one particular case use it.
func unthemed(t *testing.T) *Catalogue {
	t.Helper()
	all := builtinScenarios()
	for i := range all {
		if all[i].Name == "mixed" {
			all[i].Make = func(seed uint64) *Case { return makeEverythingAt(quick(), seed, faults.ProfileMixed) }
		}
	}
	cat, err := NewCatalogue(all...)
	if err != nil {
		t.Fatal(err)
	}
	return cat
}

// The scenarios of Raft with faults draw their own noise and options for a seed.
func TestScenariosDoNotRepeatEachOther(t *testing.T) {
	cat := builtin(t)
	for _, seed := range []uint64{0, 1, 91002599} {
		noise, delays := map[uint64]string{}, map[[2]time.Duration]string{}
		for _, s := range cat.Scenarios() {
			if s.Story || s.Unsafe || s.Protocol != nil || s.Name == "calm" {
				continue
			}
			c := mustCase(t, cat, s.Name, seed)
			delay := [2]time.Duration{c.Options.Network.Delay, c.Options.Disk.SyncLatency}
			if other := noise[c.Base.Seed] + delays[delay]; other != "" {
				t.Errorf("seed %d: %s repeats %s", seed, s.Name, other)
			}
			noise[c.Base.Seed], delays[delay] = s.Name, s.Name
		}
	}
}

// With cluster.keep_disks, a former member returns without an empty disk: before and after the operator has
// stopped it.
func TestFormerMemberKeepsItsDisk(t *testing.T) {
	cat := builtin(t)
	for back, retired := range map[string]uint64{"700ms": 0, "1.5s": 1} {
		c := calmCase(t, cat, func(o *Options) { o.Cluster.KeepDisks = true }, "members #0 = at 500ms to n1,n2", "members #1 = at "+back+" to n1,n2,n3")
		res := mustRun(t, NewRunner(cat), c)
		if n := &res.Counts; res.Verdict != Pass || n.MembershipsReached != 2 || n.Disk.Wipes != 0 || n.Restarts != retired {
			t.Errorf("back at %s: %v, %d memberships, %d empty disks, %d restarts", back, res.Violations, n.MembershipsReached, n.Disk.Wipes, n.Restarts)
		}
	}
}

// Disks that lie about syncs lack committed entries. So the operator is wrongly told that nothing is lost.
func TestDrillNoticesLostWrites(t *testing.T) {
	cat := builtin(t)
	lying := func(o *Options) { o.Disk.LyingSync, o.Run.DecodeDisks = true, false }
	for from, want := range map[string]string{"n1,n2": "DUR/recovery-lost-writes", "n2": ""} {
		if res := mustRun(t, NewRunner(cat), calmCase(t, cat, lying, "drill #0 = at 1s from "+from)); res.Signature != want {
			t.Errorf("from %s: %q, want %q", from, res.Signature, want)
		}
	}
}

// A core without abilities passes all themes, and gets no drill, change of the membership, transfer or damage.
func TestThemesLeaveOutWhatACoreLacks(t *testing.T) {
	cat, err := NewCatalogue(With(server.NewRaft, server.Abilities{})...)
	if err != nil {
		t.Fatal(err)
	}
	r, lacking := NewRunner(cat), []uint64{}
	for seed := range few(200, 40) {
		c := mustCase(t, cat, "mixed", seed)
		if f := &c.Options.Faults; f.Comeback.Count+f.AtSnapshot.Count+f.Drill.Count == 0 {
			continue
		}
		res := mustRun(t, r, c)
		struck := []uint64{
			faultCount(faults.PurposeDrill)(res), res.Counts.ChangesAsked, res.Counts.Transfers, res.Counts.Disk.Wipes,
		}
		if lacking = append(lacking, seed); res.Verdict != Pass || slices.Max(struck) > 0 {
			t.Errorf("seed %d: %v; drills, changes, transfers and empty disks: %d", seed, res.Violations, struck)
		}
	}
	if len(lacking) < 5 {
		t.Errorf("only the seeds %d have these themes", lacking)
	}
}

// Random changes of the membership leave a majority beside the servers whose disks may be damaged.
func TestChangesLeaveRoomForDamage(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat, runner := builtinRunner(t)
	v, err := cat.Vocabulary("damage")
	if err != nil {
		t.Fatal(err)
	}
	changes := 0
	for seed := range uint64(20) {
		c := caseWith(t, cat, "damage", seed, "faults.members=6_x_1 faults.aim_members=6_x_1 run.window=3s")
		res, err := runner.Run(c, RunOptions{Record: true})
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range res.Recorded {
			if damageable := c.Options.Faults.Damageable.Len(); d.Key.Purpose() == faults.PurposeMembers && damageable > 0 {
				changes++
				_, voters, _ := strings.Cut(v.Line(d), " to ")
				if strings.Count(strings.Fields(voters)[0], "n") <= 2*damageable {
					t.Errorf("seed %d, with damage of %v: %s", seed, c.Options.Faults.Damageable, v.Line(d))
				}
			}
		}
	}
	if changes < 20 {
		t.Errorf("only %d changes", changes)
	}
}
