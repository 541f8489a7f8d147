// Command guest is the program of the engine's tests. Its first argument names what it does.
package main

import (
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

var modes = map[string]func(){
	"churn": churn, "race": race, "files": useFiles, "descriptors": useDescriptors, "machine": useMachine,
	"server": serve, "client": fetch, "probe": probe, "store": store, "echo": echo, "ping": ping,
	"busy":        busy,
	"exec":        func() { exec.Command("uname").Run() },
	"absent":      func() { fmt.Println(exec.Command("helper").Run(), "\n", exec.Command("/opt/helper").Run()) },
	"unknown":     func() { syscall.Sethostname([]byte("other")) },
	"unknown-raw": func() { raw(9999, 0, 0) },
	"notify":      notify,
	"ask":         askForWork,
	"identity":    showID,
	"remap":       remap,
	"maps":        showOrderOfMaps,
	"spin":        spin,
	"eat":         eat,
	"sleep":       func() { time.Sleep(time.Hour) },
	"stuck":       func() { go stuck(); churn(); time.Sleep(time.Second); churn() },
	"panic":       func() { var p *int; *p = 1 },
	"clocks": func() {
		begin := time.Now()
		time.Sleep(10 * time.Second)
		fmt.Println(time.Since(begin).Round(time.Second), time.Now().UTC().Format(time.DateTime))
	},
	"signal": func() {
		c := make(chan os.Signal, 1)
		signal.Notify(c, syscall.SIGTERM)
		fmt.Println(<-c)
		signal.Stop(c)
		os.Exit(3)
	},
}

func main() { modes[os.Args[1]]() }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func want[T comparable](got, wanted T) {
	if got != wanted {
		panic(fmt.Sprintf("got %v, want %v", got, wanted))
	}
}

func stuck() { select {} }

func spin() {
	fmt.Println("spins")
	for {
	}
}

// busy waits for another goroutine in each way that lets time pass.
func busy() {
	for _, step := range []func(){runtime.Gosched, func() { time.Now() }, func() { os.Stat("/") }, func() {}} {
		var flag atomic.Bool
		time.AfterFunc(3*time.Millisecond, func() { flag.Store(true) })
		for !flag.Load() {
			step()
		}
	}
	// A raw call does not yield, and the machine's time must still catch up. The test's files have that time.
	syscall.RawSyscall(syscall.SYS_NANOSLEEP, uintptr(unsafe.Pointer(&syscall.Timespec{Sec: 5})), 0, 0)
	want(must(must(os.Create("later")).Stat()).ModTime().Unix(), 5)
}

func eat() {
	var kept [][]byte
	for {
		kept = append(kept, make([]byte, 16<<20))
	}
}

// race has two steps that should be under one lock. It prints whether another goroutine ever came between them.
func race() {
	var mu sync.Mutex
	var wg sync.WaitGroup
	inside, seen := false, false
	for range 2 {
		wg.Go(func() {
			for range 300 {
				mu.Lock()
				seen, inside = seen || inside, true
				mu.Unlock()
				mu.Lock()
				inside = false
				mu.Unlock()
				time.Sleep(time.Millisecond)
			}
		})
	}
	wg.Wait()
	fmt.Println(seen)
}

// showOrderOfMaps prints a checksum of the order of maps with keys of many sizes.
func showOrderOfMaps() {
	texts, small, large, arrays := map[string]int{}, map[int32]int{}, map[int64]int{}, map[[3]int64]int{}
	text := ""
	for i := range 400 {
		texts[text], small[int32(-i)], large[int64(i)<<30], arrays[[3]int64{int64(i)}] = i, i, i, i
		if texts[""] != 0 || texts[text] != i || small[int32(-i)] != i || large[int64(i)<<30] != i {
			panic("a map has lost a key")
		}
		text += string(rune('a' + i%23))
	}
	order := fmt.Append(nil, slices.Collect(maps.Values(texts)), slices.Collect(maps.Values(small)), slices.Collect(maps.Values(large)),
		slices.Collect(maps.Values(arrays)))
	fmt.Printf("%08x\n", crc32.ChecksumIEEE(order))
}

func raw(number, a, b uintptr) int

// probe tries to reach the file and the listener that the test has made.
func probe() {
	_, err := os.ReadFile(os.Args[2])
	fmt.Println(os.IsNotExist(err), os.WriteFile(os.Args[2]+".new", nil, 0o644) != nil)
	path := must(syscall.BytePtrFromString(os.Args[2]))
	fmt.Println(syscall.Errno(-raw(syscall.SYS_TRUNCATE, address(path), 0)))
	runtime.KeepAlive(path)
	fmt.Println(refused(os.Args[3]))
}
