package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/report/bugreport"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/servers/clusterfile"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// exported writes many folders of the run of plain, and checks that the run stays the same. It returns a reader of their files.
func exported(t *testing.T, s *System, plain trial, moments ...machinecopy.Moment) func(name string) string {
	t.Helper()
	cat, dir := catalogueOf(t, s), t.TempDir()
	file, err := cat.ParseSeedFile("test.seed", []byte(plain.record.Case))
	if err != nil {
		t.Fatal(err)
	}
	for at := sim.Time(0); at < plain.record.End; at = at.Add(50 * ms) {
		moments = append(moments, machinecopy.Moment{At: at}, machinecopy.Moment{At: at, Before: true})
	}
	c := machinecopy.NewCollector(append(moments, machinecopy.Moment{At: sim.Never})...)
	c.Report = func(r *record.Record, at machinecopy.Moment) map[string][]byte {
		if at.At != sim.Never {
			return nil
		}
		return bugreport.Files(r, at)
	}
	rec, _, err := scenarios.NewRunner(cat).Record(file.Case, c.Events, nil)
	if err != nil || rec.Digest != plain.Digest {
		t.Fatalf("the snapshots change the run: %v", err)
	}
	if _, err := c.Write(dir, rec); err != nil {
		t.Fatal(err)
	}
	return func(name string) string {
		text, _ := os.ReadFile(filepath.Join(dir, name))
		return string(text)
	}
}

func TestSnapshotsAroundACrashPoint(t *testing.T) {
	s := systemOf(t, "locks")
	s.File.Servers[0].Env = []clusterfile.Pair{{Key: "ZONE", Value: "of ${name}"}}
	plain := play(t, s, "power n1 sync t1 #4 = for 100ms", "pause n2 #0 = at 300ms for 300ms")
	loss := plain.first(t, "n1", kind.DiskLoss, "/data/log")
	before, _ := machinecopy.ParseMoment("before:" + loss.At.String())
	after, _ := machinecopy.ParseMoment(loss.At.String())
	read := exported(t, s, plain, before, after)
	for m, want := range map[machinecopy.Moment]int64{before: loss.Int("had"), after: loss.Int("has")} {
		if got := read(m.Folder() + "/n1/files/data/log"); int64(len(got)) != want {
			t.Errorf("%s: the file has %q, want %d bytes", m.Folder(), got, want)
		}
		if strings.Contains(read(m.Folder()+"/events"), "n1 loses power\n") == m.Before {
			t.Errorf("%s is on the wrong side of the fault", m.Folder())
		}
	}
	for _, want := range []string{"Cut the power of n1.", "The `write` to `/data/log` at", "Send SIGSTOP to n2.", "Start n1 again.", "The disks are simulated"} {
		if page := read("end/README.md"); !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
	if command := read("end/n1/command"); command != "env -- 'ZONE=of n1' server locks\n" {
		t.Errorf("the command must have only the variables of the file: %s", command)
	}
	for name, want := range map[string]string{
		before.Folder() + "/n1/goroutines": "main.watchLocks", after.Folder() + "/n1/goroutines": "n1 is down",
		"after-0.400000/n2/goroutines": "main.watchLocks", "end/n2/log": " n2 serves\n", "end/history": `) from n1: "c1-`,
	} {
		if !strings.Contains(read(name), want) {
			t.Errorf("%s lacks %q:\n%s", name, want, read(name))
		}
	}
}

func TestSnapshotsOfABinary(t *testing.T) {
	s := serverInC(t)
	read := exported(t, s, play(t, s, "power-at n1 #0 = at 700ms for 100ms"))
	if read("end/n1/files/data/k0") == "" || read("end/n1/files/app/bin/server") != "" {
		t.Error("the folder must have the data, and not the image")
	}
	if steps := read("end/steps.md"); !strings.Contains(steps, "`PUT /k0=c1-") {
		t.Errorf("the steps lack a request with its key and value:\n%s", steps)
	}
	if history := read("end/history"); !strings.Contains(history, `c1 receives from n1: 200 c1-`) {
		t.Error(history)
	}
}

func TestRecordHasTheEndOfARepartition(t *testing.T) {
	links := play(t, systemOf(t, ""), "repartition #0 = at 300ms for 100ms side n1").events("n1", kind.Link, "")
	if len(links) == 0 || links[len(links)-1].At != sim.Time(400*ms) {
		t.Errorf("the links change so: %v", links)
	}
}
