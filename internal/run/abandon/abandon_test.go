package abandon

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyWorkThatOutlastsItsGraceIsAbandoned(t *testing.T) {
	const interrupt = time.Minute
	for length, want := range map[time.Duration]error{time.Second: nil, interrupt + Grace/2: nil, time.Hour: context.DeadlineExceeded} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), interrupt)
			defer cancel()
			begun := time.Now()
			isDone, err := After(ctx, func() (bool, error) {
				time.Sleep(length)
				return true, nil
			})
			if took := time.Since(begun); !errors.Is(err, want) || isDone != (want == nil) || took != min(length, interrupt+Grace) {
				t.Errorf("work of %v: %v and %v after %v", length, isDone, err, took)
			}
			time.Sleep(length) // the bubble waits for its goroutines
		})
	}
}
