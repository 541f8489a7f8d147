package disk

import "testing"

func TestPeekShowsCorruptionAndCountsNothing(t *testing.T) {
	f := Sparse{disk: new(Disk), node: &node{view: []byte("abcdef"), low: 6, stored: extents{{0, block}}}}
	f.node.mark(1, 3, nil)
	f.node.mark(4, 5, []byte("X"))
	got := make([]byte, 6)
	readable := f.Peek(got, 0)
	if readable || string(got) != "abcdXf" || f.disk.stats != (Stats{}) {
		t.Errorf("%q, readable: %v, %+v", got, readable, f.disk.stats)
	}
}
