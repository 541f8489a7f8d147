package command

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/store"
)

const bundleSecret = "a-secret-of-the-build-machine"

// ignoredSecret is a variable, because some bundles contain the program of these tests.
var ignoredSecret = strings.ToUpper(bundleSecret)

// worker is an ordinary user without Go, who can write only to the folder work.
type worker struct {
	*testing.T
	top, work string
}

func TestBundles(t *testing.T) {
	buildsServers(t)
	maker := filepath.Join(t.TempDir(), "simrun")
	tool(t, true, "go", "build", "-o", maker, "raftsim/cmd/simrun")
	t.Setenv("TOKEN", bundleSecret)
	t.Run("servers", func(t *testing.T) { bundleOfServers(t, maker) })
	t.Run("tests", func(t *testing.T) { bundleOfTests(t, maker) })
	t.Run("built-in", func(t *testing.T) {
		t.Chdir(t.TempDir())
		w := newWorker(t, maker, "")
		w.run(cli.ExitPass, "run calm")
		tool(t, false, w.top+"/simrun", "run", "calm") // it lacks --bundle
		w.refuses("test", "give their packages")
		w.refuses("run calm --race", "make one with --cluster")
		w.refuses("run calm --bundle=", "must be another path")
		simrun(t, cli.ExitUsage, "run calm --bundle "+w.top, "another simrun")
	})
}

func newWorker(t *testing.T, maker, flags string) worker {
	top := must(os.MkdirTemp("", "worker")) // other users cannot enter t.TempDir
	t.Cleanup(func() { os.RemoveAll(top) })
	w := worker{T: t, top: top, work: top + "/work"}
	tool(t, true, strings.Fields(maker+" bundle -o "+top+"/b.tgz "+flags)...)
	tool(t, true, "sh", "-ec", `cd "$0"; umask 22; tar -xzf b.tgz; chmod a+rx . b.tgz; mkdir -m777 work; mkdir -m555 home`, top)
	tool(t, false, "grep", "-r", bundleSecret, top)
	return w
}

// run moves the source, which is the current folder, away for one command.
func (w worker) run(code int, line string, parts ...string) string {
	w.Helper()
	source := must(os.Getwd())
	must(0, os.Rename(source, source+"-away"))
	defer os.Rename(source+"-away", source)
	return outputOf(w.T, func(args []string, stdout, stderr io.Writer) int {
		c := exec.Command(w.top+"/simrun", args...)
		c.Dir, c.Stdout, c.Stderr = w.work, stdout, stderr
		c.Env = []string{"PATH=", "HOME=" + w.top + "/home", "TMPDIR=" + w.top + "/home"}
		if os.Getuid() == 0 {
			const nobody = 65534
			c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		}
		if err := c.Run(); c.ProcessState == nil {
			w.Fatal(err)
		}
		return c.ProcessState.ExitCode()
	}, code, "--bundle .. "+line, parts)
}

func (w worker) refuses(line, why string) {
	w.Helper()
	if out := w.run(cli.ExitUsage, line, why); strings.Count(out, "\n") != 1 {
		w.Errorf("%s: not one line:\n%s", line, out)
	}
}

// findsTheSame compares the seed files of a command, with their builds and digests. It replays each on the other side.
func (w worker) findsTheSame(line, flagsOfSource string) {
	w.Helper()
	simrun(w.T, cli.ExitViolation, fmt.Sprint(line, " --shrink 0 --out ", w.top, "/out ", flagsOfSource))
	w.run(cli.ExitViolation, line+" --shrink 0 --out out --store store", "--bundle .. ")
	ofSource := must(filepath.Glob(w.top + "/out/*.seed"))[0]
	seedFile := filepath.Join(w.work, "out", filepath.Base(ofSource))
	_, want, _ := strings.Cut(textOf(ofSource), "-- case.toml --")
	if want == "" || !strings.HasSuffix(textOf(seedFile), want) {
		w.Fatalf("from source:\n%s\nfrom the bundle:\n%s", textOf(ofSource), textOf(seedFile))
	}
	origin := regexp.MustCompile(`Origin: .*, go1`)
	if got, want := origin.FindString(textOf(seedFile)), origin.FindString(textOf(ofSource)); got != want || want == "" {
		w.Errorf("got %q, want %q", got, want)
	}
	simrun(w.T, cli.ExitViolation, "replay "+seedFile)
	w.run(cli.ExitViolation, "replay --bundle ../b.tgz "+ofSource)
	w.run(cli.ExitPass, "explain "+ofSource)
	w.run(cli.ExitPass, "shrink --runs 5 "+seedFile)
	w.run(cli.ExitViolation, "report store", "--bundle .. ")
	w.refuses("replay --debug n1@1s "+seedFile, "needs the source")
	w.refuses("bisect --good v1 "+seedFile, "needs the source")
	older := regexp.MustCompile(`(?m)^(behaviour = |.* = yield ).*\n`).ReplaceAllString(textOf(seedFile), "")
	must(0, os.WriteFile(w.work+"/old.seed", []byte(older), 0o644))
	w.refuses("replay old.seed", "runtime 1")
}

// lacksBuildOfStoredCase stores the case of runtime 1 that findsTheSame has written. No night may pass without its run.
func (w worker) lacksBuildOfStoredCase() {
	const campaign = "campaign calm --seeds 1-2 --store older --night "
	w.run(cli.ExitPass, campaign+"n1")
	old := store.Case{Identity: "APP/old", Night: "n1", Scenario: "mixed"}
	must(0, must(store.Open(w.work+"/older")).AddCase(&old, []byte(textOf(w.work+"/old.seed")), nil))
	tool(w.T, true, "chmod", "-R", "a+rwX", w.work+"/older")
	for _, night := range []string{"n2", "n2", "n3"} {
		w.run(cli.ExitInconclusive, campaign+night, "runtime 1", "has no build")
		w.run(cli.ExitInconclusive, "report older")
	}
}

func bundleOfServers(t *testing.T, maker string) {
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster")
	edit("sim/server/main.go", "check(folder.Sync())", "")
	edit("cluster.toml", "count = 1", "upgrade = { tags = ['next'] }\ncount = 1")
	must(0, os.WriteFile("sim/.env", []byte(bundleSecret), 0o644))
	generated := "// Code generated by hand. DO NOT EDIT.\n\npackage main\n\nfunc init() { _ = 1 }\n"
	must(0, os.WriteFile("sim/server/generated.go", []byte(generated), 0o644))
	tool(t, true, "sh", "-c", "git init -q && git -c user.name=a -c user.email=a@b commit --no-gpg-sign --allow-empty -qm a")
	const flags = "--cluster . --setting cache=false"
	w := newWorker(t, maker, flags+" --cover c.out")
	w.findsTheSame("campaign mixed --seeds 7-12 --workers 1", flags) // with more, any failing seed can get a first file
	const view = "--setting=cache=false view mixed --seed "
	w.run(cli.ExitViolation, "report store -v", "--bundle .. "+view)
	w.run(cli.ExitPass, view+"1 --out a.html")
	w.lacksBuildOfStoredCase()
	simrun(t, cli.ExitPass, "run calm --cover c.out "+flags)
	w.run(cli.ExitPass, "run calm --cover c.out")
	if textOf("c.out") != textOf(w.work+"/c.out") {
		t.Error("the profiles differ")
	}
	w.refuses("run calm --race", "no build for --race")
	w.refuses("run calm --server-dir sim", "no build for --server-dir")
	w.refuses("run calm --cover c.out --cover-packages x", "no build for --cover-packages")
	w.refuses("run calm --cluster .", "leave out --cluster")
}

const bundledTest = `//go:build mine

package a

import ("os"; "os/exec"; "testing"; "time")

func TestFails(t *testing.T) {
	data, _ := os.ReadFile("testdata/in\xff")
	said, err := exec.Command("../child/child").Output()
	zone, _ := time.LoadLocation("Asia/Tokyo")
	t.Errorf("%s %s %v %v", data, said, err, zone)
}
`

func bundleOfTests(t *testing.T, maker string) {
	enterModule(t, map[string]string{
		"a/a_test.go": bundledTest, "a/testdata/in\xff": "input", ".git/config": bundleSecret, "../beside": bundleSecret,
		"ab/b_test.go":  "package b\nimport \"testing\"\nfunc TestPasses(*testing.T) {}",
		"child/main.go": "package main\nimport \"fmt\"\nfunc main() { fmt.Print(\"output\") }",
	})
	w := newWorker(t, maker, "--tags mine ./...")
	w.findsTheSame("test ./...", "--tags mine")
	w.run(cli.ExitViolation, "test mine/a/... --shrink 0", "input output <nil> Asia/Tokyo")
	w.run(cli.ExitPass, "test ./ab/")
	w.refuses("test ./ab ./c", "no tests in ./c")
	w.refuses("test -race", "no build for --race")
	w.refuses("test -tags other", "no build for --tags")
	w.refuses("campaign", "use the command test")
	simrun(t, cli.ExitPass, "bundle --list "+w.top+"/b.tgz", "program child", "/src/a/a_test.go")
	simrun(t, cli.ExitUsage, "bundle -o b --env TOKEN ./...", "no variables")
	tool(t, true, "sh", "-ec", "rm -r .git; git init -q; echo .env | tee .env >.gitignore")
	must(0, os.WriteFile(".env", []byte(ignoredSecret), 0o644))
	must(0, os.Symlink("../.env", "ab/link"))
	simrun(t, cli.ExitPass, "bundle -o b ./ab", "lacks what git ignores", `has "go.mod", which git does not track`)
	tool(t, false, "zgrep", ignoredSecret, "b")
	simrun(t, cli.ExitPass, "bundle -o b ./ab --include .env")
	tool(t, true, "zgrep", ignoredSecret, "b")
	simrun(t, cli.ExitUsage, "bundle -o b ./ab --include missing", "must be a file or a folder")
}

func TestABundleLacksIgnoredFilesOfABinary(t *testing.T) {
	needsPython(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster --binary /bin/true")
	edit("cluster.toml", `# include = ["/usr/share/myserver"]`, `include = ["app", "built"]`)
	const files = `git init -q; printf '.env\nbuilt\n' >.gitignore; mkdir app built; echo "$0" >app/.env; echo "$0" | tr - + >built/named`
	tool(t, true, "sh", "-ec", files, ignoredSecret)
	simrun(t, cli.ExitPass, "--cluster . bundle -o b", "such paths: 1,", "app/.env")
	tool(t, false, "zgrep", ignoredSecret, "b")
	tool(t, true, "zgrep", strings.ReplaceAll(ignoredSecret, "-", "+"), "b")
	simrun(t, cli.ExitPass, "--cluster . bundle -o b --include app")
	tool(t, true, "zgrep", ignoredSecret, "b")
}
