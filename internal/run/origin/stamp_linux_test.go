package origin

import (
	"bytes"
	"os"
	"os/exec"
	"testing"
)

func TestOnlyCodeChangesAnUnstampedProgram(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	const script = `unset $(git rev-parse --local-env-vars); mkdir -p m; cd m; git init; echo module m >go.mod; echo go 1.26 >>go.mod
		echo "package main; func main() { println($0) }" >m.go; git add .
		git -c user.name=a -c user.email=a@example.com commit --allow-empty -m next; GOWORK=off go build -buildvcs=true -o ../program`
	build := func(number string) string {
		c := exec.Command("sh", "-ec", script, number)
		c.Dir = dir
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		program, err := os.Open(dir + "/program")
		if err != nil {
			t.Fatal(err)
		}
		defer program.Close()
		var content bytes.Buffer
		if err := CopyUnstamped(&content, program); err != nil {
			t.Fatal(err)
		}
		return content.String()
	}
	first := build("1")
	if build("1") != first {
		t.Error("a commit alone has changed the program")
	}
	if build("2") == first {
		t.Error("an edit has not changed the program")
	}
}
