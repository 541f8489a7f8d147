//go:build !linux

package requests

func note(string) {} // the program runs only on Linux
