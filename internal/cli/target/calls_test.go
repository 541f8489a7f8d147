package target

import (
	"testing"

	"raftsim/internal/cli/subject"
)

// The commands in reports begin with all that the program needs.
func TestCommandsNameWhatTheProgramNeeds(t *testing.T) {
	call := subject.Call{Arguments: []string{"--cluster", "my node"}}
	for command, want := range map[string]string{
		"simrun":          "simrun --cluster 'my node'",
		"go run ./simrun": "go run ./simrun --cluster 'my node'",
	} {
		if got := shellCall(call, command); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
