package origin

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
)

const (
	ownModule = "raftsim"
	noVersion = "(devel)"
)

// Release has the tag and the commit that the linker gives to package campaign in a release.
var Release struct{ Tag, Commit string }

// Bundled replaces every origin while this program runs from a bundle. Set it before the first run.
var Bundled *Origin

// OfProgram returns the origin of this program, for a system that is compiled into it.
func OfProgram() Origin {
	if Bundled != nil {
		return *Bundled
	}
	own.once.Do(func() { own.origin = readProgram() })
	return own.origin
}

// own keeps the result of readProgram. sync.OnceValue would link that function into each page.
var own struct {
	once   sync.Once
	origin Origin
}

func readProgram() Origin {
	o := Origin{Commit: Release.Commit, Go: runtime.Version(), Raftsim: raftsimVersion()}
	info, ok := debug.ReadBuildInfo()
	if !ok || o.Commit != "" {
		return o
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			o.Commit = s.Value
		case "vcs.modified":
			o.Changed = s.Value == "true"
		}
	}
	isUsersSource := !strings.HasPrefix(info.Main.Path+"/", ownModule+"/") && info.Main.Sum == ""
	if o.Commit == "" && isUsersSource && isJustBuilt() {
		return Of(".")
	}
	if o.Changed { // for the go command, our output is a change too
		if now, hasOthers := inspect("."); hasOthers && now.Commit == o.Commit {
			o.Changed = now.Changed
		}
	}
	return o
}

// isJustBuilt reports whether go run or go test has started this program. They record no commit. Any other program may
// be older than the checkout.
func isJustBuilt() bool {
	file, _ := os.Executable()
	isInGoCache := strings.HasSuffix(filepath.Dir(file), "-d")
	return isInGoCache || strings.Contains(filepath.ToSlash(file), "/go-build")
}

func raftsimVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok && Release.Tag == "" {
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path == ownModule {
				return cmp.Or(cmp.Or(m.Replace, m).Version, noVersion)
			}
		}
	}
	return cmp.Or(Release.Tag, noVersion)
}
