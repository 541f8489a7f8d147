package main

import (
	crand "crypto/rand"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"runtime"
	"sync"
	"time"
)

// churn prints a hash of all that differs between two runs on a real machine.
func churn() {
	h := fnv.New64()
	var wg sync.WaitGroup
	var mu sync.Mutex
	note := func(a ...any) {
		mu.Lock()
		defer mu.Unlock()
		fmt.Fprintln(h, a...)
	}
	pool := sync.Pool{New: func() any { return new([100]byte) }}
	a, b := make(chan int, 1), make(chan int, 1)
	f := must(os.Create("churn"))
	for id := range 12 {
		wg.Go(func() {
			byAddress := map[*[]byte]int{}
			for i := range 40 {
				garbage := make([]byte, rand.IntN(100_000))
				byAddress[&garbage] = i
				runtime.AddCleanup(&garbage, func(i int) { note("cleanup", i) }, i)
				select {
				case a <- i:
				case b <- i:
				case n := <-a:
					note(id, n)
				case n := <-b:
					note(id, -n)
				case <-time.After(time.Microsecond):
				}
				item := pool.Get()
				note(fmt.Sprintf("%p", item), time.Now().UnixNano(), crand.Text())
				pool.Put(item)
				if i%8 == 0 {
					for key, n := range byAddress {
						note(n)
						delete(byAddress, key)
					}
					must(f.WriteAt(garbage[:len(garbage)/100], 0))
					check(f.Sync())
					fault(note)
				}
				time.Sleep(time.Duration(rand.IntN(3)) * time.Millisecond)
			}
		})
	}
	wg.Wait()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	want(stats.NumGC > 2, true)
	fmt.Println(h.Sum64(), stats.Mallocs, stats.NumGC)
}

func fault(note func(...any)) {
	defer func() { note(recover()) }()
	var p *int
	*p = 1
}
