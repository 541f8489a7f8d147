package cifiles

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"raftsim/internal/cli/subject"
)

func TestBuiltinRaftIsNotTheUsersCode(t *testing.T) {
	for _, c := range []struct{ file, text, want string }{
		{file: "sim/main.go", text: `package main; import "raftsim/cmd/simrun/cli"`, want: "go run -C sim . init ci github"},
		{file: "sim/cluster.toml", want: "add --cluster sim"},
		{file: "core_test.go", want: "cli.Run"},
		{file: "copy/raft/raft.go", want: "<nil>"},
	} {
		j := shopJob()
		j.OnlyBuiltin = true
		_, err := Engines()[0].Write(repository(t, "go.mod", "module shop\n", "copy/go.mod", "module raftsim\n", c.file, c.text), j)
		contains(t, fmt.Sprint(err), c.want)
	}
}

func TestJobsHaveTheBinary(t *testing.T) {
	root := repository(t, "go.mod", "module shop\n", ".gitignore", "bin\n", "bin/server", "", "server.sh", "")
	if err := os.Remove(filepath.Join(root, ".git/HEAD")); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("git", "init", root).CombinedOutput(); err != nil {
		t.Skipf("git: %v\n%s", err, out)
	}
	j := shopJob()
	for _, name := range []string{"redis-server", t.TempDir(), "bin/server"} {
		j.Needs = []subject.Need{{Name: "server.sh", Dir: root}, {Name: name, Dir: root}}
		_, err := Engines()[0].Write(root, j)
		contains(t, fmt.Sprint(err), "needs "+name+",", "--install")
	}
	j.Install = "make -C 'the server'"
	if _, err := Engines()[0].Write(root, j); err != nil {
		t.Fatal(err)
	}
	contains(t, read(t, root, script.path), "\ninstall='make -C ")
}
