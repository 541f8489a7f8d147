package campaign

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/store/plaindata"
	"raftsim/scenarios"
	"raftsim/sim"
)

// state is Checkpoint.State: all that a collector knows about the runs before Next. It has no seed files. A
// resumed campaign keeps its findings again, which completes the files that were cut off.
type state struct {
	Summary  Summary // without its errors, files and known entries
	Next     uint64
	Used     time.Duration
	Today    int64 // team.today in Unix seconds
	Complete bool  // no runs are left
	Digest   sim.Digest
	Failures []savedError
	Refused  []savedError // the first case
	Known    []KnownUse   // without the entries
	Hits     [][]hit
	Usual    fingerprint.Usual
	Passing  fingerprint.Passing
	Searched []string
	Spent    spending
	Lessons  lessons
}

// savedError is a RunError as plain data. It keeps the types that decide about exit codes.
type savedError struct {
	Scenario string
	Seed     uint64
	Kind     errorKind
	Text     string
	Stack    []byte
	Hang     HangError
}

type errorKind uint8

const (
	kindMistake errorKind = iota
	kindPanic
	kindHang
	kindBroken
	kindDiverged
)

func saveError(scenario string, seed uint64, err error) savedError {
	e := savedError{Scenario: scenario, Seed: seed, Text: err.Error()}
	if p, ok := errors.AsType[*PanicError](err); ok {
		e.Kind, e.Text, e.Stack = kindPanic, fmt.Sprint(p.Value), p.Stack
	} else if h, ok := errors.AsType[*HangError](err); ok {
		e.Kind, e.Hang = kindHang, *h
	} else if b, ok := errors.AsType[*scenarios.BrokenError](err); ok {
		e.Kind, e.Text = kindBroken, b.Problem
	} else if d, ok := errors.AsType[*DivergedError](err); ok {
		e.Kind, e.Text = kindDiverged, d.Cause
	}
	return e
}

func (e *savedError) err() error {
	switch e.Kind {
	case kindPanic:
		return &PanicError{Value: e.Text, Stack: e.Stack}
	case kindHang:
		return &e.Hang
	case kindDiverged:
		return &DivergedError{Scenario: e.Scenario, Seed: e.Seed, Cause: e.Text}
	case kindBroken:
		return &scenarios.BrokenError{Problem: e.Text}
	}
	return errors.New(e.Text)
}

func (c *collector) state(used time.Duration) []byte {
	t, s := c.team, c.summary
	st := state{
		Summary: *s, Next: c.next, Used: used, Today: t.today.Unix(), Digest: c.digest, Hits: c.hits, Usual: c.usual, Searched: c.searched,
		Passing: c.passing, Spent: c.spent, Lessons: c.lessons,
		Complete: c.complete || c.working == 0 && len(c.held) == 0 && !t.cut.Load(),
	}
	for _, e := range s.Failures {
		st.Failures = append(st.Failures, saveError(e.Scenario, e.Seed, e.Err))
	}
	if e := s.Refused.First; e != nil {
		st.Refused = []savedError{saveError(e.Scenario, e.Seed, e.Err)}
	}
	for _, u := range s.Known {
		u.KnownEntry = KnownEntry{}
		st.Known = append(st.Known, u)
	}
	plain := &st.Summary
	plain.Failures, plain.Refused.First, plain.Known, plain.Kept, plain.catalogue = nil, nil, nil, nil, nil
	return plaindata.Encode(&st)
}

// essence returns the part of a finding's result that its report and its seed file need.
func essence(r *scenarios.Result) scenarios.Result {
	return scenarios.Result{
		Verdict: r.Verdict, Signature: r.Signature, Violations: withoutRepeats(r.Violations), Known: withoutRepeats(r.Known), Digest: r.Digest, Steps: r.Steps,
		InOrder: r.InOrder, EndedEarly: r.EndedEarly, Recorded: r.Recorded,
	}
}

func withoutRepeats(all []checker.Violation) []checker.Violation {
	all = slices.Clone(all)
	for i := range all {
		all[i].Repeats = ""
	}
	return all
}

// resume goes on from the checkpoint of the journal, if there is one.
func (c *collector) resume() error {
	t := c.team
	if t.config.Journal == nil {
		return nil
	}
	var data []byte
	if data, t.saveEvery = t.config.Journal.Resume(); data == nil {
		return nil
	}
	st, err := plaindata.Decode[state](data)
	if err == nil && !st.fits(c.summary) {
		err = errors.New("it is from another campaign")
	}
	if err != nil {
		return fmt.Errorf("cannot resume from the checkpoint, because %w: to begin again, name another night", err)
	}
	fresh, s := *c.summary, c.summary
	*s = st.Summary
	s.Workers, s.catalogue, s.Known = fresh.Workers, fresh.catalogue, st.Known
	s.Interrupted, s.ShrinkCut = false, false
	for i := range s.Known {
		s.Known[i].KnownEntry = fresh.Known[i].KnownEntry
	}
	for _, e := range st.Refused {
		s.Refused.First = &RefusedError{Scenario: e.Scenario, Seed: e.Seed, Err: e.err()}
	}
	for _, e := range st.Failures {
		failure := &RunError{Scenario: e.Scenario, Seed: e.Seed, Err: e.err()}
		s.Failures = append(s.Failures, *failure)
		c.fail(0, failure) // before all runs that follow
	}
	for i, f := range s.Findings {
		c.kinds[f.Identity] = i
		if f.Count = 1; c.keeper != nil {
			c.queue = append(c.queue, found{Finding: f, result: &st.Hits[i][0].Result, isBehind: st.Hits[i][0].IsBehind})
		}
	}
	_, c.virtual = s.Work()
	c.next, c.digest, c.errors, c.hits, c.searched, c.complete = st.Next, st.Digest, int(s.Failed), st.Hits, st.Searched, st.Complete
	c.usual, c.passing = st.Usual, st.Passing
	c.spent, c.lessons = st.Spent, st.Lessons
	c.setCauses(st.Lessons.Causes)
	t.next.Store(st.Next)
	t.before, t.today = st.Used, time.Unix(st.Today, 0)
	t.stop.Store(st.Complete || s.Stopped || s.Failed >= errorsMost ||
		slices.ContainsFunc(st.Failures, func(e savedError) bool { return e.Kind == kindMistake || e.Kind == kindDiverged }))
	return nil
}

// fits reports whether the state belongs to the campaign with this empty summary.
func (st *state) fits(fresh *Summary) bool {
	s := &st.Summary
	return slices.Equal(s.Scenarios, fresh.Scenarios) && s.Seeds == fresh.Seeds && s.Shard.alone() == fresh.Shard.alone() &&
		len(s.Totals) == len(fresh.Totals) && len(st.Known) == len(fresh.Known) && len(st.Hits) == len(s.Findings) &&
		!slices.ContainsFunc(st.Hits, func(hits []hit) bool { return len(hits) == 0 })
}
