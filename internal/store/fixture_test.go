package store

import (
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// failer is a part of testing.TB that rapid.T has too.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
	Cleanup(func())
}

const (
	bugA = "LIN/not-linearizable: put answered too little"
	bugB = "LIN/not-linearizable: get answered an old value"
)

var (
	namesA = Entry{Place: "known.toml:1", Finding: bugA}
	broad  = Entry{Place: "known.toml:5", Rule: "LIN"}
)

func must(t failer, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%v", err)
	}
}

func same(t failer, what string, want, got any, options ...cmp.Option) {
	t.Helper()
	if diff := cmp.Diff(want, got, append(options, cmpopts.EquateEmpty())...); diff != "" {
		t.Fatalf("%s (-want +got):\n%s", what, diff)
	}
}

func newStore(t failer) *Store {
	t.Helper()
	dir, err := os.MkdirTemp("", "store")
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	s, err := Open(dir)
	must(t, err)
	s.sync = func(*os.File) error { return nil } // it takes most of the time
	t.Cleanup(func() { s.Close() })
	return s
}

// checkpoint returns an ended shard of night n, whose runs of the scenario calm have all passed.
// The names of nights do not sort like their times.
func checkpoint(n, shard, shards int, runs uint64) *Checkpoint {
	return &Checkpoint{
		Plan:  Plan{Night: nightName(n), Build: Build{Hash: "build" + strconv.Itoa(n)}, Scenarios: []string{"calm"}, Seeds: strconv.Itoa(n) + "000000-", Shards: shards},
		Shard: shard, Started: time.Date(2027, 3, n, 1, 0, shard, 0, time.UTC), Next: runs, Used: time.Duration(runs) * time.Second, Ended: true,
		Tally: Tally{Scenarios: map[string]Runs{"calm": {Passed: runs}}, Digest: runs, Counters: map[string]uint64{"runs": runs, "rare": 0}},
		Words: []Word{{Name: "rare", Group: "cases", Doc: "a rare situation"}},
	}
}

func nightName(n int) string { return strconv.Itoa(1000 - n) }

// show makes some of the passed runs show a finding.
func (c *Checkpoint) show(identity, scenario string, runs uint64, known string) *Checkpoint {
	c.Tally.See(Sighting{Identity: identity, Scenario: scenario, Known: known, Runs: runs, Seed: uint64(c.Shard), Detail: "wrong answer"})
	if r := c.Tally.Scenarios[scenario]; known == "" {
		r.Passed, r.Violated = r.Passed-runs, r.Violated+runs
		c.Tally.Scenarios[scenario] = r
	}
	return c
}

func addCase(t failer, s *Store, n int, identity string, size uint64) *Case {
	t.Helper()
	c := &Case{Identity: identity, Night: nightName(n), Build: Build{Hash: "build" + strconv.Itoa(n)}, Scenario: "calm", Seed: 7, Size: size}
	text := identity + strconv.FormatUint(size, 10)
	must(t, s.AddCase(c, []byte("seed of "+text), []byte("page of "+text)))
	return c
}

func history(t failer, s *Store) *History {
	t.Helper()
	h, err := s.History(Expect{})
	must(t, err)
	return h
}

func reasons(v Verdict) (texts []string) {
	for _, r := range v.Reasons {
		texts = append(texts, r.Text)
	}
	return texts
}

// filesOf returns the content of a store by path.
func filesOf(t failer, s *Store) map[string]string {
	t.Helper()
	all := make(map[string]string)
	must(t, fs.WalkDir(s.root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		data, err := s.root.ReadFile(name)
		all[name] = string(data)
		return err
	}))
	return all
}

// copyInto writes files as a CI cache would.
func copyInto(t failer, s *Store, files map[string]string) {
	t.Helper()
	for name, data := range files {
		must(t, os.MkdirAll(filepath.Dir(s.Path(name)), 0o777))
		must(t, os.WriteFile(s.Path(name), []byte(data), 0o666))
	}
}

// only returns the path of the one file of night n that matches a pattern.
func only(t failer, s *Store, n int, pattern string) string {
	t.Helper()
	names, err := fs.Glob(s.root.FS(), folderOf(nightName(n))+"/"+pattern)
	if err != nil || len(names) != 1 {
		t.Fatalf("%s matches %q (%v), want one file", pattern, names, err)
	}
	return names[0]
}
