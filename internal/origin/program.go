package origin

import (
	"cmp"
	"debug/buildinfo"
	"os"
	"os/exec"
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

// OfBinary returns the origin of a program that was just built from the source in a folder.
func OfBinary(file, dir string) Origin {
	if Bundled != nil {
		return *Bundled
	}
	o := Of(dir)
	if info, err := buildinfo.ReadFile(file); err == nil {
		o.Go = info.GoVersion
		o.Changed = o.Changed || o.Commit != "" && hasChangedModule(info, dir)
	}
	return o
}

// hasChangedModule reports whether a line replace or use has given a program a module from a checkout with changes.
func hasChangedModule(info *debug.BuildInfo, dir string) bool {
	var local []string
	for _, m := range info.Deps {
		if m.Path != ownModule && cmp.Or(m.Replace, m).Version == noVersion {
			local = append(local, m.Path)
		}
	}
	if strings.HasSuffix(info.Path, ".test") { // it lists no dependencies
		local = []string{"all"}
	}
	if len(local) == 0 {
		return false
	}
	const folderIfLocal = `{{if and (ne .Path "` + ownModule + `") (not (or .Replace .).Version)}}{{.Dir}}{{end}}`
	list := exec.Command("go", append([]string{"list", "-m", "-e", "-f", folderIfLocal}, local...)...)
	list.Dir = dir
	list.Env = append(list.Environ(), "GOFLAGS=-buildvcs=false", "GOPROXY=off")
	folders, _ := list.Output() // an origin has only what is known
	top, _ := git(dir, "rev-parse", "--show-toplevel")
	for folder := range strings.SplitSeq(string(folders), "\n") {
		if folder == "" || folder == dir {
			continue
		}
		if other, _ := git(folder, "rev-parse", "--show-toplevel"); other != top && Of(folder).Changed {
			return true
		}
	}
	return false
}

// OfProgram returns the origin of this program, for a system that is compiled into it.
func OfProgram() Origin {
	if Bundled != nil {
		return *Bundled
	}
	return ofProgram()
}

var ofProgram = sync.OnceValue(func() Origin {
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
})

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
