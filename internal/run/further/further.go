// Package further owns the runs that a command makes because of a failure: the experiments for missing syncs and for the
// classes of Go tests, the second run, and the search for a smaller case. It knows how far each is, and ends the experiments
// at their limit.
package further

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"raftsim/internal/run/contract"
)

// Limit is the real time for the experiments with one failure. It is the value of the flag --experiments.
type Limit time.Duration

// These are the limits that are not a time.
const (
	All Limit = 0
	Off Limit = -1
)

// Set implements pflag.Value.
func (l *Limit) Set(text string) error {
	switch d, err := time.ParseDuration(text); {
	case text == "all":
		*l = All
	case text == "off", err == nil && d == 0:
		*l = Off
	case err != nil || d < 0:
		return errors.New("must be a time like 30s, off, or all")
	default:
		*l = Limit(d)
	}
	return nil
}

func (l Limit) String() string {
	switch l {
	case All:
		return "all"
	case Off:
		return "off"
	}
	return time.Duration(l).String()
}

// Type implements pflag.Value.
func (Limit) Type() string { return "time" }

// Owner has the work that has begun. The zero value is ready to use, by all goroutines.
type Owner struct {
	mutex sync.Mutex
	works []*Work
}

// Work is a series of further runs for one failure. One goroutine makes them.
type Work struct {
	Given contract.Leads // the result of Leads

	owner   *Owner
	ctx     context.Context
	about   string
	limit   Limit
	began   time.Time
	isLate  bool
	doing   string // these need the mutex of the owner
	current int
	most    int
}

// Begin adds work on the failure that about names: "mixed seed 3". It ends with ctx, or at the limit.
func (o *Owner) Begin(ctx context.Context, about string, limit Limit) *Work {
	w := &Work{owner: o, ctx: ctx, about: about, limit: limit, began: time.Now()}
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.works = append(o.works, w)
	return w
}

// Next is called before each run, and reports whether to make it. most bounds the runs with that text, or is 0.
func (w *Work) Next(doing string, most int) bool {
	return !w.Stopped() && w.Decide(doing, most)
}

// Decide is Next without the limit.
func (w *Work) Decide(doing string, most int) bool {
	w.Count(doing, most)
	return w.ctx.Err() == nil
}

// Leads implements contract.Trials.
func (w *Work) Leads() contract.Leads { return w.Given }

// Count is Next for a run that is made anyway. All goroutines may call it.
func (w *Work) Count(doing string, most int) {
	w.owner.mutex.Lock()
	defer w.owner.mutex.Unlock()
	if doing != w.doing {
		w.doing, w.current = doing, 0
	}
	w.current, w.most = w.current+1, most
}

// Stopped implements sim.Stopper, for runs that may end in their middle.
func (w *Work) Stopped() bool {
	w.isLate = w.isLate || w.limit != All && time.Since(w.began) >= time.Duration(w.limit)
	return w.isLate || w.ctx.Err() != nil
}

// IsLate reports whether the limit has refused or stopped a run.
func (w *Work) IsLate() bool { return w.isLate }

// End removes the work from its owner.
func (w *Work) End() {
	o := w.owner
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.works = slices.DeleteFunc(o.works, func(other *Work) bool { return other == w })
}

// Doing describes the oldest work that makes runs, or returns "": "mixed seed 3: looking for a missing sync, run 4 of at most 80".
func (o *Owner) Doing() string {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	busy := slices.DeleteFunc(slices.Clone(o.works), func(w *Work) bool { return w.doing == "" })
	if len(busy) == 0 {
		return ""
	}
	w := busy[0]
	text := w.about + ": " + w.doing
	if w.current > 1 || w.most > 0 {
		text += fmt.Sprintf(", run %d", w.current)
	}
	if w.most >= w.current {
		text += fmt.Sprintf(" of at most %d", w.most)
	}
	if len(busy) > 1 {
		text += fmt.Sprintf(" (and %d more)", len(busy)-1)
	}
	return text
}
