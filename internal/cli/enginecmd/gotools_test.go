//go:build linux && amd64

package enginecmd

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// toolOfGo returns a program that the stage gotools of .ci/prerelease has built.
func toolOfGo(t *testing.T, name string) string {
	folder := os.Getenv("RAFTSIM_GO_TOOLS")
	if folder == "" {
		t.Skip("it runs in .ci/prerelease gotools")
	}
	return folder + "/" + name
}

func TestDelveReadsALocalVariable(t *testing.T) {
	delve := toolOfGo(t, "dlv")
	enterChannels(t)
	file := smallCaseOf(t, "-run Sum")
	defer func(old io.Reader) { keyboard = old }(keyboard)
	for _, flag := range []string{"--debug 0.000000", "--stop-at violation"} {
		var out, notes strings.Builder
		var debugger *exec.Cmd
		var said io.Reader
		keyboard = user(func() {
			attach := regexp.MustCompile(`dlv attach (\d+) --init '(.*)'`).FindStringSubmatch(notes.String())
			debugger = exec.Command(delve, "attach", attach[1], "--init", attach[2], "--allow-non-terminal-interactive")
			debugger.Stdin = strings.NewReader("break a_test.go:20\ncontinue\nlocals\nclearall\nexit\nn\n")
			said, debugger.Stderr = must(debugger.StdoutPipe()), os.Stderr
			must(0, debugger.Start())
			awaitText(said, "Breakpoint 1 set")
		})
		code := runSimrun(strings.Fields("replay "+file+" "+flag), &out, &notes)
		if code != cli.ExitViolation || debugger == nil || !strings.Contains(out.String(), "reproduced") {
			t.Fatalf("%s: exit code %d\n%s%s", flag, code, &notes, &out)
		}
		text := string(must(io.ReadAll(said)))
		if err := debugger.Wait(); !strings.Contains(text, "sum = 1") || !strings.Contains(text, "a debugger stops here") {
			t.Errorf("%s: Delve ends with %v:\n%s", flag, err, text)
		}
	}
}

func awaitText(r io.Reader, text string) {
	for seen := new(bytes.Buffer); !strings.Contains(seen.String(), text); {
		must(io.CopyN(seen, r, 1))
	}
}

func TestGotestsumRepeatsAFailure(t *testing.T) {
	gotestsum, program := toolOfGo(t, "gotestsum"), toolOfGo(t, "simrun")
	enterChannels(t)
	flags := "--rerun-fails=1 --raw-command -- " + program + " test -json --shrink 0 -count 4 -run Stop|EvenPort"
	out, err := exec.Command(gotestsum, strings.Fields(flags)...).CombinedOutput()
	if err == nil || !bytes.Contains(out, []byte("TestStop (re-run 1)")) {
		t.Errorf("%v:\n%s", err, out)
	}
}
