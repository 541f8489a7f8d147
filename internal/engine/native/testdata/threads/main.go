// This program runs threads.c with cgo.
package main

// #cgo CFLAGS: -DWITH_GO
// int run(char *name);
import "C"

import (
	"os"
	"runtime"
	"time"
)

func main() {
	for i := 0; i < 3 && os.Args[1] == "locked"; i++ {
		go func() {
			runtime.LockOSThread()
			C.run(C.CString("local"))
		}()
		time.Sleep(time.Second)
	}
	os.Exit(int(C.run(C.CString(os.Args[1]))))
}

//export inGo
func inGo() {
	text := make([]byte, 4096)
	os.Stdout.Write(text[:runtime.Stack(text, false)])
}
