//go:build !linux

package requests

func note(Topic, int, string) bool { return false } // the program runs only on Linux
