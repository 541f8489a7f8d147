//go:build linux && amd64

package cluster

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

const (
	manyWrites  = "bulk #1 = at 1s 2000 writes"
	lateRestart = "crash-at n1 #0 = at 4s for 10ms"
	keyRequests = "get = 'GET /${key}'\nput = { request = 'PUT /${key}', body = '${value}' }\ndelete = 'DELETE /${key}'\n"
	logRequests = "read = 'GET /${key}'\nappend = { request = 'POST /${key}', body = '${value}' }\n[workload]\nmodel = 'log'\n"
)

// compactor returns a cluster of testdata/compactor. rest ends its table of clients.
func compactor(t testing.TB, rest string, arguments ...string) *System {
	t.Helper()
	f := mustParse(t, `version = 1
[faults]
timeout = "200ms"
survives = ["kill", "pause", "aimed", "goroutine"]
[[server]]
dir = "testdata/compactor"
package = "."
ready = { port = 8000 }
[[client]]
http = 8000
missing = [404]
`+rest)
	return compiledOnce(t, "compactor", f, arguments...)
}

func TestBulkWritesAreReadBack(t *testing.T) {
	const stale, lost = keyRequests + "[workload]\nreads = 'stale'", "LIN/not-linearizable"
	for name, c := range map[string]struct{ file, arguments, signature, part string }{
		"a correct server":                {file: keyRequests},
		"with old reads":                  {file: stale},
		"with a listing of all keys":      {file: keyRequests + "scan = 'GET /all'"},
		"with logs":                       {file: logRequests},
		"one write at a snapshot":         {keyRequests, "-quirk=forgets-last", lost, "get w"},
		"the same with old reads":         {stale, "-quirk=forgets-last", "DUR/write-lost", "get w"},
		"the same with logs":              {logRequests, "-quirk=forgets-last -bytes=1", lost, "read "},
		"a delete":                        {keyRequests, "-quirk=keeps-deleted -bytes=999999", lost, "delete w"},
		"a key that has only errors":      {keyRequests, "-quirk=unreadable", "LIVE/no-final-reads", "w1004"},
		"a threshold that needs padding":  {keyRequests, "-quirk=forgets-last -bytes=100000", lost, "get w"},
		"reads that outlast the recovery": {keyRequests, "-quirk=slow-reads", lost, "get w1600"},
	} {
		t.Run(name, func(t *testing.T) {
			s := compactor(t, c.file, strings.Fields(c.arguments)...)
			r := playFor(t, s, 5*time.Second, "bulk #0 = at 200ms 60 writes", manyWrites, lateRestart, "key-bulk-bytes = 60")
			r.ends(t, c.signature, c.part)
			if c.arguments == "-quirk=slow-reads" && !r.Exemptions.Has(checker.ExemptLongRecovery) {
				t.Error("the report does not name the longer wait")
			}
			if r.Evidence.Snapshots.BulkRead < bulk.Clients/2 && c.signature == "" || len(r.record.Events) > 10_000 {
				t.Errorf("%v in %d events", r.Evidence.Snapshots, len(r.record.Events))
			}
		})
	}
}

func TestARefusedBulkWriteMustHaveNoEffect(t *testing.T) {
	s := compactor(t, keyRequests+"no_effect = [409]", "-quirk=stores-refused")
	playFor(t, s, 5*time.Second, "bulk #0 = at 200ms 4000 writes").ends(t, "LIN/dropped-took-effect", "put w12")
}

func TestEachBulkClientCanBeAProcess(t *testing.T) {
	s := compactor(t, keyRequests, "-quirk=forgets-last")
	withoutBulk := systemFor(s.File, s.ServerArgs...)
	withoutBulk.Adopt(binariesOf(s), nil)
	playFor(t, withoutBulk, 5*time.Second, manyWrites, lateRestart).ends(t, "LIN/not-linearizable", "get w")
}

func TestAServerWithFewKeysGetsNoBulkWrites(t *testing.T) {
	for _, line := range []string{manyWrites, "bulk #0 = at 0s 50 writes"} {
		r := playFor(t, compactor(t, keyRequests, "-quirk=few-keys"), 2*time.Second, line)
		r.ends(t, "", "")
		r.first(t, "", kind.Told, "make no bulk writes")
	}
}

func TestIdleBulkClientsLeaveTheConnectionsToOthers(t *testing.T) {
	playFor(t, compactor(t, keyRequests, "-quirk=few-connections"), 5*time.Second, manyWrites).ends(t, "", "")
}

func TestRecoveryWaitsForTheCompactionOfABurst(t *testing.T) {
	for quirk, signature := range map[string]string{"": "", "long-compaction": "", "stuck-compaction": "LIVE/no-progress"} {
		r := playFor(t, compactor(t, keyRequests, "-quirk="+quirk), 4*time.Second, manyWrites, "time-jump #0 = at 3.9s by 5m")
		r.ends(t, signature, "")
		if isExempt := r.Exemptions.Has(checker.ExemptLongRecovery); isExempt != (quirk == "long-compaction") {
			t.Errorf("%q: the report names a longer wait: %v", quirk, isExempt)
		}
	}
}

func TestALostProbeIsAViolation(t *testing.T) {
	r := playFor(t, compactor(t, keyRequests, "-quirk=drops-first"), 3*time.Second, "bulk #0 = at 100ms 50 writes", "pause n1 #0 = at 300ms for 10ms")
	r.ends(t, "LIN/not-linearizable", "get w1000")
}

func TestALineThatFallsShortIsNamed(t *testing.T) {
	for _, c := range []struct {
		quirk string
		lines []string
		want  string
	}{
		{"", []string{"bulk #0 = at 100ms 50 writes", "time-jump #0 = at 100ms by 1m", "bulk #1 = at 1s 20 writes over 500ms"}, "[]"},
		{"", []string{"bulk #0 = at 100ms 9000 writes", "bulk #1 = at 150ms 20 writes over 500ms"}, "of 9000 writes"},
		{"few-keys", []string{"bulk #0 = at 100ms 20 writes over 500ms"}, "0 of 20 writes"},
		{"", []string{"bulk #0 = at 1.9s 9000 writes", "time-jump #0 = at 1.95s by 7m"}, "time-jump"},
	} {
		r := playFor(t, compactor(t, keyRequests, "-quirk="+c.quirk), 2*time.Second, c.lines...)
		if got := fmt.Sprint(r.Evidence.Unfelt); !strings.Contains(got, c.want) || c.want == "time-jump" && r.Evidence.Snapshots.TimeJumps > 0 {
			t.Errorf("%v: got %s, and %+v", c.lines, got, r.Evidence.Snapshots)
		}
	}
}

func TestRefusedBulkWritesAreNoFix(t *testing.T) {
	const keys = keyRequests + "[snapshots]\nbulk_writes = 100\nbulk_bytes = 2000\ntime_jump = '0s'"
	s := compactor(t, keys, "-quirk=forgets-last", "-bytes=100000")
	c, res := recordedRun(t, s, nemesis.FirstLongHistory(s.File))
	if len(res.Violations) == 0 || len(res.Violations[0].Detail) > 1000 {
		t.Fatalf("want a violation with a short text, got %v", res.Violations)
	}
	config := shrink.Config{Catalogue: catalogueOf(t, s), Case: c, Signature: res.Signature, Workers: 1, Runs: 2}
	before, err := shrink.CountSimilar(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	for quirk, want := range map[string]int{"small-values": 0, "": 2} {
		config.Catalogue = catalogueOf(t, compactor(t, keys, "-quirk="+quirk, "-bytes=100000"))
		if now, err := shrink.Recheck(t.Context(), config, before); err != nil || now.Now.Runs != want {
			t.Errorf("with %q, %d runs must count: %+v, %v", quirk, want, now, err)
		}
	}
}

func TestASlowServerGetsFewerBulkWrites(t *testing.T) {
	r := playLimited(t, compactor(t, keyRequests, "-quirk=slow"), "bulk #0 = at 100ms 12000 writes")
	r.ends(t, "", "")
	if made := r.first(t, "", kind.Told, "have acknowledged").Int("writes"); made > 1000 || !strings.Contains(fmt.Sprint(r.Evidence.Needs), "too much work") {
		t.Errorf("%d writes, with the needs %v", made, r.Evidence.Needs)
	}
}

func TestARefusedBurstIsAGap(t *testing.T) {
	r := playFor(t, compactor(t, keyRequests, "-quirk=small-values"), 7*time.Second, manyWrites, "key-bulk-bytes = 500")
	r.first(t, "", kind.Told, "the last error was")
	if !strings.Contains(fmt.Sprint(r.Evidence.Needs), "did not take them") {
		t.Error(r.Evidence.Needs)
	}
}

func TestATimeJumpFiresSlowTimers(t *testing.T) {
	r := playFor(t, compactor(t, keyRequests), time.Second, "time-jump #0 = at 300ms by 3m", "time-jump #1 = at 600ms by 3m")
	r.ends(t, "", "")
	if at := r.wrote(t, "n1", "compacted"); at.Round(10*ms) != 600*ms {
		t.Errorf("the timer fires at %v", at)
	}
}

// recordedRun makes the run of a seed, and demands the same run of its explicit case.
func recordedRun(t *testing.T, s *System, seed uint64) (*scenarios.Case, *scenarios.Result) {
	t.Helper()
	cat := catalogueOf(t, s)
	c, err := cat.Case("mixed", seed)
	if err != nil {
		t.Fatal(err)
	}
	res := mustRun(t, scenarios.NewRunner(cat), c, scenarios.RunOptions{Record: true})
	if again := mustRun(t, scenarios.NewRunner(cat), c.Explicit(res.Recorded), scenarios.RunOptions{}); again.Digest != res.Digest {
		t.Errorf("seed %d: the explicit case has another run", seed)
	}
	return c, res
}

func TestSeedsCrashAtTheWriteOfASlowTimer(t *testing.T) {
	s := compactor(t, keyRequests+"[snapshots]\nbulk_writes = 100", "-quirk=in-place")
	ways := map[bool]bool{} // by whether a goroutine was paused at the write
	for seed := uint64(1); seed <= 150 && len(ways) < 2; seed++ {
		if _, res := recordedRun(t, s, seed); res.Signature != "" {
			ways[res.Evidence.DiskCalls.Sum() > 0] = true
		}
	}
	if len(ways) < 2 {
		t.Errorf("only these ways find the loss: %v", ways)
	}
}

func TestALongHistoryIsFoundAndShrunk(t *testing.T) {
	s := compactor(t, keyRequests+"[snapshots]\nbulk_writes = 1500\ntime_jump = '0s'", "-quirk=forgets-last")
	c, res := recordedRun(t, s, nemesis.FirstLongHistory(s.File))
	small, err := shrink.Do(t.Context(), shrink.Config{Catalogue: catalogueOf(t, s), Case: c, Signature: res.Signature, Workers: 1, Runs: 15})
	if err != nil || !small.After.Readable() {
		t.Errorf("shrink leaves %+v; error: %v", small, err)
	}
}

func TestTheFaultsOutlastASlowSnapshot(t *testing.T) {
	s := compactor(t, keyRequests+"[snapshots]\nbulk_writes = 2500\ntime_jump = '0s'", "-quirk=blocks-and-forgets")
	if _, res := recordedRun(t, s, nemesis.FirstLongHistory(s.File)); res.Signature != "LIN/not-linearizable" {
		t.Errorf("no restart shows the loss: %v", res.Violations)
	}
}

func TestCrashesMeetTheSnapshotsOfOneServer(t *testing.T) {
	hasGap := func(res *scenarios.Result) bool {
		return slices.ContainsFunc(evidence.Judge(&res.Evidence).Thin, func(g evidence.Gap) bool { return g.Name == "no-crash-in-snapshot" })
	}
	s := compactor(t, keyRequests+"[snapshots]\nbulk_writes = 2500")
	if _, res := recordedRun(t, s, nemesis.FirstLongHistory(s.File)); res.Signature != "" || res.Evidence.Snapshots.Crashes.Of("kill") == 0 || hasGap(res) {
		t.Errorf("got %v, and %+v", res.Violations, res.Evidence.Snapshots)
	}
	s.File.Survives = []string{"kill", "pause"}
	if _, res := recordedRun(t, s, nemesis.FirstLongHistory(s.File)); !hasGap(res) {
		t.Errorf("without the fault aimed: %+v", res.Evidence.Snapshots)
	}
}

func TestANewLogFileIsNoSnapshot(t *testing.T) {
	s := compactor(t, keyRequests+"[snapshots]\nbulk_writes = 1000\ntime_jump = '0s'", "-quirk=only-rotates")
	if _, res := recordedRun(t, s, nemesis.FirstLongHistory(s.File)); res.Evidence.Snapshots.Crashes.Sum() > 0 {
		t.Errorf("got %+v", res.Evidence.Snapshots)
	}
}

func TestASnapshotAtSIGTERMOwesACrash(t *testing.T) {
	s := compactor(t, keyRequests+"[snapshots]\nbulk_writes = 0\ntime_jump = '0s'", "-quirk=snapshot-at-sigterm")
	s.File.Survives = []string{"kill", "sigterm"}
	var all evidence.Counts
	for seed := range uint64(4) {
		_, res := recordedRun(t, s, seed)
		all.Add(&res.Evidence)
	}
	if len(all.Snapshots.Crashes) == 0 {
		t.Errorf("the evidence knows of no snapshot: %v, %+v", all.Faults, all.Snapshots)
	}
}

func TestAFindingNamesTheAdditionThatItNeeds(t *testing.T) {
	const bulk, jump, lost = "bulk #0 = at 1s 200 writes", "time-jump #0 = at 1.9s by 5m", "LIN/not-linearizable"
	for quirk, want := range map[string]string{"keeps-ten": " (this case does not break this rule without its bulk writes)", "expires": " (this case does not break this rule without its time jumps, which add up to 5m0s)"} {
		r := playFor(t, compactor(t, keyRequests, "-quirk="+quirk), 2*time.Second, bulk, jump)
		r.ends(t, lost, "")
		if got := r.Violations[0].Parts.OnCase; got != want {
			t.Errorf("%s: got %q", quirk, got)
		}
	}
}

func TestAPassNamesTheCallsThatGoCodeWasRefused(t *testing.T) {
	for quirk, want := range map[string]string{"": "[]", "tries-xattr": "[{setxattr 1} {socket (family 10, protocol 0) 1} {splice 1}]"} {
		r := playFor(t, compactor(t, keyRequests, "-quirk="+quirk), time.Second)
		r.ends(t, "", "")
		isNamed := strings.Contains(fmt.Sprint(evidence.Judge(&r.Evidence).Off), "refused system calls: setxattr")
		if got := fmt.Sprint(r.Evidence.Refused); got != want || isNamed != (quirk != "") {
			t.Errorf("%q: got %s", quirk, got)
		}
	}
}

func TestKeysTurnBulkWritesAndTimeJumpsOff(t *testing.T) {
	s := compactor(t, keyRequests+"[snapshots]\nbulk_writes = 0\ntime_jump = '0s'")
	for seed := range uint64(9) {
		_, res := recordedRun(t, s, seed)
		for _, d := range res.Recorded {
			if p := d.Key.Purpose(); p == nemesis.PurposeBulk || p == nemesis.PurposeTimeJump {
				t.Errorf("seed %d has %v", seed, d)
			}
		}
	}
	usual := compactor(t, keyRequests)
	stored, res := recordedRun(t, usual, 3)
	if mustRun(t, scenarios.NewRunner(catalogueOf(t, s)), stored, scenarios.RunOptions{}).Digest != res.Digest {
		t.Error("the keys have changed the run of a stored case")
	}
	if !testsLess(s, usual) {
		t.Error("a store does not see that these runs test less")
	}
}

// renewals implements sim.RenewedStopper.
type renewals int

func (*renewals) Stopped() bool { return false }
func (r *renewals) Renew()      { *r++ }

func TestOnlyBulkWritesRenewTheLimitOfRealTime(t *testing.T) {
	s := compactor(t, keyRequests)
	for _, line := range []string{"", "bulk #0 = at 100ms 50 writes"} {
		file, err := catalogueOf(t, s).ParseSeedFile("test.seed", []byte(seedFile(s, time.Second, line)))
		if err != nil {
			t.Fatal(err)
		}
		var count renewals
		mustRun(t, scenarios.NewRunner(catalogueOf(t, s)), file.Case, scenarios.RunOptions{Stop: &count})
		if (count > 0) != (line != "") {
			t.Errorf("%d renewals with %q", count, line)
		}
	}
}

func TestSeedsResetAForwardedWrite(t *testing.T) {
	s := compiledFrom(t, "../../dev/knownbugs/testdata/hkv")
	s.ServerArgs = []string{"-bug=retry"}
	for seed := uint64(1); seed <= 300; seed++ {
		if !strings.HasPrefix(s.Profile(seed), "forwards") {
			continue
		}
		if _, res := recordedRun(t, s, seed); res.Signature == "LIN/not-linearizable" {
			return
		}
	}
	t.Error("no seed finds the repeated write")
}

// BenchmarkBulkWrites also reports the memory that the simulator holds at the end of a run, with the disk of the server.
func BenchmarkBulkWrites(b *testing.B) {
	for _, writes := range []int{12_000, 120_000} {
		b.Run(fmt.Sprint(writes), func(b *testing.B) {
			s := compactor(b, fmt.Sprint(keyRequests, "[snapshots]\nbulk_writes = ", writes), "-bytes=150000")
			cat, _ := scenarios.NewCatalogue(s.Scenarios()...)
			c, _ := cat.Case("mixed", nemesis.FirstLongHistory(s.File))
			runner := scenarios.NewRunner(cat)
			for b.Loop() {
				if res, err := runner.Run(c, scenarios.RunOptions{}); err != nil || res.Verdict != scenarios.Pass {
					b.Fatal(res, err)
				}
			}
			var memory runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&memory)
			b.ReportMetric(float64(memory.HeapAlloc), "heap-bytes")
			runtime.KeepAlive(runner)
		})
	}
}
