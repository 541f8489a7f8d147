// This server runs into the bug that its argument names at its first request.
package main

// void lock_both(int), raise_error(void), crash(void);
import "C"

import (
	"net/http"
	"os"
	"sync"
	"time"
)

var locks [2]sync.Mutex

func lockBoth(first int) {
	locks[first].Lock()
	time.Sleep(9 * time.Millisecond)
	locks[1-first].Lock()
}

func main() {
	panic(http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		switch os.Args[1] {
		case "go-locks":
			go lockBoth(0)
			lockBoth(1)
		case "c-locks":
			go C.lock_both(0)
			C.lock_both(1)
		case "exception":
			C.raise_error()
		case "crash":
			C.crash()
		}
	})))
}
