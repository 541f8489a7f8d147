//go:build !linux

package requests

func (*client) reportWhole(string, *answer, error) {} // the program runs only on Linux
