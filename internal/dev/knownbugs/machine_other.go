//go:build !linux

package main

import "os"

// No campaign makes a run here: the build of its programs says so.

func cpuSeconds() float64   { return 0 }
func tryLock(*os.File) bool { return true }
