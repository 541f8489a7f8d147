package enginecmd

import (
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

func TestPathsInJSONAndLinksWorkWithoutTheValueOfAVariable(t *testing.T) {
	inJSON, inLink := regexp.MustCompile(`"(?:file|small)": "(.+)"`), regexp.MustCompile(`(?:href="|\]\()([^"#()]+\.seed)`)
	for _, c := range []struct {
		value     string // TOP is the folder above the current one
		needsCopy bool
	}{
		{value: "customers", needsCopy: true},
		{value: "../else where", needsCopy: true},
		{value: "TOP/here/results"},
		{value: "TOP/beside"},
	} {
		top := t.TempDir()
		must(0, os.MkdirAll(top+"/here/report", 0o755))
		t.Chdir(top + "/here")
		value := strings.Replace(c.value, "TOP", top, 1)
		t.Setenv("OUT", value)
		var printed string
		opens := func(text, folder string, pattern *regexp.Regexp) {
			t.Helper()
			printed += text
			paths := pattern.FindAllStringSubmatch(text, -1)
			if paths == nil {
				t.Errorf("%s: no path in\n%s", value, text)
			}
			for _, path := range paths {
				seed, err := os.ReadFile(filepath.Join(folder, must(url.PathUnescape(path[1]))))
				if !strings.Contains(string(seed), "-- case.toml --") || strings.Contains(path[1], "copies") != c.needsCopy {
					t.Errorf("%s: %s: %v", value, path[1], err)
				}
			}
		}
		const store = "${OUT}/store"
		opens(simrun(t, cli.ExitViolation, "campaign"+failingRun+" --workers 1 --format json --out ${OUT}/cases --store "+store), ".", inJSON)
		opens(simrun(t, cli.ExitViolation, "run"+failingRun+" --format json --save ${OUT}/one.seed"), ".", inJSON)
		opens(simrun(t, cli.ExitViolation, "report --format json "+store), ".", inJSON)
		opens(simrun(t, cli.ExitViolation, "report --format html "+store), ".", inLink)
		for _, page := range []string{"report/index.html", "report/index.md"} {
			simrun(t, cli.ExitViolation, "report "+store+" -o "+page)
			opens(textOf(page), "report", inLink)
		}
		must(0, os.RemoveAll(value)) // the user has chosen that name
		scanFiles(t, printed, value)
	}
}
