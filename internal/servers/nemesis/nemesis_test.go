package nemesis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
	"raftsim/sim"
)

func fileWith(t *testing.T, faultKeys string) *clusterfile.File {
	t.Helper()
	const text = `version = 1
[[server]]
package = "."
count = [3, 5]
leads = { log = "leads" }
[[client]]
http = 8000
get = "GET /${key}"
put = { request = "PUT /${key}", body = "${value}" }
missing = [404]
[faults]
timeout = "1s"
`
	f, err := clusterfile.Parse("cluster.toml", []byte(text+faultKeys), clusterfile.Faults{Names: FaultNames(), Check: CheckFault})
	check(t, err)
	return f
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fakeRun is a cluster without processes, whose servers are always ready.
type fakeRun struct {
	*Nemesis
	now        sim.Time
	vocabulary *sim.Vocabulary
	switches   Switches
}

func (r *fakeRun) Now() sim.Time       { return r.now }
func (*fakeRun) Ready(sim.ProcID) bool { return true }
func (*fakeRun) Serves() bool          { return true }
func (*fakeRun) Answers() uint64       { return 0 }

// runOf prepares the run of a case with further lines.
func runOf(t *testing.T, f *clusterfile.File, c *scenarios.Case, lines ...string) *fakeRun {
	t.Helper()
	v, err := sim.NewVocabulary(stage.ProcNames(), Specs()...)
	check(t, err)
	for _, line := range lines {
		d, err := v.ParseLine(line)
		check(t, err)
		c.Overrides = append(c.Overrides, d)
	}
	r, o := &fakeRun{vocabulary: v}, &c.Options
	config := contract.Config{Noisy: c.Base.Noisy, Seed: c.Base.Seed, Overrides: c.Overrides, Servers: o.Cluster.Nodes, Window: o.Run.Window, Faults: o.Faults}
	r.Nemesis = New(f, config, new(sim.Fates), r)
	check(t, r.fates.Reset(sim.FatesConfig{
		Vocabulary: v, Noisy: config.Noisy, Seed: config.Seed, Overrides: c.Overrides, CloseAt: sim.Time(config.Window), Record: true,
		Noise: func(p sim.Purpose) sim.Noise { return r.Noise(v.Spec(p)) },
	}))
	r.switches = r.ReadSwitches()
	return r
}

func writtenRun(t *testing.T, lines ...string) *fakeRun {
	f := fileWith(t, "")
	return runOf(t, f, &scenarios.Case{Options: CalmCase(f, 1).Options}, lines...)
}

func (r *fakeRun) wants(t *testing.T, timed []sim.Disturbance, want ...string) {
	t.Helper()
	var got []string
	for _, d := range timed {
		got = append(got, r.vocabulary.Line(d))
	}
	if !slices.Equal(got, want) {
		t.Fatalf("at %v: got the faults %q, want %q", r.now, got, want)
	}
}

func TestFaultWaitsForASendOfTheLeader(t *testing.T) {
	r := writtenRun(t, "at-send #0 = at 1s for 2s kill others after 5ms")
	r.wants(t, r.Listed())
	r.Leads(2)
	r.wants(t, r.Sent(Send{From: 2}))
	r.now = sim.Time(time.Second)
	r.wants(t, r.Sent(Send{From: 1, Heard: r.now}))
	r.wants(t, r.Sent(Send{From: 2})) // a heartbeat
	aimed := r.Sent(Send{From: 2, Heard: r.now})
	r.wants(t, aimed, "at-send #0 = at 1.005s for 2s kill others after 5ms")
	r.wants(t, r.Resolve(aimed[0]), "crash-at n1 #0 = at 1.005s for 2s", "crash-at n3 #0 = at 1.005s for 2s")
}

func TestPlaceHoldsAsManyGoroutinesAsItsLineSays(t *testing.T) {
	r := writtenRun(t, "goroutine n1 #7 = at 1s for 30ms times 2", "aimed n1 stall-end #7 = at 0s for 1s power itself after 0s")
	r.Begin()
	place := &native.Place{ID: 7}
	if p := r.Reached(1, place); p.From != sim.Time(time.Second) || p.Length != 0 {
		t.Fatalf("before its time: %+v", p)
	}
	r.now = sim.Time(time.Second)
	for i, want := range []time.Duration{30 * time.Millisecond, 30 * time.Millisecond, 0} {
		if p := r.Reached(1, place); p.Length != want || p.First != (i == 0) {
			t.Errorf("passage %d: %+v", i, p)
		}
	}
	r.wants(t, r.Stalled(1, place, 30*time.Millisecond), "aimed n1 stall-end #7 = at 1.03s for 1s power itself after 0s")
}

// play gives a run steady events, and returns its timed faults.
func (r *fakeRun) play() []sim.Disturbance {
	r.Formed()
	r.Leads(1)
	all := r.Begin()
	for ; r.now < sim.Time(r.Window()); r.now += sim.Time(100 * time.Millisecond) {
		all = append(all, r.SyncBegins(2)...)
		all = append(all, r.Sent(Send{From: 1, Heard: r.now})...)
	}
	return all
}

func TestSeedsChooseOnlyPermittedFaults(t *testing.T) {
	for _, family := range []string{"power", "kill", "sigterm", "reset", "partition", "pause"} {
		f, count := fileWith(t, fmt.Sprintf(`survives = ["aimed", %q]`, family)), 0
		for seed := range uint64(40) {
			r := runOf(t, f, MixedCase(f, seed))
			for _, d := range r.play() {
				if slices.ContainsFunc(Becomes(d), func(p sim.Purpose) bool { return FamilyOf(p) != family }) {
					t.Fatalf("seed %d with %s has %s", seed, family, r.vocabulary.Line(d))
				}
				count++
			}
		}
		if count == 0 {
			t.Errorf("no seed has %s", family)
		}
	}
}

func TestRecordedCaseKeepsItsSwitches(t *testing.T) {
	f := fileWith(t, "")
	for seed := range uint64(40) {
		c := MixedCase(f, seed)
		first := runOf(t, f, c)
		again := runOf(t, f, c.Explicit(first.fates.Recorded()))
		again.switches.fates = first.fates
		if again.switches != first.switches || first.switches.Way != WayOf(f, seed) {
			t.Errorf("seed %d has %+v, and its recorded case %+v", seed, first.switches, again.switches)
		}
	}
}

// Seeds choose each family and each profile.
func TestSeedsDrawEachProfileAndFamily(t *testing.T) {
	f := fileWith(t, "")
	f.Survives = FaultNames()
	var profiles, families []string
	for seed := range uint64(500) {
		d := Of(f, seed, WayOf(f, seed))
		profiles, families = append(profiles, d.Name), append(families, d.Families...)
		if elects := slices.Contains([]string{"elections", "minority", "old-leader", "races", "winners"}, d.Name); elects && d.Servers < 3 || !elects && d.Wide && d.Servers > 3 {
			t.Errorf("the wide seed %d has %d servers", seed, d.Servers)
		}
	}
	distinct := func(names []string) string {
		return strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), " ")
	}
	if got, want := distinct(families), distinct(FaultNames()); got != want {
		t.Errorf("seeds draw the families %s, want %s", got, want)
	}
	if got, want := distinct(profiles), "dense elections forwards large-data leader log long-history majorities minority old-leader plain races requests snapshots sweep winners"; got != want {
		t.Errorf("seeds draw the profiles %s, want %s", got, want)
	}
}

func TestEachHundredSeedsHaveEachFamily(t *testing.T) {
	f := fileWith(t, "")
	for first := uint64(0); first < 3000; first += 100 {
		runs := map[string]int{}
		for seed := first; seed < first+100; seed++ {
			for _, name := range Of(f, seed, WayOf(f, seed)).Families {
				runs[name]++
			}
		}
		if slices.ContainsFunc(FaultNames(), func(name string) bool { return runs[name] < 2 }) || runs["upgrade"] < 75 {
			t.Errorf("the seeds from %d on have %v", first, runs)
		}
	}
}

func TestANewRareFamilyGetsItsTurn(t *testing.T) {
	f, added := fileWith(t, ""), Family{Name: "added", percent: 25}
	turns := 0
	for seed := range uint64(len(inTurn)) {
		if Of(f, seed, WayOf(f, seed)).hasTurn(added) {
			turns++
		}
	}
	if turns == 0 {
		t.Error("no seed of a whole round has the family")
	}
}
