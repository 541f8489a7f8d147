package showcmd

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"raftsim/internal/tools/campaign"
)

var namesRaftsim = regexp.MustCompile(`(?m)^\s*(module\s+raftsim\s*$|(require\s+)?raftsim\s+v)`)

// stepsToRun returns the commands that run an exported test. A test that needs no other code gets its own module.
func stepsToRun(folder string, standsAlone bool) string {
	absolute, _ := filepath.Abs(folder)
	module, goMod := moduleAbove(absolute)
	steps, notes := []string{"cd " + campaign.Quoted(folder)}, ""
	if !namesRaftsim.Match(goMod) {
		if module == "" || standsAlone && module != absolute && !hasPackage(absolute) {
			steps = append(steps, "go mod init regress")
			module = absolute
		} else {
			notes += "That can raise versions in an existing go.mod. If your server uses it, export to a new folder.\n"
		}
		source, note := raftsimSource()
		steps = append(steps, "go mod edit -require raftsim@v0.0.0 -replace "+campaign.Quoted("raftsim="+source))
		notes += note
	}
	if outer, _ := moduleAbove(filepath.Dir(module)); outer != "" {
		notes += "go test ./... in the module above leaves this module out, so give it its own step in CI.\n"
	}
	steps = append(steps, "go mod tidy", "go test .")
	return "To run the test:\n    " + strings.Join(steps, "\n    ") + "\n" + notes
}

// moduleAbove returns the folder and the text of the nearest go.mod, or "".
func moduleAbove(folder string) (string, []byte) {
	if text, err := os.ReadFile(filepath.Join(folder, "go.mod")); err == nil {
		return folder, text
	}
	if parent := filepath.Dir(folder); parent != folder {
		return moduleAbove(parent)
	}
	return "", nil
}

// hasPackage reports whether a new go.mod in a folder would take code away from the module above.
func hasPackage(folder string) bool {
	entries, _ := os.ReadDir(folder)
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		if e.IsDir() {
			return hasPackage(filepath.Join(folder, e.Name()))
		}
		return filepath.Ext(e.Name()) == ".go" && !strings.HasSuffix(e.Name(), "_test.go")
	})
}

// raftsimSource returns the right side of a replace line for the raftsim in this program, and what the user must change in it.
func raftsimSource() (source, note string) {
	const example = "git.example.com/team/raftsim.git@VERSION"
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path == "raftsim" && m.Replace != nil && strings.HasPrefix(m.Replace.Version, "v") {
				return m.Replace.Path + "@" + m.Replace.Version, ""
			}
		}
	}
	_, thisFile, _, _ := runtime.Caller(0)
	if _, err := os.Stat(thisFile); err == nil && filepath.IsAbs(thisFile) {
		clone, _ := moduleAbove(filepath.Dir(thisFile))
		return clone, "Colleagues lack that clone. For them, write raftsim=" + example + ".\n"
	}
	return example, "After raftsim=, write your team's repository of raftsim and its tag, or the path of a clone.\n"
}
