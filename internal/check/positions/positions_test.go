package positions

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
)

// isLegal tries each order of the claims on a counter. All claims about one write happen together.
func isLegal(left []Claim, counter uint64) bool {
	for i, next := range left {
		fits := next.Position > counter || next.Position == counter && next.Write == 0
		var rest []Claim
		for j, other := range left {
			if j == i || next.Write != 0 && other.Write == next.Write {
				fits = fits && other.Position == next.Position
			} else {
				fits = fits && other.Return >= next.Call
				rest = append(rest, other)
			}
		}
		if fits && isLegal(rest, next.Position) {
			return true
		}
	}
	return len(left) == 0
}

func TestCheckAgreesWithAllOrders(t *testing.T) {
	verdicts := map[bool]int{}
	fixedseed.Check(t, 5000, func(t *rapid.T) {
		calls := rapid.SliceOfN(rapid.Int64Range(0, 8), 5, 5).Draw(t, "calls")
		claims := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Claim {
			c := Claim{Write: rapid.Int64Range(0, 4).Draw(t, "write"), Call: rapid.Int64Range(0, 8).Draw(t, "call")}
			if c.Write != 0 {
				c.Call = calls[c.Write]
			}
			c.Return = c.Call + rapid.Int64Range(0, 5).Draw(t, "length")
			c.Position = uint64(c.Call/2) + rapid.Uint64Range(1, 3).Draw(t, "position")
			return c
		}), 2, 7).Draw(t, "claims")
		found, want := Check(claims), isLegal(claims, 0)
		verdicts[want]++
		if (len(found) == 0) != want {
			t.Fatalf("legal is %v, but the conflicts are %v", want, found)
		}
		if slices.ContainsFunc(found, func(c Conflict) bool { return isLegal([]Claim{claims[c.Wrong], claims[c.Earlier]}, 0) }) {
			t.Fatalf("one of %v is legal", found)
		}
	})
	if min(verdicts[true], verdicts[false]) < 500 {
		t.Errorf("the cases are one-sided: %v", verdicts)
	}
}
