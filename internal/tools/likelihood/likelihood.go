// Package likelihood finds out when a violation was decided. It repeats a failing run up to a
// moment, lets chance decide everything from there on, and counts how often the violation follows.
// It does so for many moments of the run.
//
// Chance is what the options of the case allow: the rates of faults, the operations of clients,
// election timeouts. A case that was shrunk has few faults left, so the case as a campaign found it
// says more.
//
// The seeds of the continuations are always the same. So are the results, on any machine and with
// any number of workers.
package likelihood

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"raftsim/checker"
	"raftsim/internal/cores/watch/facts"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Config has the settings of a measurement. The last three fields have defaults, which a zero value
// selects.
type Config struct {
	Catalogue *scenarios.Catalogue
	Case      *scenarios.Case // its run breaks a rule
	Signature string          // of the rule; "" for the one that names the run
	Points    int             // moments, evenly distributed over the steps until the violation; default 20
	Runs      int             // continuations from each moment; default 20
	Workers   int             // runs at the same time; default: one for each core
}

// Point is one moment.
type Point struct {
	Step     uint64   `json:"step"` // the last one that is as in the failing run
	At       sim.Time `json:"at_ns"`
	Violated int      `json:"violated"` // continuations that broke the rule
	Runs     int      `json:"runs"`
}

// Share returns the fraction of the continuations that broke the rule.
func (p *Point) Share() float64 { return float64(p.Violated) / float64(max(p.Runs, 1)) }

// Result says when the violation was decided.
type Result struct {
	Signature string  `json:"signature"`
	Points    []Point `json:"points"` // by step; the first is the beginning of the run, the last one the violation
	// Decided is the first step after which most continuations break the rule, at every later
	// moment too. Before is the likelihood one step earlier. Events are the disturbances that
	// struck between the two, and at the end the step itself. Decided is nil if the violation was
	// likely from the beginning, or never.
	Decided *Point   `json:"decided,omitempty"`
	Before  *Point   `json:"before,omitempty"`
	Events  []string `json:"events,omitempty"`
	// From and To are the times between which the violation became likely little by little. They
	// are 0 if a step decided it.
	From sim.Time `json:"from_ns,omitempty"`
	To   sim.Time `json:"to_ns,omitempty"`
}

// ErrPasses says that the run of the case does not break the rule.
var ErrPasses = errors.New("the run does not show the violation: there is nothing to measure")

// Measure runs the continuations. When ctx is done it returns the error of ctx.
func Measure(ctx context.Context, c Config) (*Result, error) {
	c.Points, c.Runs = max(c.Points, 0), max(c.Runs, 0)
	c.Points = cmp.Or(c.Points, 20)
	c.Runs = cmp.Or(c.Runs, 20)
	if c.Workers <= 0 {
		c.Workers = runtime.GOMAXPROCS(0)
	}
	m := &measurement{ctx: ctx, config: &c, asked: make(map[sim.Key]sim.Time)}
	for range c.Workers {
		runner := scenarios.NewRunner(c.Catalogue)
		defer runner.Forget()
		m.runners = append(m.runners, runner)
	}
	if err := m.begin(); err != nil {
		return nil, err
	}
	r := &Result{Signature: m.signature}
	last := len(m.steps) - 1
	for i := range c.Points + 1 {
		p, err := m.at(last * i / c.Points)
		if err != nil {
			return nil, err
		}
		if n := len(r.Points); n == 0 || r.Points[n-1].Step != p.Step {
			r.Points = append(r.Points, p)
		}
	}
	return r, m.decide(r)
}

// measurement is the state of Measure.
type measurement struct {
	ctx       context.Context
	config    *Config
	runners   []*scenarios.Runner // one for each worker
	signature string
	recorded  []sim.Disturbance    // the run, written down
	asked     map[sim.Key]sim.Time // when the run asked about a subject
	steps     []sim.Time           // when each step until the violation took place; the first entry is the beginning
}

// begin makes the failing run and writes it down.
func (m *measurement) begin() error {
	c := m.config
	res, err := m.runners[0].Run(c.Case, scenarios.RunOptions{
		Record: true, RecordCalm: true, Tracer: m, Stop: stopper{m.ctx}, Subjects: m,
	})
	if err != nil {
		return err
	}
	if m.signature = c.Signature; m.signature == "" {
		m.signature = res.Signature
	}
	at := slices.IndexFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == m.signature })
	if m.signature == "" || at < 0 {
		return ErrPasses
	}
	m.recorded = res.Recorded
	m.steps = m.steps[:min(uint64(len(m.steps)), res.Violations[at].Step)]
	m.steps = slices.Insert(m.steps, 0, 0)
	return nil
}

// Step implements sim.Tracer.
func (m *measurement) Step(_ uint64, ev sim.Event, _ []byte, _ uint64) {
	m.steps = append(m.steps, ev.At)
}

// Asked implements sim.SubjectListener.
func (m *measurement) Asked(k sim.Key, at sim.Time, _ uint64) { m.asked[k] = at }

// at counts the violations after a step of the failing run.
func (m *measurement) at(step int) (Point, error) {
	p := Point{Step: uint64(step), At: m.steps[step], Runs: m.config.Runs}
	until := p.At + 1
	if step == 0 {
		until = 0
	}
	violated := make([]bool, p.Runs)
	errs := make([]error, len(m.runners))
	var done sync.WaitGroup
	for worker, r := range m.runners {
		done.Go(func() {
			for i := worker; i < p.Runs && errs[worker] == nil; i += len(m.runners) {
				violated[i], errs[worker] = m.continues(r, until, uint64(i+1))
			}
		})
	}
	done.Wait()
	for _, yes := range violated {
		if yes {
			p.Violated++
		}
	}
	return p, errors.Join(errs...)
}

// continues reports whether a run breaks the rule that is as the failing one before a time, and the
// noise of a seed after it.
func (m *measurement) continues(r *scenarios.Runner, until sim.Time, seed uint64) (bool, error) {
	c := *m.config.Case.Explicit(m.recorded)
	c.Base, c.Masks, c.ListedOperations = scenarios.Base{Noisy: true, Seed: seed}, nil, false
	if until > 0 {
		c.Masks = []sim.Mask{{Until: until}}
	}
	c.Overrides = slices.DeleteFunc(c.Overrides, func(d sim.Disturbance) bool {
		at, asked := m.asked[d.Key]
		if d.Value.At > 0 {
			at = sim.Time(d.Value.At)
		}
		return asked && at >= until
	})
	var judges facts.Selection
	if !c.Options.Run.EarlyEnd { // with fewer judges, the run would go on past its early end
		judges = facts.SelectionFor(m.signature)
	}
	res, err := r.Run(&c, scenarios.RunOptions{Watch: judges, Until: m.signature, Similar: true, Stop: stopper{m.ctx}})
	if err != nil {
		return false, fmt.Errorf("a run that goes on at %v with seed %d: %w", time.Duration(until), seed, err)
	}
	return slices.ContainsFunc(res.Violations, func(v checker.Violation) bool { return v.Signature() == m.signature }), nil
}

// decide looks for the first step after which the violation stays likely.
func (m *measurement) decide(r *Result) error {
	likely := len(r.Points)
	for likely > 0 && 2*r.Points[likely-1].Violated > r.Points[likely-1].Runs {
		likely--
	}
	if likely == 0 || likely == len(r.Points) {
		return nil
	}
	low, high := r.Points[likely-1], r.Points[likely]
	for high.Step-low.Step > 1 {
		p, err := m.at(int(low.Step+high.Step) / 2)
		if err != nil {
			return err
		}
		if 2*p.Violated > p.Runs {
			high = p
		} else {
			low = p
		}
	}
	if 3*(high.Violated-low.Violated) < high.Runs { // one step more or less makes no difference
		r.gradual(likely)
		return nil
	}
	r.Decided, r.Before = &high, &low
	t := &eventsOf{from: low.At, to: high}
	_, err := m.runners[0].Run(m.config.Case, scenarios.RunOptions{Tracer: t, Stop: stopper{m.ctx}})
	r.Events = append(t.disturbances, t.step)
	return err
}

// gradual sets From and To to the last point at which the violation was unlikely, and the first at
// which it was almost certain.
func (r *Result) gradual(likely int) {
	for i := likely - 1; i >= 0; i-- {
		if r.From = r.Points[i].At; r.Points[i].Share() <= 0.2 {
			break
		}
	}
	for _, p := range r.Points[likely:] {
		if r.To = p.At; p.Share() >= 0.8 {
			break
		}
	}
}

// eventsOf is a tracer that keeps the text of one step and of the disturbances since a time before
// it.
type eventsOf struct {
	from sim.Time
	to   Point
	step string

	disturbances []string
}

// Step implements sim.Tracer.
func (t *eventsOf) Step(step uint64, _ sim.Event, text []byte, _ uint64) {
	if step == t.to.Step {
		t.step = string(text)
	}
}

// Disturbed implements sim.DisturbanceTracer.
func (t *eventsOf) Disturbed(at sim.Time, line []byte) {
	if at > t.from && at <= t.to.At {
		t.disturbances = append(t.disturbances, string(line))
	}
}

type stopper struct{ context.Context }

// Stopped implements sim.Stopper.
func (s stopper) Stopped() bool { return s.Err() != nil }
