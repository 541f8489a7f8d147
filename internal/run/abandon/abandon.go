// Package abandon lets a command end while a run does not. A run of a Raft core stops only between two steps, so nothing can
// stop an endless loop in the user's code.
package abandon

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"
)

// Grace is how long work may go on after its context is done. Short runs end before that, and CI systems kill a job some
// seconds later.
const Grace = 2 * time.Second

var errEnded = errors.New("the code under test has ended the goroutine of its run")

// After returns the result of work, or the error of ctx if work still runs Grace after the end of ctx. Work then keeps its
// goroutine until the process exits, so the caller must not read what it writes.
func After[T any](ctx context.Context, work func() (T, error)) (result T, err error) {
	type answer struct {
		result T
		err    error
		panic  string
	}
	answers := make(chan answer, 1)
	go func() {
		a := answer{err: errEnded}
		defer func() {
			if value := recover(); value != nil {
				a.panic = fmt.Sprintf("%v\n\n%s", value, debug.Stack())
			}
			answers <- a
		}()
		a.result, a.err = work()
	}()
	done, late := ctx.Done(), (<-chan time.Time)(nil)
	for {
		select {
		case a := <-answers:
			if a.panic != "" {
				panic(a.panic)
			}
			return a.result, a.err
		case <-done:
			done, late = nil, time.After(Grace)
		case <-late:
			return result, ctx.Err()
		}
	}
}
