package mine

import (
	"os"
	"sync/atomic"
	"testing"
	"time"
)

// The test sleeps where it must wait.
func TestCount(t *testing.T) {
	if os.Getenv("GREETING") != "hello" {
		t.Skip("set GREETING")
	}
	var count atomic.Int32
	done := make(chan bool, 1)
	go func() {
		done <- true
		count.Add(1)
	}()
	time.Sleep(time.Millisecond)
	if count.Load() != 1 {
		t.Error("the count is wrong")
	}
}
