//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

const ms = time.Millisecond

// Each fault reaches the program, and the correct program survives it. A calm run has none of the effects.
func TestFaultsBite(t *testing.T) {
	s := systemOf(t, "")
	calm := play(t, s)
	calm.ends(t, "", "")
	const powerLoss, kill = "power-at n1 #0 = at 500ms for 100ms", "crash-at n1 #0 = at 500ms for 100ms"
	for _, c := range []struct {
		lines            string
		proc, kind, part string // of the effect
		exemption        string
	}{
		{"isolate n1 #0 = at 300ms for 800ms both-clients", "c1", kind.Failed, "timeout", ""},
		{"cut n1>c1 #0 = at 300ms for 800ms one-way", "c1", kind.Failed, "timeout", ""},
		{"blackout #0 = at 500ms for 100ms side n1,n2", "n2", kind.Ended, "loses power", ""},
		{"pause n1 #0 = at 300ms for 300ms", "n1", kind.Log, "overslept", ""},
		{"clock-step n1 #0 = at 350ms by +1s", "n1", kind.Log, "overslept", ""},
		{"wall-step n1 #0 = at 350ms by -1s", "n1", kind.Log, "went back", ""},
		{kill, "n1", kind.Ended, "is killed", ""},
		{powerLoss, "n1", kind.Ended, "loses power", ""},
		{"term-at n1 #0 = at 500ms for 100ms", "n1", kind.Log, "has got SIGTERM", ""},
		{"term n1 sync t1 #4 = for 100ms", "n1", kind.Log, "has got SIGTERM", ""},
		{"crash n1 rename t1 #0 = for 100ms", "n1", kind.Started, "again", ""},
		{"power n1 sync t1 #4 = for 100ms", "n1", kind.DiskLoss, "/data/log", ""},
		{"power n1 sync t1 #4 = for 100ms\ntorn n1 t1 #0 = bytes 500", "n1", kind.DiskLoss, "/data/log", ""},
		{"slow-sync n1 #4 = 300ms", "n1", kind.Log, "answered slowly", ""},
		{"stall n1 #0 = at 300ms for 400ms", "n1", kind.Log, "answered slowly", ""},
		{"no-space n1 #4 = after 0 for 300ms", "n1", kind.Log, "no space left on device", "exit-on-full-disk"},
		{"sync-fails n1 #4 = yes", "n1", kind.Log, "input/output error", "exit-on-disk-error"},
		{kill + "\nread-errors n1 #0 = at 400ms for 300ms running", "n1", kind.Log, "input/output error", "exit-on-disk-error"},
	} {
		t.Run(c.lines, func(t *testing.T) {
			r := play(t, s, c.lines)
			r.ends(t, "", "")
			r.first(t, c.proc, c.kind, c.part)
			if len(calm.events(c.proc, c.kind, c.part)) > 0 {
				t.Error("a calm run has the effect, too")
			}
			if got := slices.DeleteFunc(r.exemptions(), func(name string) bool { return name == "only-after-faults" }); strings.Join(got, ",") != c.exemption {
				t.Errorf("exemptions %v, want %q", got, c.exemption)
			}
		})
	}
}

func TestScheduleDrawsTheClock(t *testing.T) {
	s := systemOf(t, "tells-time")
	timeWith := func(lines ...string) string { return play(t, s, lines...).first(t, "n2", kind.Log, "the time is").Text }
	const drawn, one, other = "drawn-clock = yes", "schedule n1 t1 = 1", "schedule n1 t1 = 2"
	if a, b := timeWith(drawn, one), timeWith(drawn, other); a == b {
		t.Errorf("with both schedules, %s", a)
	}
	if a, b := timeWith(one), timeWith(other); a != b {
		t.Errorf("with run.fixed_clock, both schedules must have one clock: %q, and %q", a, b)
	}
}

func TestWallClocksDiffer(t *testing.T) {
	r := play(t, systemOf(t, "tells-time"))
	if a, b := r.first(t, "n1", kind.Log, "the time is").Text, r.first(t, "n2", kind.Log, "the time is").Text; a == b {
		t.Errorf("both servers say %q", a)
	}
}

// The tenth tick of a server is due after one second on its own clock.
func TestClocks(t *testing.T) {
	s := systemOf(t, "")
	for line, want := range map[string]time.Duration{
		"":                                 1000 * ms,
		"wall-step n1 #0 = at 250ms by 1h": 1000 * ms,
		"clock n1 = 250000ppm":             800 * ms,
		"clock-rate n1 #0 = at 100ms for 200ms 2x": 800 * ms,
		"suspend n1 #0 = at 250ms for 300ms":       1300 * ms,
	} {
		r := play(t, s, line)
		if got := r.wrote(t, "n1", "tick 10"); got < want || got > want+20*ms || len(r.events("n1", kind.Log, "overslept")) > 0 {
			t.Errorf("%q: tick 10 at %v, want %v, without a jump", line, got, want)
		}
	}
}

// The kernel of a paused process goes on, and that of a suspended machine does not.
func TestPauseAndSuspend(t *testing.T) {
	for name, answers := range map[string]bool{"pause": true, "suspend": false} {
		sent := play(t, systemOf(t, ""), name+" n1 #0 = at 300ms for 800ms").events("n1", kind.Sent, "")
		during := false
		for _, e := range sent {
			during = during || e.At > sim.Time(300*ms) && e.At < sim.Time(1100*ms)
		}
		if during != answers {
			t.Errorf("%s: the machine sends packets meanwhile: %v", name, during)
		}
	}
}

func TestMaxDownLimitsEachWayToStopAServer(t *testing.T) {
	const first = "crash-at n2 #0 = at 10ms for 5s"
	for _, second := range []string{
		"crash-at n1 #0 = at 400ms for 10ms", "power-at n1 #0 = at 400ms for 10ms", "term-at n1 #0 = at 400ms for 10ms",
		"blackout #0 = at 400ms for 10ms side n1", "crash n1 sync t1 #4 = for 10ms",
	} {
		for limit, want := range map[string]int{"max_down = 1": 0, "max_down = 2": 1} {
			r := play(t, systemOf(t, "", "#faults", limit), first, second)
			isNamed := slices.ContainsFunc(r.Evidence.Needs, func(n evidence.Need) bool { return n.Name == "max-down" })
			if isNamed != (want == 0) {
				t.Errorf("with %s of two servers, the evidence has %v", limit, r.Evidence.Needs)
			}
			if got := len(r.events("n1", kind.Ended, "")); got != want {
				t.Errorf("with %s, %q stops %d servers", limit, second, got)
			}
		}
	}
}

func TestReadErrorsEndWithTheFaults(t *testing.T) {
	s := systemOf(t, "")
	cat := catalogueOf(t, s)
	for down, fails := range map[string]bool{"10ms": true, "1s": false} {
		text := seedFile(s, time.Second, "read-errors n1 #0 = at 400ms for 1h running", "crash-at n1 #0 = at 900ms for "+down)
		file, err := cat.ParseSeedFile("test.seed", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		res := mustRun(t, scenarios.NewRunner(cat), file.Case, scenarios.RunOptions{})
		if (res.Counts.Disk.ReadErrors > 0) != fails {
			t.Errorf("with a start after %s, %d reads fail", down, res.Counts.Disk.ReadErrors)
		}
	}
}

func TestKillAndPowerLossDiffer(t *testing.T) {
	s := systemOf(t, "no-sync")
	play(t, s, "crash-at n1 #0 = at 1.49s for 100ms").ends(t, "", "")
	r := play(t, s, "power-at n1 #0 = at 1.49s for 100ms")
	r.ends(t, "LIN/not-linearizable", "does not need the disk model posix")
}

// On ext4, the sync of a file also makes its name durable.
func TestFindingNamesTheModel(t *testing.T) {
	const loss = "power-at n1 #0 = at 1.49s for 100ms"
	r := play(t, systemOf(t, "no-folder-sync"), loss)
	r.ends(t, "LIN/not-linearizable", needsPOSIX)
	if text := r.explained(t); strings.Count(text, needsPOSIX) != 1 || strings.Contains(text, "§") {
		t.Errorf("explain must name the model once, and no paper: %s", text)
	}
	play(t, systemOf(t, "no-folder-sync", "#faults", "[disk]\nmodel = 'ext4'"), loss).ends(t, "", "")
}

// A server may refuse to start on damaged data. The run then says that it was excused.
func TestRot(t *testing.T) {
	lines := []string{"damage n1 #0 = at 1s for 100ms rot 0 10 01"}
	r := play(t, systemOf(t, ""), lines...)
	r.wrote(t, "n1", "the log is damaged")
	r.first(t, "n1", kindDamaged, "has changed bits in /data/log")
	// Numbers from 128 on go by the bytes of the files. The marker is the first of two, and the smaller one.
	for file, want := range map[string]string{"126": "/data/marker", "128": "/data/marker", "200": "/data/log"} {
		play(t, systemOf(t, "marker"), "damage n1 #0 = at 1s rot "+file+" 10 01").first(t, "n1", kindDamaged, want)
	}
	if !slices.Contains(r.exemptions(), "damaged-server") || len(r.events("n1", kind.Panicked, "")) > 0 {
		t.Errorf("exemptions %v, violations %v", r.exemptions(), r.Violations)
	}
}

// Random faults of packets strike, and TCP hides them from the program.
func TestPacketFaults(t *testing.T) {
	cat := catalogueOf(t, systemOf(t, "", "#faults", "survives = ['messages']"))
	runner := scenarios.NewRunner(cat)
	var lost, doubled, late uint64
	for seed := uint64(1); lost == 0 || doubled == 0 || late == 0; seed++ {
		c, err := cat.Case("mixed", seed)
		if err != nil || seed > 30 {
			t.Fatalf("%d lost, %d doubled and %d late packets: %v", lost, doubled, late, err)
		}
		r, err := runner.Run(c, scenarios.RunOptions{})
		if err != nil || r.Verdict != scenarios.Pass {
			t.Fatalf("seed %d: %v, %+v", seed, err, r)
		}
		n := r.Counts.Network
		lost, doubled, late = lost+n.Lost, doubled+n.Doubled, late+n.Late
	}
}

func TestRollingUpgrade(t *testing.T) {
	r := play(t, systemOf(t, "slow-start"), "upgrade #0 = at 400ms for 10ms forward", "upgrade #1 = at 1.1s for 10ms back")
	r.ends(t, "", "")
	var order []string
	for _, e := range r.record.Events {
		if word, _, _ := strings.Cut(e.Text, " "); e.Kind == kind.Log && (word == "first" || word == "second" || word == "serves") && e.At > sim.Time(400*ms) {
			order = append(order, e.Proc+" "+word)
		}
	}
	if got, want := strings.Join(order, ", "), "n1 second, n1 serves, n2 second, n2 serves, n1 first, n1 serves, n2 first, n2 serves"; got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
}

// Random cases of the correct program pass. They repeat, also from their recorded disturbances. Their faults
// wait for the first answer in most runs, and only the families of the file occur.
func TestMixed(t *testing.T) {
	cat := catalogueOf(t, systemOf(t, "slow-start", "#faults", "except = ['rot', 'suspend']"))
	runner, early := scenarios.NewRunner(cat), 0
	seeds := testlevel.Size(12, 300)
	for seed := range uint64(seeds) {
		c, err := cat.Case("mixed", seed+1)
		if err != nil {
			t.Fatal(err)
		}
		rec, res, err := runner.Record(c, nil, nil)
		if err != nil {
			t.Fatalf("seed %d: %v", seed+1, err)
		}
		r := trial{res, rec}
		r.ends(t, "", "")
		served := false
		for _, e := range rec.Events {
			served = served || e.Kind == kind.Completed
			switch name := e.Str("name"); {
			case e.Kind != kind.Fault, name == "clock", e.Str("class") != "fault":
			case name == "suspend":
				t.Errorf("seed %d has %s", seed+1, e.Str("line"))
			case !served:
				served = true
				early++
			}
		}
		recorded, err := runner.Run(c, scenarios.RunOptions{Record: true})
		if err != nil {
			t.Fatal(err)
		}
		listed := *c
		listed.Base.Noisy, listed.Overrides = false, recorded.Recorded
		again, err := runner.Run(&listed, scenarios.RunOptions{})
		if err != nil || recorded.Digest != res.Digest || again.Digest != res.Digest {
			t.Fatalf("seed %d does not repeat: %v", seed+1, err)
		}
	}
	if early > seeds/4 || early == 0 && testlevel.Long() {
		t.Errorf("%d of %d runs have faults before the first answer", early, seeds)
	}
}

func TestOnlyFaultsWithAnEffectAreEvidence(t *testing.T) {
	for line, struck := range map[string]uint64{"crash-at n1 #0 = at 1s for 100ms": 1, "stall n2 #0 = at 1s for 100ms": 0} {
		if r := play(t, systemOf(t, ""), line); r.Evidence.Struck != struck {
			t.Errorf("%s: %+v", line, r.Evidence)
		}
	}
}

// Without the fixed faults, a server with a few dozen syncs gets a failed one in about one run in a hundred.
func TestSmallServersGetFaultsAtTheirSyncs(t *testing.T) {
	const seeds = 6
	cat := catalogueOf(t, systemOf(t, "", "#faults", "survives = ['power', 'torn', 'failed-sync', 'pause', 'clock']"))
	var all evidence.Counts
	for seed := range uint64(seeds) {
		c, err := cat.Case("mixed", seed+1)
		if err != nil {
			t.Fatal(err)
		}
		_, res, err := campaign.Explicit(cat, c, 0)
		if err != nil {
			t.Fatal(err)
		}
		all.Add(&res.Evidence)
	}
	if all.Faults.Of("torn") < seeds/2 || all.Faults.Of("failed-sync") < seeds/2 {
		t.Errorf("runs by fault: %v", all.Faults)
	}
}

func TestReplaySaysThatTheLeaderIsUnknown(t *testing.T) {
	const why = "a single server or leads = false"
	for _, c := range []struct {
		key, line string
		futile    bool
	}{
		{line: "aim-power #0 = at 500ms for 100ms leader", key: "leads = false", futile: true},
		{line: "at-send #0 = at 500ms for 100ms kill leader after 2ms", key: "leads = false", futile: true},
		{line: "at-send #0 = at 500ms for 100ms kill itself after 2ms", key: "leads = false"},
		{line: "aim-pause #0 = at 500ms for 100ms leader", key: "leads = { log = 'serves' }"},
	} {
		s := systemOf(t, "", "#server", c.key)
		cat := catalogueOf(t, s)
		file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, time.Second, c.line)))
		if err != nil {
			t.Fatal(err)
		}
		r, err := campaign.Replay(cat, file, scenarios.RunOptions{}, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		want := map[bool]campaign.Outcome{false: campaign.PassesNow, true: campaign.Undecided}[c.futile]
		if r.Outcome != want || strings.Contains(r.Summary(), why) != c.futile || strings.Contains(strings.Join(r.Idle, ""), why) != c.futile {
			t.Errorf("%s, %s: %s; without an effect: %q", c.key, c.line, r.Summary(), r.Idle)
		}
	}
}

func TestEvidenceOfFaultsInACalmScenario(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{want: "no run had faults"},
		{line: "crash-at n1 #0 = at 500ms for 100ms", want: "1 kind of faults took effect in the formed cluster in 1 of 1 run"},
	} {
		r := play(t, systemOf(t, ""), c.line, "formed = yes")
		if got := evidence.Judge(&r.Evidence).Sentence; !strings.HasPrefix(got, c.want) {
			t.Errorf("%q: got %q, want %q", c.line, got, c.want)
		}
	}
}
