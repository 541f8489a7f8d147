package workload

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/raft/client"
	"raftsim/raft/statemachine"
)

// Validator is an Application that can check itself before a run.
type Validator interface{ Validate() error }

// IsWord reports whether s is a valid name in files, commands and options: letters, digits, '-',
// '_' and '.', with a letter or a digit first.
func IsWord(s string) bool {
	for i, r := range s {
		plain := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
		if !plain && (i == 0 || !strings.ContainsRune("-_.", r)) {
			return false
		}
	}
	return s != ""
}

// Validate returns an error of one sentence if a is incomplete or invalid. It calls Machine once.
//
// The text of a choice is part of a line of a seed file. It must be printable, must not begin or
// end with a space, and must not contain " after " (the pause follows it) or "//" (a comment
// follows it).
func (a *Custom) Validate() (err error) {
	if a == nil {
		return errors.New("the application is a nil *workload.Custom")
	}
	if _, err := a.check(); err != nil {
		return err
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("function Machine of application %q panicked: %v", a.AppName, p)
		}
	}()
	machine := a.Machine()
	if machine == nil {
		return fmt.Errorf("function Machine of application %q returned nil", a.AppName)
	}
	for i := range a.Choices {
		if _, ok := machine.(statemachine.Reader); a.Choices[i].Read && !ok {
			return fmt.Errorf("choice %d of application %q (%q) is a Read, but its machine (%T) is not a statemachine.Reader: add the method Query, or leave out Read to read through the log", i+1, a.AppName, a.Choices[i].Text, machine)
		}
	}
	return nil
}

// check is Validate without calls of user code. It returns the sum of the weights.
func (a *Custom) check() (weights uint64, err error) {
	switch {
	case a.AppName == "":
		return 0, errors.New("the application needs an AppName")
	case !IsWord(a.AppName):
		return 0, fmt.Errorf("AppName %q must be one word of letters, digits, '-', '_' and '.'", a.AppName)
	case a.Machine == nil:
		return 0, fmt.Errorf("application %q needs a Machine", a.AppName)
	case a.Model == nil:
		return 0, fmt.Errorf("application %q needs a Model", a.AppName)
	case len(a.Choices) == 0:
		return 0, fmt.Errorf("application %q needs Choices", a.AppName)
	}
	for i, machine := range a.Upgrades {
		if machine == nil {
			return 0, fmt.Errorf("upgrade %d of application %q is nil", i+1, a.AppName)
		}
	}
	if v, ok := a.Model.(checker.Validator); ok {
		if err := v.Validate(); err != nil {
			return 0, fmt.Errorf("application %q: %w", a.AppName, err)
		}
	}
	write := false
	for i := range a.Choices {
		c := &a.Choices[i]
		if err := c.check(); err != nil {
			return 0, fmt.Errorf("choice %d of application %q %w", i+1, a.AppName, err)
		}
		for j := range a.Choices[:i] {
			if a.Choices[j].Text == c.Text {
				return 0, fmt.Errorf("choices %d and %d of application %q have the same Text, %q", j+1, i+1, a.AppName, c.Text)
			}
		}
		if weights+c.Weight < weights {
			return 0, fmt.Errorf("the weights of the choices of application %q add up to more than 64 bits hold", a.AppName)
		}
		write = write || c.Write
		weights += c.Weight
	}
	switch {
	case !write:
		return 0, fmt.Errorf("application %q needs a choice with Write: a run ends with a write by every client", a.AppName)
	case weights == 0:
		return 0, fmt.Errorf("application %q needs a choice with a Weight above 0", a.AppName)
	}
	return weights, nil
}

func (c *Choice) check() error {
	control := func(r rune) bool { return r < ' ' || r == 0x7f }
	switch {
	case c.Text == "":
		return errors.New("needs a Text")
	case strings.TrimSpace(c.Text) != c.Text || strings.ContainsFunc(c.Text, control) || strings.Contains(c.Text, " after ") || strings.Contains(c.Text, "//"):
		return fmt.Errorf("has an invalid Text, %q: it must not have a space at either end, a control character, \" after \" or \"//\"", c.Text)
	case c.readsLike():
		return fmt.Errorf("(%q) has a Text that ends like a read outside the log", c.Text)
	case c.Read && c.Write:
		return fmt.Errorf("(%q) is both Read and Write", c.Text)
	case c.Command != nil && c.CommandAfter != nil:
		return fmt.Errorf("(%q) has both Command and CommandAfter: set one", c.Text)
	case c.Command == nil && c.CommandAfter == nil:
		return fmt.Errorf("(%q) needs a Command", c.Text)
	case c.Output == nil:
		return fmt.Errorf("(%q) needs an Output", c.Text)
	}
	return nil
}

// readsLike reports whether the text ends like that of a read outside the log.
func (c *Choice) readsLike() bool {
	all := ways()
	return slices.ContainsFunc(all[:], func(read client.ReadKind) bool { return strings.HasSuffix(c.Text, suffix(read)) })
}
