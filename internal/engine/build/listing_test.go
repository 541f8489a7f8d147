//go:build linux && (amd64 || arm64)

package build

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// wordIn returns a new folder with a program that prints an embedded word. So do its tests.
func wordIn(t *testing.T, word string) string {
	return folderWith(t, map[string]string{
		"go.mod": "module example.test\ngo 1.26\n", "word.txt": word, "main_test.go": "package main\n",
		"main.go": "package main\nimport _ \"embed\"\n//go:embed word.txt\nvar word string\nfunc init() { println(word) }\nfunc main() {}\n",
	})
}

// lastOutputs returns the binaries that the cache keeps for the go command.
func lastOutputs(t *testing.T) []string {
	names, err := filepath.Glob(filepath.Join(os.Getenv("XDG_CACHE_HOME"), "raftsim", "native-build-*", "last"))
	check(t, err)
	return names
}

// onlyOutput describes the one binary of lastOutputs. The linker always makes a new file.
func onlyOutput(t *testing.T) os.FileInfo {
	t.Helper()
	names := lastOutputs(t)
	if len(names) != 1 {
		t.Fatalf("the cache has the outputs %q, want one", names)
	}
	info, err := os.Stat(names[0])
	check(t, err)
	return info
}

func TestEqualCodeInAnotherFolderIsNotLinkedAgain(t *testing.T) {
	for name, isTest := range map[string]bool{"program": false, "tests": true} {
		t.Run(name, func(t *testing.T) {
			ownCache(t)
			first := mustBuild(t, Source{Dir: wordIn(t, "one"), Test: isTest})
			linked := onlyOutput(t)
			second := mustBuild(t, Source{Dir: wordIn(t, "one"), Test: isTest})
			if second.Hash != first.Hash || !os.SameFile(onlyOutput(t), linked) {
				t.Error("the go command has linked again")
			}

			// The fingerprint lacks embedded files, so the go command gets the stale binary.
			changed := mustBuild(t, Source{Dir: wordIn(t, "two"), Test: isTest})
			if got := outputOf(t, changed); !strings.HasPrefix(got, "two\n") || os.SameFile(onlyOutput(t), linked) {
				t.Errorf("after the change, the program prints %q", got)
			}
			if got := outputOf(t, first); !strings.HasPrefix(got, "one\n") {
				t.Errorf("after the change, the first program prints %q", got)
			}
		})
	}
}

func TestBuildsAtOnceShareAnOutputFolder(t *testing.T) {
	ownCache(t)
	words := []string{"one", "two", "one"}
	mustBuild(t, Source{Dir: wordIn(t, words[0])})
	var builds sync.WaitGroup
	for _, word := range words {
		builds.Go(func() {
			t.Run(word, func(t *testing.T) {
				if got := outputOf(t, mustBuild(t, Source{Dir: wordIn(t, word)})); got != word+"\n" {
					t.Errorf("the program prints %q", got)
				}
			})
		})
	}
	builds.Wait()
	onlyOutput(t)
}

func TestOutputsOfEarlierEditsLeaveAFullCache(t *testing.T) {
	s := newStamped(t)
	s.builds()
	old := lastOutputs(t)[0]
	check(t, os.Truncate(old, roomOfKind))
	check(t, os.Chtimes(filepath.Dir(old), time.Time{}, time.Now().Add(-2*time.Hour)))
	s.shell("echo >>main.go")
	s.builds()
	if got := lastOutputs(t); len(got) != 1 || got[0] == old {
		t.Errorf("the cache has the outputs %q, want only a new one", got)
	}
}

func TestABuildListsItsPackagesOnce(t *testing.T) {
	s := newStamped(t)
	wantListings := func(when string, want int) {
		t.Helper()
		check(t, os.WriteFile(s.calls, nil, 0o644))
		mustBuild(t, s.source)
		calls, err := os.ReadFile(s.calls)
		check(t, err)
		if got := strings.Count(string(calls), " -deps "); got != want {
			t.Errorf("%s of %+v: %d listings, want %d:\n%s", when, s.source, got, want, calls)
		}
	}
	dir := s.source.Dir
	for _, s.source = range []Source{{Dir: dir, RaftHooks: true}, {Dir: dir, Test: true}} {
		wantListings("the first build", 2) // one more tells the stamp what to watch
		wantListings("no change", 0)
		s.shell("echo >>main.go")
		wantListings("an edit", 1)
	}
	s.source = Source{Dir: dir, Cover: true}
	wantListings("a build without a stamp", 1)
}
