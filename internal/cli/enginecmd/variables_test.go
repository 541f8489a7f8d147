package enginecmd

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

const licensedTest = `package mine

import ("os"; "testing")

func TestLicensed(t *testing.T) {
	if len(os.Getenv("LICENSE")) == 11 && os.Getenv("MODE") == "typed" {
		t.Error("it has both")
	}
}
`

func TestValuesOfTheEnvironmentStayOutOfFilesAndCommands(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"a_test.go": licensedTest})
	const secret = "made-up-key"
	t.Setenv("LICENSE", secret)
	var printed string
	for _, flags := range []string{"LICENSE --store store", "LICENSE -json", "LICENSE --format junit", "LICENSE=" + secret + " --format json"} {
		printed += simrun(t, cli.ExitViolation, "test -count 2 --env MODE=typed --env "+flags)
	}
	file := must(filepath.Glob("simrun-out/*.seed"))[0]
	t.Setenv("PART", secret[:10])
	printed += simrun(t, cli.ExitViolation, "test -count 1 --out others --env MODE=typed --env LICENSE="+secret[:10]+"! --env OTHER=a-"+secret)
	printed += simrun(t, cli.ExitViolation, "replay "+must(filepath.Glob("others/*.seed"))[0], "this is the same run")
	printed += simrun(t, cli.ExitViolation, "replay "+file, "this is the same run")
	printed += simrun(t, cli.ExitViolation, "replay --explicit lines.seed --env LICENSE="+secret+" "+file, "--env=LICENSE replay")
	printed += simrun(t, cli.ExitViolation, "report store -v")
	for _, command := range []string{"explain", "shrink --time 0", "view --out page.html", "export --record -o a.record", "export --folder report"} {
		printed += simrun(t, cli.ExitPass, command+" "+file)
	}
	must(0, os.WriteFile("printed.txt", []byte(printed), 0o644))
	must(0, filepath.WalkDir(".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && strings.Contains(textOf(name), secret[:10]) {
			t.Errorf("%s has the value", name)
		}
		return err
	}))

	must(0, os.Unsetenv("LICENSE"))
	if out := simrun(t, cli.ExitUsage, "replay "+file, `"LICENSE"`, "not set"); strings.Count(out, "\n") != 1 {
		t.Errorf("not one line:\n%s", out)
	}
	simrun(t, cli.ExitViolation, "replay --env LICENSE=another-key "+file, "reproduced")
	t.Setenv("LICENSE", "short")
	simrun(t, cli.ExitInconclusive, "replay "+file, "cannot tell", "have not changed")
}

func TestErrorsOfBuildsLackTheCredentialsOfAProxy(t *testing.T) {
	proxy := httptest.NewServer(http.NotFoundHandler())
	defer proxy.Close()
	enterModule(t, map[string]string{
		"a_test.go": "package mine\nimport _ \"example.com/missing\"\n",
		"go.sum":    "example.com/missing v1.0.0 h1:AAAA\nexample.com/missing v1.0.0/go.mod h1:AAAA\n",
	})
	edit("go.mod", "module mine", "module mine\nrequire example.com/missing v1.0.0")
	t.Setenv("GOPROXY", strings.Replace(proxy.URL, "://", "://token:password@", 1))
	t.Setenv("GOSUMDB", "off")
	if out := simrun(t, cli.ExitUsage, "test -json", proxy.URL); strings.Contains(out, "token") {
		t.Error(out)
	}
}
