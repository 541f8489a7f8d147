// Command calls runs a part of calls.c through cgo.
package main

// #cgo CFLAGS: -w
// void run(const char *name);
import "C"

import "os"

func main() { C.run(C.CString(os.Args[1])) }
