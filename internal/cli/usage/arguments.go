// Package usage refuses wrong command lines, and has the flags that several commands share.
package usage

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/sim"
)

// UnknownCommand returns the error for a name that root has no command for.
func UnknownCommand(root *cobra.Command, name string) error {
	var names []string
	for _, c := range root.Commands() {
		names = append(names, c.Name())
	}
	if near := sim.Nearest(name, names); near != "" {
		return fmt.Errorf("unknown command %q: did you mean %q?", name, near)
	}
	return fmt.Errorf("unknown command %q: see %s --help", name, root.CommandPath())
}

// Exactly refuses any number of arguments but n. The text what describes them.
func Exactly(n int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == n {
			return nil
		}
		if n == 0 {
			return fmt.Errorf("%s takes no arguments, not %q", cmd.CommandPath(), strings.Join(args, " "))
		}
		return fmt.Errorf("%s needs %s, not %d arguments", cmd.CommandPath(), what, len(args))
	}
}

// NotNegative refuses a time limit that is not positive.
func NotNegative(name string, d time.Duration) error {
	if d < 0 {
		return errors.New("--" + name + ": must not be negative")
	}
	return nil
}
