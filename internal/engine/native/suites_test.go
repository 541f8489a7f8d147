//go:build linux && (amd64 || arm64)

package native

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/build"
)

// suite is the short tests of a package, which run inside the simulator.
type suite struct {
	name   string
	source build.Source
	// needs has the files and folders of a module that tests read, from the folder of the package. Its key is the
	// beginning of the names of those tests.
	needs   map[string][]string
	limits  map[string]string // what a failing test says, with the limit of the simulator behind it
	leftOut map[string]string // tests and subtests that never end, take many minutes, or fail everywhere, with the reason
	timed   []string          // tests that demand that work in memory takes time, and run with build.Source.ClockTakesTime
	flaky   map[string]string // tests that have a race of their own, with that race; one of flakySeeds seeds must pass
}

const flakySeeds = 10

// The short form runs the tests of a small package. Each test has a machine of its own. Tests that start a program
// end with an UnsupportedError, and are only counted.
func TestSuites(t *testing.T) {
	testlevel.Costly(t, "builds programs")
	suites := []suite{{name: "suite", source: build.Source{Dir: "testdata/suite"}}}
	if testlevel.Night() {
		suites = append(suites, longSuites...)
	}
	for _, s := range suites {
		t.Run(s.name, s.run)
	}
}

func (s suite) run(t *testing.T) {
	s.source.Test = true
	binary := mustBuild(t, s.source)
	common := s.standardFiles(t)
	list, _ := inside(t, binary, 1, common, "-test.list=^Test")
	names := slices.DeleteFunc(strings.Fields(list), func(word string) bool { return !strings.HasPrefix(word, "Test") })
	var skip []string
	for _, name := range slices.Sorted(maps.Keys(s.leftOut)) {
		if test, _, _ := strings.Cut(name, "/"); !slices.Contains(names, test) {
			t.Errorf("%s is left out, but the package has no such test", name)
		}
		t.Logf("%s is left out: %s", name, s.leftOut[name])
		skip = append(skip, "^"+name+"$")
	}
	var count tally
	for _, name := range names {
		if s.leftOut[name] != "" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			binary := binary
			if slices.Contains(s.timed, name) {
				timed := s.source
				timed.ClockTakesTime = true
				binary = mustBuild(t, timed)
			}
			files := slices.Concat(common, s.moduleFiles(t, binary, name))
			args := []string{"-test.short", "-test.v", "-test.timeout=10m", "-test.run=^" + name + "$", "-test.skip=" + strings.Join(skip, "|")}
			output, exit := inside(t, binary, 1, files, args...)
			for seed := uint64(2); s.flaky[name] != "" && exit.Code == 1 && seed <= flakySeeds; seed++ {
				t.Logf("seed %d fails, and the test is flaky: %s", seed-1, s.flaky[name])
				output, exit = inside(t, binary, seed, files, args...)
			}
			s.judge(t, &count, name, output, exit)
		})
	}
	t.Logf("%d pass, %d skip themselves, %d start a program, %d meet a known limit, %d tests or subtests are left out",
		count.passed, count.skipped, count.start, count.limited, len(s.leftOut))
	if count.passed == 0 {
		t.Error("no test passes")
	}
}

type tally struct{ passed, skipped, start, limited int }

// judge counts a test that has ended, or fails.
func (s suite) judge(t *testing.T, count *tally, name, output string, exit Exit) {
	unsupported, _ := errors.AsType[*UnsupportedError](exit.Err)
	var limit string
	for _, sign := range slices.Sorted(maps.Keys(s.limits)) {
		if strings.Contains(fmt.Sprint(output, exit.Err), sign) {
			limit = s.limits[sign]
		}
	}
	switch {
	case exit == Exit{} && strings.Contains(output, "--- SKIP: "+name+" "):
		count.skipped++
	case exit == Exit{} && strings.Contains(output, "--- PASS: "+name+" "):
		count.passed++
	case unsupported != nil && (unsupported.Feature == Exec || unsupported.Feature == ForeignProgram):
		count.start++
	case limit != "":
		count.limited++
		t.Log("known limit:", limit)
	default:
		t.Errorf("%s ends with %+v:\n%.1500s", name, exit, withoutProgress(output))
	}
}

func withoutProgress(output string) (rest string) {
	for line := range strings.Lines(output) {
		if !strings.HasPrefix(line, "=== ") && !strings.Contains(line, "--- PASS") {
			rest += line
		}
	}
	return rest
}

// standardFiles returns a copy of the folder of a package of the standard library, and nothing for other packages.
func (s suite) standardFiles(t *testing.T) (files []File) {
	if s.source.Package == "" || s.source.Version != "" {
		return nil
	}
	source := filepath.Join(goEnv(t, "GOROOT"), "src")
	const book = "/testdata/Isaac.Newton-Opticks.txt" // beside the folder
	text, err := os.ReadFile(source + book)
	check(t, err)
	files = append(files, File{Name: book, Content: text})
	folder := os.DirFS(filepath.Join(source, s.source.Package))
	check(t, fs.WalkDir(folder, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case d.IsDir() && name != ".":
			files = append(files, File{Name: "/data/" + name + "/"})
		case !d.IsDir() && (!strings.Contains(name, "/") || strings.HasPrefix(name, "testdata/")):
			var content []byte
			content, err = fs.ReadFile(folder, name)
			files = append(files, File{Name: "/data/" + name, Content: content})
		}
		return err
	}))
	return files
}

// moduleFiles returns what a test needs of its module.
func (s suite) moduleFiles(t *testing.T, binary *Binary, test string) (files []File) {
	for _, prefix := range slices.Sorted(maps.Keys(s.needs)) {
		if !strings.HasPrefix(test, prefix) {
			continue
		}
		module := filepath.Join(goEnv(t, "GOMODCACHE"), binary.Module+"@"+binary.Version)
		folder := os.DirFS(module + strings.TrimPrefix(s.source.Package, binary.Module))
		for _, root := range s.needs[prefix] {
			check(t, fs.WalkDir(folder, root, func(name string, d fs.DirEntry, err error) error {
				if err != nil || d.IsDir() {
					return err
				}
				content, err := fs.ReadFile(folder, name)
				files = append(files, File{Name: "/data/" + name, Content: content})
				return err
			}))
		}
	}
	return files
}

// inside runs a test binary on a new machine. It is as patient as simrun test.
func inside(t *testing.T, binary *Binary, seed uint64, files []File, args ...string) (string, Exit) {
	var output strings.Builder
	exit, _, err := Alone{Seed: seed, Args: args, Files: files, Limit: 11 * time.Minute, Patience: time.Minute, Output: &output}.Run(binary)
	check(t, err)
	return output.String(), exit
}

const (
	busyWait  = "one goroutine runs at a time, and a loop waits for another without blocking"
	timedWork = "work takes almost no virtual time, and the test works until a time has passed"
)

var longSuites = []suite{
	{name: "os", source: build.Source{Package: "os"}, limits: map[string]string{
		"system call mknodat":       "no named pipes",
		"atime":                     "files have no time of the last access",
		"executable file not found": "no other programs",
	}},
	{name: "net", source: build.Source{Package: "net"}, limits: map[string]string{
		"socket type not supported":        "no raw sockets",
		"sendmsg: operation not supported": "no control messages",
		"but got handled = false":          "no splice: Go copies the bytes instead",
		"SendFile did not handle":          "no sendfile: Go copies the bytes instead",
	}},
	{name: "bbolt", source: build.Source{Package: "go.etcd.io/bbolt", Version: "v1.5.0"}, limits: map[string]string{
		"needs more than 2048 MiB": "the limit of memory",
	}},
	{
		name: "badger", source: build.Source{Package: "github.com/dgraph-io/badger/v4", Version: "v4.9.6"},
		limits: map[string]string{"needs more than 2048 MiB": "the limit of memory"},
		leftOut: map[string]string{
			"TestCloseDBWhileReading":      timedWork,
			"TestDropAllWithPendingTxn":    timedWork,
			"TestDropPrefixWithPendingTxn": timedWork,
		},
	},
	{
		name: "pebble", source: build.Source{Package: "github.com/cockroachdb/pebble/v2", Version: "v2.1.7"},
		needs:  map[string][]string{"Test": {"testdata"}, "TestFileCacheClockPro": {"internal/cache/testdata/cache"}},
		limits: map[string]string{"table_cache_shards=1": "GOMAXPROCS stays 1"},
		timed:  []string{"TestCompactFlushQueuedMemTableAndFlushMetrics"},
		flaky:  map[string]string{"TestLargeKeys": "it prints the files after a flush, and a compaction in the background changes them"},
		leftOut: map[string]string{
			"TestWALFailoverRandomized": "a ticker of 1 µs is always due, so its loop never yields",
			"TestLSMViewURL":            "it fails outside the simulator too: it expects the bytes that zlib wrote before Go 1.27",
		},
	},
	{
		name: "pebble-record", source: build.Source{Package: "github.com/cockroachdb/pebble/v2/record", Version: "v2.1.7"},
		needs:   map[string][]string{"Test": {"testdata"}},
		leftOut: map[string]string{"TestSyncQueue": busyWait, "TestPendingSyncsWithHighestSyncIndex": busyWait},
	},
	{
		name: "goleveldb", source: build.Source{Package: "github.com/syndtr/goleveldb/leveldb", Version: "v1.0.0"},
		leftOut: map[string]string{
			"TestDB_GoleveldbIssue74":      timedWork,
			"TestDB_GoleveldbIssue72and83": timedWork,
		},
	},
	{
		name: "sqlite", source: build.Source{Package: "modernc.org/sqlite", Version: "v1.63.0"},
		needs: map[string][]string{"TestVendorStamp": {"go.mod", "vendor.json", "LICENSE-SQLITE_VEC", "lib", "vec"}},
		limits: map[string]string{
			"executable file not found": "no other programs",
			"seh.db-shm, in the page":   "only a build with cgo can recover from SIGBUS",
		},
		leftOut: map[string]string{
			"TestRegisteredFunctions/QueryContext_with_context_expiring": timedWork,
			"TestRegisteredFunctions/ExecContext_with_context_expiring":  timedWork,
		},
	},
}
