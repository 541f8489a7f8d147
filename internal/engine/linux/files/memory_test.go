package files

import (
	"slices"
	"testing"
)

func TestEmptyLeavesTheGivenFiles(t *testing.T) {
	const left = "run/ run/f= run/lock/ running=x"
	m := newMachine(t, POSIX)
	m.do("put run/f; put run/lock/; mkdir run/a; write run/a/g x; write run/lock/h x; write running x; syncall")
	if removed := m.Empty("/run"); !slices.Equal(removed, []string{"/run/a/g", "/run/lock/h"}) || m.tree() != left {
		t.Errorf("it removes %q, and leaves %q", removed, m.tree())
	}
	m.disk.PowerLoss()
	if m.tree() != left || m.Empty("/missing") != nil {
		t.Errorf("after a power loss: %q", m.tree())
	}
}
