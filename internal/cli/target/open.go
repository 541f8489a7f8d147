package target

import (
	"cmp"
	"fmt"

	"raftsim/internal/cli/subject"
)

// Open asks Options.Source what the command tests, and makes that the subject of all later steps.
func (t *Target) Open(r subject.Request) error {
	if t.source == nil {
		return nil
	}
	r.Command = t.cmd
	s, err := t.openSubject(r)
	if err != nil {
		return err
	}
	t.subject, t.cat = *s, t.own
	if t.NeedsCall() {
		t.cat = s.Catalogue
	}
	t.call = t.console.Paths().Text(shellCall(s.Call, cmp.Or(t.command, t.console.Name())))
	return nil
}

// CompileFor compiles the programs that runs of these scenarios need. That can take minutes, so it checks the names first.
func (t *Target) CompileFor(names ...string) error {
	for _, name := range names {
		if _, err := t.cat.Lookup(name); err != nil {
			return err
		}
	}
	return t.Open(subject.Request{Runs: true})
}

// WithUnused begins an error about a rule with the subject that the user may have meant, which has other rules.
func (t *Target) WithUnused(err error) error {
	if t.subject.Unused == "" {
		return err
	}
	return fmt.Errorf("%s (without that: %w)", t.subject.Unused, err)
}
