//go:build linux && amd64

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/past/oldnames"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

const (
	lossOfPower = "power-at n1 #0 = at 500ms for 10ms"
	failedSync  = "sync-fails n1 #4 = yes" // that of the second write
)

// styled makes a run of testdata/styles. keys are further lines of its table [[server]]. Until the final reads, its client only writes.
func styled(t *testing.T, arguments, keys string, lines ...string) trial {
	t.Helper()
	f := mustParse(t, `version = 1
faults = { timeout = "200ms" }
workload = { positions = "store" }
[[client]]
http = 8000
get = { request = "GET /?k=${key}", json = "Value" }
put = { request = "POST /?k=${key}&v=${value}", position = "Revision" }
[[server]]
dir = "testdata/styles"
package = "."
`+keys)
	s := compiledOnce(t, "styles", f, strings.Fields(arguments)...)
	for i := range 5 {
		lines = append(lines, fmt.Sprintf("op c1 t%d = put k0 at n1 after 200ms", i))
	}
	cat := catalogueOf(t, s)
	text := strings.Replace(seedFile(s, time.Second, lines...), "runtime = 2", "behaviour = 3", 1)
	file, err := cat.ParseSeedFile("test.seed", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return trial{Result: mustRun(t, scenarios.NewRunner(cat), file.Case, scenarios.RunOptions{})}
}

func (r trial) identities() (all []string) {
	for _, v := range r.Violations {
		all = append(all, v.Identity())
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

func TestTheStyleOfALogChangesNoVerdict(t *testing.T) {
	for name, c := range map[string]struct{ quirk, keys, line, signature string }{
		"a correct server":           {line: lossOfPower},
		"an exit after a disk error": {line: failedSync},
		"a permitted exit":           {quirk: "exits", keys: "may_exit = true"},
		"a permitted panic":          {quirk: "panics", keys: "may_exit = ['cannot sync']", line: failedSync},
		"a panic after a disk error": {quirk: "panics", keys: "may_exit = true", line: failedSync, signature: "CRASH/program-ended"},
		"an exit":                    {quirk: "exits", signature: "CRASH/program-ended"},
		"a broken file":              {quirk: "unsynced-header", line: lossOfPower, signature: "CRASH/program-ended"},
		"a loss":                     {quirk: "no-sync", line: lossOfPower, signature: "LIN/not-linearizable"},
	} {
		for _, style := range []string{"plain", "json", "coloured", "silent", "alarming"} {
			r := styled(t, "-style="+style+" -quirk="+c.quirk, c.keys, c.line)
			if r.Signature != c.signature || r.Verdict == scenarios.Inconclusive {
				t.Errorf("%s, %s: %v %q %s", name, style, r.Verdict, r.identities(), r.Undecided)
			}
		}
	}
}

func TestKeysMatchColouredLines(t *testing.T) {
	for keys, signature := range map[string]string{
		`ready = { log = "INFO serves" }`:   "",
		`ready = { log = "INFO\u001b[0m" }`: "",
		`gives_up = ["INFO has stored"]`:    "CRASH/program-ended",
	} {
		styled(t, "-style=coloured", keys).ends(t, signature, "")
	}
	styled(t, "-style=coloured -quirk=exits", `may_exit = ["FATAL the log"]`).ends(t, "", "")
}

func TestOneMissingSyncIsOneFinding(t *testing.T) {
	first := styled(t, "-quirk=unsynced-header", "", lossOfPower).Violations[0]
	for arguments, isSame := range map[string]bool{
		"-quirk=unsynced-header -file=topics.dat":        true,
		"-quirk=unsynced-header -style=json -file=b.dat": true,
		"-quirk=unsynced-header -locks":                  false, // another error after the read of the same file
		"-quirk=unsynced-index":                          false, // another bug, which ends in the same call
	} {
		other := styled(t, arguments, "", lossOfPower).Violations[0]
		if (other.Identity() == first.Identity()) != isSame {
			t.Errorf("%s: %q and %q", arguments, first.Identity(), other.Identity())
		}
		old := campaign.KnownEntry{Rule: first.Signature(), Finding: "CRASH/program-ended: exit code 2: cannot load meta.dat", Exact: true}
		if !old.Matches("mixed", first) || old.Matches("mixed", other) {
			t.Errorf("an older entry must cover %q, and not %q", first.Bare, other.Bare)
		}
	}
}

func TestTheDiskNamesALoss(t *testing.T) {
	const lost, repeated = "LIN/not-linearizable: a write was lost after a ", "LIN/wrong-position: one revision was given twice after a restart"
	const lateKill, latePowerLoss = "crash-at n1 #0 = at 980ms for 10ms", "power-at n1 #0 = at 980ms for 10ms"
	for _, c := range []struct{ quirk, lines, identity, earlier string }{
		{quirk: "no-sync", lines: lossOfPower, identity: lost + "power loss", earlier: repeated},
		{quirk: "no-sync", lines: latePowerLoss, identity: lost + "power loss"},
		{quirk: "forgets-counter", lines: lossOfPower, identity: repeated},
		{quirk: "syncs-late-and-forgets-counter", lines: lossOfPower, identity: repeated},
		{quirk: "ignores-errors", lines: failedSync + "\n" + latePowerLoss, identity: lost + "failed sync and a power loss", earlier: lost + "power loss"},
		{quirk: "ignores-log", lines: latePowerLoss, identity: lost + "power loss, in spite of a sync", earlier: lost + "power loss"},
		{quirk: "replay-at-write", lines: latePowerLoss, identity: "LIN/not-linearizable: get saw an old value"},
		{quirk: "late-replay", lines: lateKill, identity: "LIN/not-linearizable: get saw an old value"},
	} {
		r := styled(t, "-quirk="+c.quirk, "", c.lines)
		if !slices.Equal(r.identities(), []string{c.identity}) || c.earlier != "" && !oldnames.MayBe(c.earlier, r.Violations[0]) {
			t.Errorf("%+v: got %+v", c, r.Violations)
		}
	}
}

// A small case for a crash may have no acknowledged write. After the fix it must pass, and its fault must count, also if its window is longer than the recovery.
func TestCaseWithoutAWriteHasAVerdict(t *testing.T) {
	s := systemOf(t, "")
	cat := catalogueOf(t, s)
	for _, lines := range []string{"crash-at n1 #0 = at 1s for 100ms", "crash-at n1 #0 = at 1s for 2s\nop c1 t0 = put k0 at n1 from 2s"} {
		file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, 30*time.Second, lines)))
		if err != nil {
			t.Fatal(err)
		}
		file.Case.ListedOperations, file.Case.Options.Run.Behaviour = true, seedflags.NewestBehaviour
		res, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if res.Verdict != scenarios.Pass || res.Evidence.Struck != 1 {
			t.Errorf("%s: %v, with %d runs whose fault counts", lines, res.Verdict, res.Evidence.Struck)
		}
	}
}
