package disk

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// Names go one by one, from any place of a large directory, and the others stay as they are.
func TestNamesOfALargeDirectory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s names
		for i := range manyNames + 20 {
			s = append(s, nameEntry{name: fmt.Sprintf("%06d", i), node: new(node)})
		}
		twin := slices.Clone(s)
		for range rapid.IntRange(1, 60).Draw(t, "removals") {
			i := rapid.OneOf(rapid.IntRange(0, 3), rapid.IntRange(0, len(twin)-1)).Draw(t, "position")
			var low int
			s, low = s.apply(&nameChange{from: twin[i].name, node: twin[i].node})
			if twin = slices.Delete(twin, i, i+1); low != i || !slices.Equal(s, twin) {
				t.Fatalf("the name at %d of %d is gone, and the names from %d on have changed", i, len(twin)+1, low)
			}
		}
	})
}
