package origin

import (
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// Of returns the origin of the source in a folder, with the versions of this program. The commit is unknown without
// git, outside a repository, and in a folder that git ignores. Of writes no file.
func Of(dir string) Origin {
	o, _ := inspect(dir)
	return o
}

// inspect also reports whether git lists files that are not source, such as our output.
func inspect(dir string) (o Origin, hasOthers bool) {
	o = Origin{Go: runtime.Version(), Raftsim: raftsimVersion()}
	status, err := git(dir, "status", "--porcelain=v2", "-z", "--branch", "--no-ahead-behind", "--no-renames", "--untracked-files=all")
	if err != nil || isIgnored(dir) {
		return o, false
	}
	for entry := range strings.SplitSeq(status, "\x00") {
		if commit, ok := strings.CutPrefix(entry, "# branch.oid "); ok && commit != "(initial)" {
			o.Commit = commit
		} else if o.Commit != "" && isChange(entry) {
			o.Changed = true
		} else if entry != "" && entry[0] != '#' {
			hasOthers = true
		}
	}
	return o, hasOthers
}

func isIgnored(dir string) bool {
	_, err := git(dir, "check-ignore", "--quiet", ".")
	_, notTop := os.Stat(filepath.Join(dir, ".git")) // the pattern * matches the top too
	return err == nil && notTop != nil
}

// isChange reports whether an entry of git status is a change of the source.
func isChange(entry string) bool {
	const fieldsOfTracked = 9
	switch kind, name, _ := strings.Cut(entry, " "); kind {
	case "?":
		return isSource(name) && !isOutput(name)
	case "1":
		fields := strings.SplitN(entry, " ", fieldsOfTracked)
		return !isOutput(fields[len(fields)-1])
	default:
		return kind == "u" // a conflict
	}
}

// isSource tells untracked source from logs, reports and caches, which can have any name.
func isSource(name string) bool {
	steps := strings.Split(name, "/")
	goIgnores := func(step string) bool { return strings.HasPrefix(step, ".") || strings.HasPrefix(step, "_") }
	if slices.ContainsFunc(steps, goIgnores) {
		return false
	}
	extensions := []string{".go", ".s", ".c", ".h", ".mod", ".work", ".proto", ".toml"}
	return slices.Contains(extensions, path.Ext(name)) || slices.Contains(steps, "testdata")
}

// isOutput reports whether simrun writes such a file. A team may commit its seed files and its store.
func isOutput(name string) bool {
	has := func(part string) bool { return strings.Contains("/"+name, part) }
	places := []string{"/simrun-out/", "/simrun-ci/", "/simrun-store-", "/nights/night-"}
	return path.Ext(name) == ".seed" || slices.ContainsFunc(places, has)
}

// Untracked returns those of some files below a folder that git does not track, such as ignored ones. A folder without
// tracked files stands for its content. The result is nil outside a repository.
func Untracked(dir string, files []string) (names []string) {
	listed, err := git(dir, "ls-files", "-z", "--recurse-submodules")
	if err != nil {
		return nil
	}
	tracked := map[string]bool{".": true}
	for name := range strings.SplitSeq(listed, "\x00") {
		for ; !tracked[name]; name = path.Dir(name) {
			tracked[name] = true
		}
	}
	for _, name := range files {
		for !tracked[path.Dir(name)] {
			name = path.Dir(name)
		}
		if !tracked[name] {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
