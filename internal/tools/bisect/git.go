package bisect

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// leaveCheckout sets the environment of all commands of the search. It drops the variables that
// would lead git or go from the worktree back to the user's checkout. git sets some of them for hooks
// and aliases.
func (s *search) leaveCheckout() error {
	s.env = os.Environ()
	local, err := s.git("", "rev-parse", "--local-env-vars")
	if err != nil {
		return err
	}
	names := strings.Fields(local)
	s.env = slices.DeleteFunc(s.env, func(variable string) bool {
		name, value, _ := strings.Cut(variable, "=")
		return slices.Contains(names, name) || name == "GOWORK" && value != "off"
	})
	return nil
}

// command returns a command of the search that runs in dir; "" is the working directory.
func (s *search) command(dir, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.ctx, name, args...)
	cmd.Dir, cmd.Env = dir, slices.Clone(s.env)
	if dir != "" {
		cmd.Env = append(cmd.Env, "PWD="+dir)
	}
	return cmd
}

// gitError is a git command that failed.
type gitError struct {
	args   []string
	output string
}

func (e *gitError) Error() string { return "git " + e.args[0] + ": " + firstLine([]byte(e.output)) }

func (s *search) git(dir string, args ...string) (string, error) {
	cmd := s.command(dir, "git", args...)
	cmd.Env = append(cmd.Env, "LC_ALL=C", "LANGUAGE=C", "GIT_TERMINAL_PROMPT=0")
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	switch {
	case s.ctx.Err() != nil:
		return "", s.ctx.Err()
	case errors.As(err, &exit):
		return "", &gitError{args, string(out)}
	case err != nil:
		return "", err
	}
	return strings.TrimSpace(string(out)), nil
}
