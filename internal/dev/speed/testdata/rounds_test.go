package rounds

import (
	"os"
	"strconv"
	"sync"
	"testing"
	"time"
)

func TestPasses(t *testing.T) { work(t, 10) }

// TestFails fails at the end of a run of any length.
func TestFails(t *testing.T) {
	rounds, _ := strconv.Atoi(os.Getenv("ROUNDS"))
	work(t, rounds)
	t.Error("the work is over")
}

// work lets goroutines meet at a lock and a channel.
func work(t *testing.T, rounds int) {
	const workers = 4
	var mutex sync.Mutex
	total, results := 0, make(chan int)
	for round := range rounds {
		for range workers {
			go func() {
				time.Sleep(time.Millisecond)
				mutex.Lock()
				defer mutex.Unlock()
				total++
				results <- total
			}()
		}
		for range workers {
			t.Log(round, <-results)
		}
	}
}
