//go:build !js

package origin

import (
	"cmp"
	"debug/buildinfo"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"strings"
)

// OfBinary returns the origin of a program that was just built from the source in a folder.
func OfBinary(file, dir string) Origin {
	if Bundled != nil {
		return *Bundled
	}
	o := Of(dir)
	if info, err := buildinfo.ReadFile(file); err == nil {
		o.Go = info.GoVersion
		o.addCheckouts(info, dir)
	}
	return o
}

// addCheckouts adds the other checkouts from which a line replace or use has given a program its modules.
func (o *Origin) addCheckouts(info *debug.BuildInfo, dir string) {
	var local []string
	for _, m := range info.Deps {
		if m.Path != ownModule && cmp.Or(m.Replace, m).Version == noVersion {
			local = append(local, m.Path)
		}
	}
	if strings.HasSuffix(info.Path, ".test") { // it lists no dependencies
		local = []string{"all"}
	}
	if len(local) == 0 || o.Commit == "" {
		return
	}
	const folderIfLocal = `{{if and (ne .Path "` + ownModule + `") (not (or .Replace .).Version)}}{{.Dir}}{{end}}`
	list := exec.Command("go", append([]string{"list", "-m", "-e", "-f", folderIfLocal}, local...)...)
	list.Dir = dir
	list.Env = append(list.Environ(), "GOFLAGS=-buildvcs=false", "GOPROXY=off")
	folders, _ := list.Output() // an origin has only what is known
	top, _ := git(dir, "rev-parse", "--show-toplevel")
	var commits []string
	for folder := range strings.SplitSeq(string(folders), "\n") {
		if folder == "" || folder == dir {
			continue
		}
		if other, _ := git(folder, "rev-parse", "--show-toplevel"); other != top {
			checkout := Of(folder)
			o.Changed = o.Changed || checkout.Changed
			commits = append(commits, cmp.Or(checkout.Commit[:min(shortCommit, len(checkout.Commit))], unknown))
		}
	}
	slices.Sort(commits)
	o.Checkouts = strings.Join(slices.Compact(commits), "+")
}

func git(dir string, args ...string) (string, error) {
	c := exec.Command("git", append([]string{"--no-optional-locks"}, args...)...)
	c.Dir = dir
	c.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool { // in a hook, these name another repository
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains([]string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR"}, name)
	})
	out, err := c.Output()
	return string(out), err
}
