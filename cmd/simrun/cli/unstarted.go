package cli

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/subject"
	"raftsim/internal/store/night"
	"raftsim/scenarios"
)

// noteAttempt tells the store of a command line that a campaign is about to start. It reads the words itself, because
// the parser stops at the first wrong flag.
func noteAttempt(args []string) {
	values := make(map[string]string) // by flag
	for i, word := range args {
		flag, value, isJoined := strings.Cut(word, "=")
		name := strings.TrimLeft(flag, "-") // the command test also takes one dash
		if name == flag {
			continue
		}
		if name == "help" || name == "h" {
			return
		}
		if name == "args" { // the other words are for Go tests
			break
		}
		if !isJoined && i+1 < len(args) {
			value = args[i+1]
		}
		values[name] = value
	}
	if dir := values["store"]; dir != "" {
		night.NoteAttempt(dir, values["night"], time.Now())
	}
}

func takesStore(cmd *cobra.Command) bool { return cmd.Flags().Lookup("store") != nil }

// noteUnstarted tells the store of a command that its campaign could not start, because of the code or the files under test.
func (a *app) noteUnstarted(cmd *cobra.Command, failed error) {
	dir, name := cmd.Flags().Lookup("store"), cmd.Flags().Lookup("night")
	hasStore := dir != nil && name != nil && dir.Changed
	isOfSubject := errors.As(failed, new(*subject.BuildError)) || errors.As(failed, new(*scenarios.FileError))
	if !hasStore || !isOfSubject {
		return
	}
	problem := fmt.Sprintf("it could not start: %.300s", strings.Join(strings.Fields(a.Paths().Text(failed.Error())), " "))
	if err := night.NoteUnstarted(dir.Value.String(), name.Value.String(), cmd.Flags().Changed("shard"), time.Now(), a.Code(), problem); err != nil {
		a.Complain(err)
	}
}
