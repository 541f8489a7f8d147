package target

import (
	"io"
	"testing"

	"raftsim/internal/cli/console"
	"raftsim/internal/command/subject"
)

// The commands in reports begin with all that the program needs.
func TestCommandsNameWhatTheProgramNeeds(t *testing.T) {
	con := console.New("simrun-hosted", io.Discard, io.Discard)
	call := &subject.Call{Environment: []string{"PROGRAM_MODE=two words"}, Arguments: []string{"--program", "my node"}}
	for _, c := range []struct{ command, want string }{
		{"", `PROGRAM_MODE="${PROGRAM_MODE?}" simrun-hosted --program 'my node'`},
		{"go run ./hosted", `PROGRAM_MODE="${PROGRAM_MODE?}" go run ./hosted --program 'my node'`},
	} {
		if got := New(con, nil, Program{Command: c.command, Call: call}).Program(); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
