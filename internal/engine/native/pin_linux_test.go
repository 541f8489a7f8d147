//go:build amd64 || arm64

package native

import (
	"slices"
	"testing"

	"golang.org/x/sys/unix"
)

func TestWorkersSpreadOverTheAllowedCPUs(t *testing.T) {
	var c claims
	var allowed unix.CPUSet
	for _, cpu := range []int{1, 4, 6} {
		allowed.Set(cpu)
	}
	var got []int
	for range 4 {
		got = append(got, c.claim(4, &allowed))
	}
	c.leave(1)
	if got, want := append(got, c.claim(6, &allowed)), []int{4, 6, 1, 4, 1}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
