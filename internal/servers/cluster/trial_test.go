//go:build linux && amd64

package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/advice"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// testFile is the cluster of most tests. Clients ask only n1.
const testFile = `version = 1
snapshots = { bulk_writes = 300, time_jump = "10s" } # these servers have no threshold to reach
[[server]]
dir = "testdata/program"
package = "."
count = 2
ready = { port = 7000 }
upgrade = { tags = ["second"] }
#server
[[client]]
dir = "testdata/program"
package = "."
args = ["client"]
count = 2
[settings]
size = { min = 1, max = 9 }
[workload]
model = "kv"
operations = { get = 1, put = 1 }
keys = 2
timeout = "500ms"
[faults]
timeout = "200ms"
recovery = "3s"
#faults
`

// compiled has the two builds of the test program.
var compiled = sync.OnceValues(func() ([]*native.Binary, error) {
	f, err := clusterfile.Parse(clusterfile.FileName, []byte(testFile), programs.Faults())
	if err != nil {
		return nil, err
	}
	s := systemFor(f)
	err = s.Compile(context.Background())
	return s.Of(f.Servers[0]), err
})

// systemOf returns testFile with some texts replaced. Its servers make these mistakes.
func systemOf(t *testing.T, mistakes string, replace ...string) *System {
	t.Helper()
	testlevel.Costly(t, "builds programs")
	binaries, err := compiled()
	if err != nil {
		t.Fatal(err)
	}
	f := mustParse(t, strings.NewReplacer(replace...).Replace(testFile))
	s, byRole := systemFor(f, strings.Fields(mistakes)...), map[*clusterfile.Role][]*native.Binary{}
	for _, r := range f.Roles {
		byRole[r] = binaries
	}
	s.Adopt(byRole, nil)
	return s
}

// seedFile returns the text of a calm case with these disturbances.
func seedFile(s *System, window time.Duration, lines ...string) string {
	return fmt.Sprintf(`-- case.toml --
version = 1
scenario = "mixed"
seed = 1
base = "calm"
[cluster]
nodes = %d
[workload]
application = "native"
clients = 1
keys = 2
pause = "40ms"
attempt_timeout = "500ms"
operation_timeout = "500ms"
[run]
runtime = 2
window = "%v"
liveness_timeouts = 3
-- overrides --
%s
`, len(s.File.Servers), window, strings.Join(lines, "\n"))
}

// trial is a run with its record.
type trial struct {
	*scenarios.Result
	record *record.Record
}

func tryRun(t *testing.T, s *System, lines ...string) (trial, error) {
	t.Helper()
	cat := catalogueOf(t, s)
	file, err := cat.ParseSeedFile("test.seed", []byte(seedFile(s, 1500*time.Millisecond, lines...)))
	if err != nil {
		t.Fatal(err)
	}
	rec, res, err := scenarios.NewRunner(cat).Record(file.Case, nil, nil)
	return trial{res, rec}, err
}

func play(t *testing.T, s *System, lines ...string) trial {
	t.Helper()
	r, err := tryRun(t, s, lines...)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// events returns the events of a process with a kind, whose text has a part.
func (r trial) events(proc, kind, part string) []record.Event {
	return slices.DeleteFunc(slices.Clone(r.record.Events), func(e record.Event) bool {
		return e.Proc != proc || e.Kind != kind || !strings.Contains(e.Text, part)
	})
}

// first returns the first of those events.
func (r trial) first(t *testing.T, proc, kind, part string) *record.Event {
	t.Helper()
	all := r.events(proc, kind, part)
	if len(all) == 0 {
		t.Fatalf("%s has no event %s with %q; violations: %v", proc, kind, part, r.Violations)
	}
	return &all[0]
}

// wrote returns when a process has first written a line with a part.
func (r trial) wrote(t *testing.T, proc, part string) time.Duration {
	t.Helper()
	return time.Duration(r.first(t, proc, kind.Log, part).At)
}

// ends checks the signature of the run, and that its text has a part.
func (r trial) ends(t *testing.T, signature, part string) {
	t.Helper()
	v, _ := r.Primary()
	if r.Signature != signature || !strings.Contains(v.Detail, part) || signature == "" && r.Undecided != "" {
		t.Errorf("violations %v, undecided %q; want %q with %q", r.Violations, r.Undecided, signature, part)
	}
}

func (r trial) exemptions() (names []string) {
	for e := range r.Exemptions.All() {
		names = append(names, e.String())
	}
	return names
}

// adviceOn returns the advice on a run without faults.
func adviceOn(t *testing.T, s *System) []string { return advice.On(play(t, s).record, s.Set) }
