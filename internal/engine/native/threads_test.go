//go:build linux && amd64

package native

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"raftsim/internal/crash/dump"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/linux"
)

func TestThreadsWithCgo(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	c := openThreads(t, build.Source{Dir: "testdata/threads", Cgo: true})
	c.checkAll()
	c.run("locked", 0).finish(Exit{Code: 3})
	c.expect(c.run("callback", 0).output.String(), `(?s)main\.inGo.*\nC\.run\(.*\nmain\.main`)
}

func TestThreadsOfABinary(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	openThreads(t, compileThreads(t)).checkAll()
	openThreads(t, compileThreads(t, "-static")).checkAll()

	stripped := openThreads(t, compileThreads(t, "-s", "-no-pie"))
	stripped.run("save", 0).finish(Exit{})
	stripped.expect(stripped.places, `^(C\.0x\w+ \(threads:.*\n){3}$`)
}

func compileThreads(t *testing.T, flags ...string) build.Source {
	dir := t.TempDir()
	flags = append(flags, "-O2", "-pthread", "-o", filepath.Join(dir, "threads"), "testdata/threads/threads.c", "-lm")
	if out, err := exec.Command("gcc", flags...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return build.Source{Dir: dir, Binary: "./threads"}
}

// threadsProgram is a build of testdata/threads.
type threadsProgram struct {
	t      *testing.T
	binary *Binary
	places string // of the last run, with one line for each ID
}

func openThreads(t *testing.T, s build.Source) *threadsProgram {
	binary, err := buildAndOpen(t.Context(), s)
	check(t, err)
	return &threadsProgram{t: t, binary: binary}
}

func (c *threadsProgram) checkAll() {
	c.run("add", 0).finish(Exit{Code: 2})
	c.run("add", time.Second).finish(Exit{Code: 1})
	c.run("keep", time.Second).finish(Exit{Code: 1})
	c.run("spin", 0).finish(Exit{Code: 6})
	c.run("alarm", 0).finish(Exit{Code: int(sigAlarm)})
	c.run("handler", 0).finish(Exit{Code: 2})
	c.checkMemory()
	c.checkIdleClient()
	c.run("publish", 0).finish(Exit{})
	c.expect(c.places, `(C\.publish .*\n){8}`)
	c.run("save", 0).finish(Exit{})
	c.expect(c.places, `C\.flush \S+ called by C\.save_vote .*\nC\.flush \S+ called by C\.save_entry `)
	c.expect(c.run("crash", 0).output.String(), `\nC\.crash\(.*\n.*\nC\.run\(`)
	c.expect(fmt.Sprint(c.run("lack", 0).process.Exit().Err), `The call is in C\.lack \S+ called by C\.run `)

	stacks := c.run("deadlock", 0).process.Stacks()
	c.expect(stacks, `C\.forward`)
	all := dump.ReadGoroutines(stacks)
	c.expect(all.Explain(all[0]), `waits for the end of a thread in C\.both .*; `+
		`thread \d+ waits for a lock in C\.forward \S+ and thread \d+ has taken it in C\.backward .* closes the cycle`)
	if !all[0].IsStuck() {
		c.t.Errorf("the main thread is not stuck:\n%s", stacks)
	}
}

func (c *threadsProgram) checkMemory() {
	for name, keptPages := range map[string]int{"msync": 0b0110, "msync and sync": 0b1111} {
		m := c.run(name, 0)
		m.finish(Exit{})
		m.disk.PowerLoss()
		m.start(name).finish(Exit{Code: keptPages})
	}
	c.run("protect and free", 0).finish(Exit{})
	c.expect(fmt.Sprint(c.run("protect", 0).process.Exit().Err), `2048 MiB`)
	m := c.run("claim", 0)
	m.finish(Exit{})
	c.expect(fmt.Sprint(m.process.Refused()), `MAP_FIXED_NOREPLACE`)
}

// run pauses each thread at each lock in the function add.
func (c *threadsProgram) run(name string, pause time.Duration) *machine {
	w, seen := newWorld(c.t, 1), map[uint64]bool{}
	w.binary, c.places = c.binary, ""
	w.n1.config.AtPlace = func(p *Place) (time.Duration, int64) {
		if !seen[p.ID] {
			c.places += p.Name + "\n"
		}
		seen[p.ID] = true
		if !strings.HasPrefix(p.Name, "C.add ") {
			return 0, never
		}
		return pause, 0
	}
	w.n1.start(name)
	w.pass(time.Minute)
	return w.n1
}

func (c *threadsProgram) expect(text, pattern string) {
	c.t.Helper()
	namesLoader := c.binary.image != nil && strings.Contains(text, ".go:")
	if namesLoader || !regexp.MustCompile(pattern).MatchString(text) {
		c.t.Errorf("want %s and no loader, got\n%s", pattern, text)
	}
}

// checkIdleClient lets a thread of C ask for work. It must get that at nearly the same time, and with few switches.
func (c *threadsProgram) checkIdleClient() {
	ask := func(d *workDevice, part string, exit Exit) (switches int) {
		w := newWorld(c.t, 1)
		w.binary, d.kernel = c.binary, &w.run.Kernel
		w.n1.config.Devices = func(string) linux.Description { return d }
		w.n1.start(part).finish(exit)
		return w.worker.pin.turns
	}
	for part, exit := range map[string]Exit{"ask": {}, "ask and add": {Code: 1}} {
		byHost, byGuest := &workDevice{pauses: 200}, &workDevice{pauses: 200, isHidden: true}
		few, polled := ask(byHost, part, exit), ask(byGuest, part, exit)
		got, want := byHost.asked[200], byGuest.asked[200]
		if few+150 > polled || time.Duration(got-want).Abs() > time.Duration(want)/10 {
			c.t.Errorf("%s: work at %v after %d switches, but at %v after %d if the guest sleeps", part, got, few, want, polled)
		}
	}
}
