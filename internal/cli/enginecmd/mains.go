package enginecmd

import (
	"cmp"
	"go/build"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// These match the paths of packages that are probably servers, and of those that are probably not.
var (
	serverName = regexp.MustCompile(`(server|node|daemon|d)$`)
	toolName   = regexp.MustCompile(`client|cli$|ctl|bench|tool|gen$|generat|example|test|demo|script|hack|contrib|internal`)
)

// mainPackages returns the main packages in and below a folder of a module or a workspace, like "./cmd/node". The
// likeliest server comes first. It does not run the go command, which might download modules.
func mainPackages(folder string) []string {
	isWorkspace := isFile(filepath.Join(folder, "go.work"))
	isModule := func(dir string) bool { return isFile(filepath.Join(dir, "go.mod")) }
	if !isWorkspace && !slices.ContainsFunc(foldersAbove(filepath.Join(folder, "go.mod")), isModule) {
		return nil
	}
	linux := build.Default
	linux.GOOS, linux.GOARCH = "linux", runtime.GOARCH
	module := shortNameOfModule(folder)
	var all []string
	scores := make(map[string]int)
	_ = fs.WalkDir(os.DirFS(folder), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return nil // a folder that cannot be read has no package
		}
		dir := filepath.Join(folder, name)
		ignored := d.Name() == "vendor" || d.Name() == "testdata" || strings.ContainsAny(d.Name()[:1], "._")
		if name != "." && (ignored || isModule(dir) && !isWorkspace) {
			return fs.SkipDir
		}
		if p, _ := linux.ImportDir(dir, 0); p.IsCommand() && len(p.GoFiles) > 0 {
			relative := strings.TrimSuffix("./"+name, "/.")
			all, scores[relative] = append(all, relative), serverScore(name, module, p.Imports)
		}
		return nil
	})
	slices.SortStableFunc(all, func(a, b string) int { return cmp.Compare(scores[b], scores[a]) })
	return all
}

var moduleLine = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+?)(/v\d+)?"?\s`)

// shortNameOfModule returns the last element in the path of the module of a folder, without a major version, or "".
func shortNameOfModule(folder string) string {
	text, _ := os.ReadFile(filepath.Join(folder, "go.mod")) // a folder inside a module has none
	if match := moduleLine.FindSubmatch(append(text, '\n')); match != nil {
		return path.Base(string(match[1]))
	}
	return ""
}

// serverScore is higher for a package that is more likely a server.
func serverScore(name, module string, imports []string) (score int) {
	if base := path.Base(name); module != "" && slices.Contains([]string{module, module + "d", module + "-server"}, base) {
		score += 3
		if base != module { // beside it, the plain name is that of a client
			score++
		}
	}
	for _, sign := range []bool{
		name == "." || serverName.MatchString(name), name == "." || path.Base(path.Dir(name)) == "cmd",
		slices.Contains(imports, "net") || slices.Contains(imports, "net/http"), slices.Contains(imports, "os/signal"),
	} {
		if sign {
			score++
		}
	}
	if toolName.MatchString(name) {
		score -= 3
	}
	return score
}
