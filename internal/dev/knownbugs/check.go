package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// check reports whether the case of a bug shows it on its version, and whether the fixed release is free of it. A change
// of the code can move a run away from the bug, so that release also gets similar runs. Their count on the version with
// the bug says how much this proves.
func (o *options) check(ctx context.Context, s *system, b *bug, out io.Writer) (ok bool, err error) {
	t := b.target(s)
	subject, f, err := t.open(&b.Case, true)
	if err != nil {
		return false, err
	}
	c := f.Case
	r, err := subject.run(c, scenarios.RunOptions{Record: true})
	if err == nil && o.verbose {
		err = r.recordEvents()
	}
	if err != nil {
		return false, err
	}
	for _, line := range r.events {
		fmt.Fprintln(out, line)
	}
	identity, lacks, err := b.hitIn(r)
	if identity == "" {
		r.complain(out, fmt.Sprintf("%s: %s does not show it on %s: %s", b.ID, b.Case, subject.version, lacks))
		return false, err
	}
	if b.Fixed == "" {
		fmt.Fprintf(out, "ok    %s: the case shows it on %s\n", b.ID, subject.version)
		return true, nil
	}
	if c.Base.Noisy {
		c = c.Explicit(r.result.Recorded)
	}
	before, err := subject.countHits(ctx, b, c, 1, o.similar)
	if err != nil {
		return false, err
	}
	t.version = b.Fixed
	fixed, _, err := t.open(&b.Case, true)
	if err != nil {
		return false, err
	}
	after, err := fixed.countHits(ctx, b, c, 0, o.similar)
	if err != nil {
		return false, err
	}
	word := "ok  "
	if after.hits > 0 {
		word = "FAIL"
	}
	fmt.Fprintf(out, "%s  %s: the case and %d similar runs show it %d times on %s, and %d times on %s\n", word, b.ID, o.similar, before.hits+1, subject.version, after.hits, fixed.version)
	if after.sameRule > 0 {
		fmt.Fprintf(out, "      on %s, %d of them break the same rule without the sign\n", fixed.version, after.sameRule)
	}
	if after.unclear > 0 {
		fmt.Fprintf(out, "      on %s, %d of them break another rule or are inconclusive, which makes the check weak\n", fixed.version, after.unclear)
	}
	idle, err := fixed.idleFaults(c)
	for _, line := range idle {
		fmt.Fprintf(out, "      on %s, this fault does not take effect, which makes the check weak: %s\n", fixed.version, line)
	}
	return after.hits == 0, err
}

// complain writes why a case fails, and the violations that its run has.
func (r *trial) complain(out io.Writer, problem string) {
	fmt.Fprintln(out, "FAIL ", problem)
	for _, v := range r.violations {
		fmt.Fprintf(out, "      the run has %s: %s\n", v.Identity(), v.Detail)
	}
}

// idleFaults returns the lines of the faults of a case that its run lacks. Another release may not have their places.
func (s *subject) idleFaults(c *scenarios.Case) (lines []string, err error) {
	v, err := s.catalogue.Vocabulary(c.Scenario)
	if err != nil {
		return nil, err
	}
	r, err := s.run(c, scenarios.RunOptions{})
	if err == nil {
		err = r.recordEvents()
	}
	if err != nil {
		return nil, err
	}
	struck := r.faultsBefore(v, sim.Never)
	for _, d := range c.Overrides {
		if v.Class(d) == sim.ClassFault && !struck[d.Key] {
			lines = append(lines, v.Line(d))
		}
	}
	return lines, nil
}

// tally has the runs that show a bug, those that only break a rule of its signs, and the others that do not pass.
type tally struct{ hits, sameRule, unclear int }

// countHits makes the similar runs with these numbers.
func (s *subject) countHits(ctx context.Context, b *bug, c *scenarios.Case, first, last uint64) (t tally, err error) {
	v, err := s.catalogue.Vocabulary(c.Scenario)
	for n := first; n <= last && err == nil; n++ {
		var r *trial
		var identity string
		if r, err = s.run(similar(v, c, n), scenarios.RunOptions{}); err == nil {
			identity, _, err = b.hitIn(r)
		}
		switch err = cmp.Or(ctx.Err(), err); {
		case err != nil:
		case identity != "":
			t.hits++
		case b.mayShowIn(r):
			t.sameRule++
		case r.result.Verdict != scenarios.Pass:
			t.unclear++
		}
	}
	return t, err
}

// similar returns a case with the same faults and operations; with n = 0, the case itself. Syncs take another time, and each
// fault comes up to 10 ms later. With an even n, processes also get other random numbers, which can elect another leader.
func similar(v *sim.Vocabulary, c *scenarios.Case, n uint64) *scenarios.Case {
	if n == 0 {
		return c
	}
	other, words := *c, sim.KnobWords(n, "similar run")
	other.Options.Disk.SyncLatency = c.Options.Disk.SyncLatency * time.Duration(words.Between(900, 1100)) / 1000
	other.Overrides = slices.Clone(c.Overrides)
	most := int64(10*time.Millisecond) >> words.Between(0, 8)
	for i, d := range other.Overrides {
		switch spec, value := v.Spec(d.Key.Purpose()), &other.Overrides[i].Value; {
		case spec.Timed:
			value.At += words.Between(0, most)
		case spec.Name == "schedule" && n%2 == 0:
			value.N = words.Between(1, 1<<30)
		}
	}
	return &other
}
