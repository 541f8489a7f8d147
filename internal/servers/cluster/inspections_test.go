//go:build linux && amd64

package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
)

const (
	goInspection      = `inspect = "state"`
	requestInspection = `inspect = { request = "GET /state", position = "Position", digest = "Digest" }`
	inspected         = "inspections = yes"
)

// replicaFile has a round of inspections about every 500 ms.
const replicaFile = `version = 1
[[server]]
dir = "testdata/replica"
package = "."
count = 3
ready = { port = 8000 }
[[client]]
dir = "testdata/replica"
package = "."
args = ["-client"]
inspect = "state"
[[client]]
name = "plain"
http = 8000
touch = "GET /touch"
#plain
[workload]
model = "own"
operations = { touch = 1 }
[faults]
timeout = "500ms"
recovery = "3s"
`

func replicas(t *testing.T, arguments string, replace ...string) *System {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	s := systemFor(mustParse(t, strings.NewReplacer(replace...).Replace(replicaFile)), strings.Fields(arguments)...)
	if err := s.Compile(context.Background()); err != nil {
		t.Fatal(err)
	}
	return s
}

// An inspection moves the run, which a new kind of log line must not do.
func TestRareLineAsksForNoInspection(t *testing.T) {
	s := replicas(t, "-odd=n2 -mistake=line")
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, 1500*time.Millisecond, inspected)))
	if err != nil {
		t.Fatal(err)
	}
	var r trial
	if r.record, r.Result, err = scenarios.NewRunner(cat).Record(file.Case, nil, nil); err != nil {
		t.Fatal(err)
	}
	if seen := time.Duration(r.first(t, "n2", kind.Differed, `had "right"`).Int("seen")); seen < 850*time.Millisecond {
		t.Errorf("the damage at 730ms shows at %v", seen)
	}
}

func TestInspectionNamesTheOddServer(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		arguments, fault, odd, mark string
		replace                     []string
		damaged, seenBy             time.Duration
		tie                         bool
	}{
		"the first that is asked": {arguments: "-odd=n1 -mistake=silent", odd: "n1", mark: "without a restart", damaged: 730 * ms, seenBy: 1400 * ms},
		"at a restart": {
			arguments: "-odd=n3 -mistake=restart", fault: "crash-at n3 #0 = at 700ms for 30ms", odd: "n3", mark: "after a restart", damaged: 700 * ms, seenBy: 850 * ms,
		},
		"with requests": {
			arguments: "-odd=n2 -mistake=silent", replace: []string{goInspection, "", "#plain", requestInspection}, odd: "n2", mark: "without a restart", damaged: 730 * ms, seenBy: 1400 * ms,
		},
		"a tie": {
			arguments: "-odd=n2 -mistake=silent", replace: []string{"count = 3", "count = 2"}, odd: "n2", mark: "without a restart", damaged: 730 * ms, seenBy: 1400 * ms, tie: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := play(t, replicas(t, c.arguments, c.replace...), inspected, c.fault)
			r.ends(t, "SMS/replicas-differ", c.odd+` has "wrong" at position `)
			e, v := r.first(t, c.odd, kind.Differed, `had "right"`), r.Violations[0]
			since, seen := time.Duration(e.Int("since")), time.Duration(e.Int("seen"))
			if since < 400*ms || since > c.damaged || seen < c.damaged || seen > c.seenBy || !strings.Contains(v.Detail, "on its highest common position at "+since.Round(ms).String()) {
				t.Errorf("agreed at %v, differed at %v: %s", since, seen, v.Detail)
			}
			if len(r.Violations) != 1 || v.Mark != c.mark || (e.Int("odd") == 0) != c.tie || strings.Contains(v.Detail, "No majority") != c.tie {
				t.Errorf("%+v: %+v", e, r.Violations)
			}
			if !slices.Contains(r.record.Findings[0].Contradicts, e.Number) {
				t.Errorf("the finding does not lead to its event: %+v", r.record.Findings[0])
			}
		})
	}
}

// The wrong answer comes before the inspection, but after the server last agreed.
func TestWrongStateLeadsWrongAnswers(t *testing.T) {
	r := play(t, replicas(t, "-odd=n1 -mistake=silent", `["-client"]`, `["-client", "-mistake=silent"]`), inspected)
	if got := identities(r.Result); !slices.Equal(got, []string{"SMS/replicas-differ: without a restart", "LIN/own-judge: right-answer"}) {
		t.Error(got)
	}
}

func TestInspectionsLeaveTheRestAlone(t *testing.T) {
	s := replicas(t, "")
	with, without := play(t, s, inspected), play(t, s)
	with.ends(t, "", "")
	with.first(t, "n3", kind.Inspected, `"right"`)
	a, b := with.events("c1", kind.Invoked, ""), without.events("c1", kind.Invoked, "")
	inWindow := len(b) / 2 // the final reads wait for the replicas
	if with.Counts.Operations != without.Counts.Operations || a[inWindow].At != b[inWindow].At {
		t.Errorf("operations: %+v with inspections, and %+v without", with.Counts.Operations, without.Counts.Operations)
	}
	if !slices.Contains(without.exemptions(), "no-inspections") || slices.Contains(with.exemptions(), "no-inspections") {
		t.Errorf("exemptions: %v with inspections, and %v without", with.exemptions(), without.exemptions())
	}
	if before := play(t, replicas(t, "", goInspection, "")); before.Digest != without.Digest {
		t.Error("the key changes the run of a case without the line")
	}
}

// A seed has the line, and its recorded case repeats its run.
func TestSeedsHaveInspections(t *testing.T) {
	cat := catalogueOf(t, replicas(t, "-odd=n1 -mistake=silent"))
	c, err := cat.Case("mixed", 3)
	if err != nil {
		t.Fatal(err)
	}
	first, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{Record: true, RecordCalm: true, CheckOnce: true})
	if err != nil || first.Signature != "SMS/replicas-differ" {
		t.Fatal(first.Violations, err)
	}
	text, err := cat.FormatSeedFile(&scenarios.SeedFile{Case: cat.ExplicitOperations(c, first.Recorded)})
	if err != nil {
		t.Fatal(err)
	}
	file, err := cat.ParseSeedFile("test.seed", text)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := scenarios.NewRunner(cat).Run(file.Case, scenarios.RunOptions{}); err != nil || again.Digest != first.Digest {
		t.Error("the recorded case has another run", err)
	}
}

func TestWrongInspections(t *testing.T) {
	for operation, says := range map[string]string{"nope": "has no function for the operation nope", "number": "needs a simclient.State"} {
		if _, err := tryRun(t, replicas(t, "", `"state"`, `"`+operation+`"`), inspected); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v", operation, err)
		}
	}
	r := play(t, replicas(t, "", goInspection, "", "#plain", strings.Replace(requestInspection, `"Position"`, `"index"`, 1)), inspected)
	r.first(t, "n1", kind.Inspected, "needs a number in index")
	if !slices.Contains(r.exemptions(), "only-errors") {
		t.Error("the report does not say that nothing was compared:", r.exemptions())
	}
}

func TestWrongOperationsInASeedFile(t *testing.T) {
	s := replicas(t, "")
	for line, says := range map[string]string{
		"op c31 t0 = touch k0 at n1 after 1s":                "c31 only inspects the servers",
		"op c1 t0 = touch k0 at n1 after 1s with 7 only a=2": "without their values",
	} {
		_, err := catalogueOf(t, s).ParseSeedFile("test.seed", []byte(seedFile(s, time.Second, inspected, line)))
		if wrong, ok := errors.AsType[*scenarios.FileError](err); !ok || wrong.Line == 0 || !strings.Contains(wrong.Problem, says) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestMistakesInTheKeyInspect(t *testing.T) {
	for _, c := range []struct {
		first, second, says string
		line                int
	}{
		{first: "inspect = true", says: "must name an operation", line: 11},
		{second: `inspect = "GET /state"`, says: "two fields of its response", line: 16},
		{second: `inspect = { request = "/state", position = "a", digest = "b" }`, says: "a method and a path", line: 16},
		{first: goInspection, second: requestInspection, says: "keep it in only one", line: 16},
	} {
		_, err := clusterfile.Parse(clusterfile.FileName, []byte(strings.NewReplacer(goInspection, c.first, "#plain", c.second).Replace(replicaFile)), programs.Faults())
		if wrong, ok := errors.AsType[*scenarios.FileError](err); !ok || wrong.Line != c.line || !strings.Contains(wrong.Problem, c.says) {
			t.Errorf("%+v: %v", c, err)
		}
	}
	// An operation could always have that name.
	if f := mustParse(t, strings.NewReplacer(goInspection, "", "touch =", "inspect =").Replace(replicaFile)); f.Inspector() != nil {
		t.Error("the operation counts as the key")
	}
}
