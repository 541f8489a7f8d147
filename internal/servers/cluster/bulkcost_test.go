//go:build linux && amd64

package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/nemesis"
	"raftsim/scenarios"
)

// playLimited is playFor with today's behaviour, whose runs have the limits.
func playLimited(t *testing.T, s *System, lines ...string) trial {
	t.Helper()
	text := strings.Replace(seedFile(s, 4*time.Second, lines...), "runtime = 2", fmt.Sprint("behaviour = ", seedflags.NewestBehaviour), 1)
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	rec, res, err := scenarios.NewRunner(cat).Record(file.Case, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return trial{res, rec}
}

func TestAllBurstsOfARunShareOneLimit(t *testing.T) {
	s := compactor(t, keyRequests, "-quirk=slow")
	const first = "bulk #0 = at 100ms 12000 writes"
	one := playLimited(t, s, first).Evidence.Snapshots.BulkWrites
	three := playLimited(t, s, first, "bulk #1 = at 1s 12000 writes", "bulk #2 = at 2s 12000 writes")
	three.ends(t, "", "")
	if made := three.Evidence.Snapshots.BulkWrites; one == 0 || made > one+one/2 {
		t.Errorf("one burst has %d writes, and three have %d", one, made)
	}
}

func TestASeedOfASlowServerPassesAndNamesItsCut(t *testing.T) {
	s := compactor(t, keyRequests, "-quirk=slow")
	_, res := recordedRun(t, s, nemesis.FirstLongHistory(s.File))
	if gaps := fmt.Sprint(evidence.Judge(&res.Evidence).Off); res.Verdict != scenarios.Pass || !strings.Contains(gaps, "takes too much work") {
		t.Errorf("%v, with the gaps %s", res.Verdict, gaps)
	}
}

func TestCostlyFinalReadsAreASample(t *testing.T) {
	for quirk, signature := range map[string]string{"": "", "loses-new-keys": "LIN/not-linearizable", "refuses-new-keys": "LIVE/no-final-reads"} {
		r := playLimited(t, compactor(t, keyRequests, "-costly-reads", "-quirk="+quirk), manyWrites)
		r.ends(t, signature, "")
		isNamed := strings.Contains(fmt.Sprint(r.Evidence.Needs), "their reads take too much work")
		if read := r.Evidence.Snapshots.BulkRead; !isNamed || len(r.Evidence.Unfelt) == 0 || read > 400 {
			t.Errorf("%q: %d writes were read, with the needs %v", quirk, read, r.Evidence.Needs)
		}
	}
}

func TestEndlessWorkAfterABurstHasNoVerdict(t *testing.T) {
	r := playLimited(t, compactor(t, keyRequests, "-quirk=endless-compaction"), "bulk #0 = at 1s 200 writes", "time-jump #0 = at 3.9s by 5m")
	if r.Verdict != scenarios.Inconclusive || !strings.Contains(r.Undecided, "work too much") {
		t.Errorf("%v: %s %v", r.Verdict, r.Undecided, r.Violations)
	}
}

func TestTheKeyLiftsTheLimits(t *testing.T) {
	const writes = 240 // the limits would allow about 70 writes, and as many reads
	s := compactor(t, keyRequests, "-quirk=slow", "-costly-reads")
	for _, line := range []string{fmt.Sprint("key-bulk-writes = ", writes), "unlimited-bulk = yes"} {
		r := playLimited(t, s, fmt.Sprintf("bulk #0 = at 100ms %d writes", writes), line)
		r.ends(t, "", "")
		if got := r.Evidence.Snapshots; got.BulkWrites < writes || got.BulkRead < writes/2 || len(r.Evidence.Unfelt) > 0 {
			t.Errorf("%s: got %+v, and %v", line, got, r.Evidence.Unfelt)
		}
	}
}
