package mine

import (
	"sync/atomic"
	"time"
)

func lease() *atomic.Bool {
	hasExpired := new(atomic.Bool)
	time.AfterFunc(3*time.Millisecond, func() { hasExpired.Store(true) })
	return hasExpired
}

func increase(sum *atomic.Int32) { sum.Store(sum.Load() + 1) }
func decrease(sum *atomic.Int32) { sum.Store(sum.Load() - 1) }

func decreaseLater(sum *atomic.Int32) { time.AfterFunc(3*time.Millisecond, func() { decrease(sum) }) }

//go:noinline
func settle() { time.Sleep(2 * time.Millisecond) }
