//go:build !linux

package requests

func note(Topic, int, string) int { return 0 } // the program runs only on Linux
