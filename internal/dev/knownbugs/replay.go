package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// replayAll replays the selected cases. A file that no list names is a failure, because no command would check it.
func (o *options) replayAll(ctx context.Context, out io.Writer) (bool, error) {
	o.subjects = make(map[string]*subject)
	ok, err := o.eachCase(ctx, out, (*system).rows, o.replay)
	for _, s := range o.systems {
		if !o.selects(s, nil) {
			continue
		}
		for _, name := range s.unlisted() {
			ok = false
			fmt.Fprintf(out, "FAIL  %s: bugs.toml does not name this file\n", name)
		}
	}
	return ok, err
}

// replay reports whether a case shows the finding that its file records, and whether a sign of its row fits the run.
// Like simrun, it takes the version and the flags from the file.
func (o *options) replay(ctx context.Context, s *system, b *bug, out io.Writer) (ok bool, err error) {
	name := filepath.Join(s.dir, b.Case)
	build := fmt.Sprint(s.name, flagsIn(name))
	if o.subjects[build] == nil {
		if o.subjects[build], _, err = (target{system: s}).open(&b.Case, true); err != nil {
			return false, err
		}
	}
	subject := o.subjects[build]
	f, err := campaign.Read(subject.catalogue, name)
	if err != nil {
		return false, err
	}
	r, err := subject.run(f.Case, scenarios.RunOptions{Record: true})
	if err != nil {
		return false, err
	}
	identity, lacks, err := r.showsCase(f, b)
	if identity == "" && err == nil && o.renew {
		var moved *trial
		moved, identity, err = subject.findMoved(ctx, f, b, o.similar)
		r = cmp.Or(moved, r)
	}
	if identity == "" {
		r.complain(out, fmt.Sprintf("%s does not show %s: %s", name, b.ID, lacks))
		return false, err
	}
	note := ""
	if o.renew {
		note, err = " (renewed)", r.renew(name, identity, r.made != f.Case)
	} else if r.digest != f.Expect.Digest {
		note = " (in another run than the recorded one)"
	}
	fmt.Fprintf(out, "ok    %s: %s%s\n", name, identity, note)
	return true, err
}

// showsCase returns the identity of the finding of a seed file, if the run has it and a sign of its row fits.
func (r *trial) showsCase(f *scenarios.SeedFile, b *bug) (identity, lacks string, err error) {
	campaign.Rename(f, r.violations)
	own := r.violationsOf(f.Expect.Identity)
	switch {
	case len(own) == 0:
		return "", fmt.Sprintf("the run lacks the recorded finding %q", f.Expect.Identity), nil
	case len(b.Sign) == 0:
		return own[0].Identity(), "", nil
	}
	return firstFit(b.Sign, r, own)
}

// findMoved returns the first similar run that shows the case of a seed file, or nil.
func (s *subject) findMoved(ctx context.Context, f *scenarios.SeedFile, b *bug, runs uint64) (*trial, string, error) {
	v, err := s.catalogue.Vocabulary(f.Case.Scenario)
	if err != nil {
		return nil, "", err
	}
	for n := uint64(1); n <= runs && ctx.Err() == nil; n++ {
		r, err := s.run(similar(v, f.Case, n), scenarios.RunOptions{Record: true})
		if err != nil {
			return nil, "", err
		}
		if identity, _, err := r.showsCase(f, b); identity != "" || err != nil {
			return r, identity, err
		}
	}
	return nil, "", ctx.Err()
}

var similarLine = regexp.MustCompile(`(?m)^# similar runs that fail:.*\n`)

// renew replaces the description and the result in the seed file of the run. It keeps the note of a shrink, and a share of
// today's similar runs. It also keeps the case, unless that has moved or is of an older version.
func (r *trial) renew(name, identity string, hasMoved bool) error {
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	stored, err := r.catalogue.ParseSeedFile(name, text)
	if err != nil {
		return err
	}
	fresh, err := campaign.TextOf(r.catalogue, r.made, r.result, identity, filepath.ToSlash(name), hints)
	if err != nil {
		return err
	}
	at := func(file []byte, line string) int { return bytes.Index(file, []byte("\n"+line)) }
	const head, body, result = "Broke: ", "-- case.toml --", "-- expect --"
	if at(text, head) < 0 {
		return fmt.Errorf("%s: no line begins with %q: write the file with simrun", name, head)
	}
	if stored.Expect.Similar.Runs > 0 {
		fresh = append(fresh, similarLine.Find(text)...)
	}
	lines := text[at(text, body):at(text, result)]
	if hasMoved || stored.Case.IsOlder() {
		lines = fresh[at(fresh, body):at(fresh, result)]
	}
	text = slices.Concat(text[:at(text, head)], fresh[at(fresh, head):at(fresh, body)], lines, fresh[at(fresh, result):])
	return campaign.WriteFile(name, text, true)
}
