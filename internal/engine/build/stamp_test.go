//go:build linux && (amd64 || arm64)

package build

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// stamped is a module, and a go command that notes its calls. That command runs $BEFORE and $AFTER around each build.
type stamped struct {
	*testing.T
	source Source
	mark   string // exists after a build
	calls  string // a file with the arguments of each call
}

func newStamped(t *testing.T) *stamped {
	ownCache(t)
	t.Setenv("GOWORK", "")
	const main = `package main
import ("embed"; "example.test/lib")
//go:embed all:data *.txt
var _ embed.FS
func main() { print(lib.Word) }
`
	dir := folderWith(t, map[string]string{
		"app/go.mod":  "module example.test\ngo 1.26\nrequire example.test/lib v0.0.0\nreplace example.test/lib => ../lib\nreplace idle => ../idle\n",
		"app/main.go": main, "app/a.txt": "a", "app/data/deep/a": "a", "app/spare.go": "package main\n", "app/fixture": "a",
		"app/x_test.go": "package main_test\nimport _ \"embed\"\n//go:embed fixture\nvar _ string\n",
		"lib/go.mod":    "module example.test/lib\ngo 1.26\n", "lib/lib.go": "package lib\nconst Word = \"one\"\n",
		"idle/go.mod": "module idle\ngo 1.26\n", "used/go.mod": "module used\ngo 1.26\n",
	})
	s := &stamped{T: t, source: Source{Dir: filepath.Join(dir, "app")}, mark: filepath.Join(dir, "built"), calls: filepath.Join(dir, "calls")}
	const script = "#!/bin/sh\necho \"$*\" >>%q\ncase $1 in build|test) : >%q; eval \"$BEFORE\"; trap 'eval \"$AFTER\"' EXIT; esac\n%q \"$@\"\n"
	real := filepath.Join(goEnv(t, "GOROOT"), "bin", "go")
	t.Setenv("PATH", folderWith(t, map[string]string{"go": fmt.Sprintf(script, s.calls, s.mark, real)})+":"+os.Getenv("PATH"))
	return s
}

func (s *stamped) shell(command string) {
	s.Helper()
	c := exec.Command("sh", "-ec", command)
	c.Dir = s.source.Dir
	if out, err := c.CombinedOutput(); err != nil {
		s.Fatalf("%s: %v: %s", command, err, out)
	}
}

func (s *stamped) builds() bool {
	s.Helper()
	os.Remove(s.mark)
	mustBuild(s.T, s.source)
	return os.Remove(s.mark) == nil
}

// wantBuild wants a build, and then a valid stamp. New folders need a second build for that.
func (s *stamped) wantBuild(after string) {
	s.Helper()
	if !s.builds() {
		s.Errorf("the program is stale after: %s", after)
	}
	for range 2 {
		if !s.builds() {
			return
		}
	}
	s.Fatalf("the program gets no stamp after: %s", after)
}

func (s *stamped) wantBuildAfter(commands ...string) {
	s.Helper()
	for _, command := range commands {
		s.shell(command)
		s.wantBuild(command)
	}
}

func (s *stamped) wantOutput(want string) {
	s.Helper()
	if got := outputOf(s.T, mustBuild(s.T, s.source)); got != want {
		s.Errorf("the program prints %q, want %q", got, want)
	}
}

func TestStampSeesEdits(t *testing.T) {
	s := newStamped(t)
	s.wantOutput("one")
	s.shell("mkdir simrun-out; echo >log; echo >>x_test.go")
	if s.builds() {
		t.Error("files outside the program cause a build")
	}
	s.wantBuildAfter("cd ../lib; cp -p lib.go old; sed s/one/two/ old >lib.go; touch -r old lib.go")
	s.wantOutput("two")
	s.wantBuildAfter(
		"echo package main >new.go", "rm spare.go",
		"echo b >data/deep/a", "echo >data/deep/.new", "echo >b.txt", "rm a.txt",
		"echo >>../idle/go.mod",
		"cp -r ../lib ../fork; go mod edit -replace example.test/lib=../fork", "echo >>../fork/lib.go",
		"go mod vendor", "sed -i s/two/six/ vendor/example.test/lib/lib.go")
	s.wantOutput("six")
	s.wantBuildAfter("rm -r vendor", "cd ..; go work init app used", "echo >>../used/go.mod", "go work use ../lib", "sed -i s/two/ten/ ../lib/lib.go")
	s.wantOutput("ten")
	s.wantBuildAfter("rm -r $XDG_CACHE_HOME/raftsim/native-program-*")
	s.shell("mkdir lib; cp ../lib/lib.go lib")
	if _, err := Program(t.Context(), s.source); err == nil || !strings.Contains(err.Error(), "ambiguous import") {
		t.Errorf("got %v for a package in two modules", err)
	}
}

func TestStampSeesEditsOfTestsAndCheckouts(t *testing.T) {
	s := newStamped(t)
	s.source.Test = true
	s.wantBuildAfter(":", "echo b >fixture", "echo package main >new_test.go")
	s.source = Source{Dir: s.source.Dir, Module: "example.test/lib", Checkout: filepath.Join(s.source.Dir, "../fork")}
	s.wantBuildAfter("cp -r ../lib ../fork", "sed -i s/one/two/ ../fork/lib.go")
	s.wantOutput("two")
}

func TestStampSeesEditsDuringTheBuild(t *testing.T) {
	s := newStamped(t)
	for _, c := range []struct{ before, after string }{
		{after: "sed -i s/one/two/ ../lib/lib.go"},
		{before: "cp -p ../lib/lib.go ../old; sed s/two/six/ ../old >../lib/lib.go", after: "cp -p ../old ../lib/lib.go"},
		{before: "echo 'package main; func init() { print(1) }' >new.go", after: "rm new.go"},
	} {
		t.Setenv("BEFORE", c.before)
		t.Setenv("AFTER", c.after)
		s.shell("echo >>main.go")
		s.builds()
		t.Setenv("BEFORE", "")
		t.Setenv("AFTER", "")
		s.wantOutput("two")
	}
}

// The build has a package that the last one lacked, and that is gone at its end.
func TestStampSeesThatANewPackageIsGone(t *testing.T) {
	s := newStamped(t)
	s.wantOutput("one")
	s.shell(`mkdir -p deep/extra; echo package extra >deep/extra/a.go; echo 'import _ "example.test/deep/extra"' >>spare.go`)
	t.Setenv("AFTER", "rm -r deep/extra")
	s.builds()
	t.Setenv("AFTER", "")
	if _, err := Program(t.Context(), s.source); err == nil {
		t.Error("a source without one of its packages gives a program")
	}
}

func TestStampSeesSettings(t *testing.T) {
	s := newStamped(t)
	t.Setenv("GOENV", filepath.Join(t.TempDir(), "env"))
	s.wantBuildAfter(":", "go env -w GOPRIVATE=example.test")
	s.source.Tags = []string{"other"}
	s.wantBuild("a tag")
	t.Setenv("GOFLAGS", "-tags=more")
	s.wantBuild("GOFLAGS")
	for _, variable := range []string{"CGO_ENABLED=1", "GOFLAGS=-modfile=other.mod"} {
		if _, ok := newBuilder(t.Context(), Source{Env: []string{variable}}, s.source.Dir).stampEntry(); ok {
			t.Errorf("a build with %s has a stamp", variable)
		}
	}
}

// The toolchain is a tree of links, so that the test can replace its files. Equal copies spare it a build of the library.
func TestStampSeesTheToolchainAndTheModuleCache(t *testing.T) {
	s := newStamped(t)
	serveModules(t, map[string]map[string]string{"example.test/lib@v1.0.0": {"go.mod": "module example.test/lib\n", "lib.go": "package lib\nconst Word = 1\n"}})
	s.wantBuildAfter("go mod edit -dropreplace example.test/lib -require example.test/lib@v1.0.0; go mod tidy",
		"cd $GOMODCACHE/example.test/lib@v1.0.0; chmod u+w . lib.go; cp -p lib.go old; sed s/1/2/ old >lib.go; touch -r old lib.go")
	s.wantOutput("2")
	root := t.TempDir()
	s.shell(fmt.Sprintf("cp -rs %q/. %q; find %[2]q -type d -exec chmod u+w {} +", goEnv(t, "GOROOT"), root))
	t.Setenv("GOROOT", root)
	s.wantBuild("another GOROOT")
	for _, file := range []string{"$GOROOT/src/embed/embed.go", "$(go env GOTOOLDIR)/link"} {
		s.wantBuildAfter(fmt.Sprintf("cp -p %s ../copy; mv -f ../copy %[1]s", file))
	}
}
