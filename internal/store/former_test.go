package store

import (
	"fmt"
	"strings"
	"testing"
)

func TestFormerIdentities(t *testing.T) {
	const old, a, b = "CRASH/ended: old", "CRASH/ended: a", "CRASH/ended: b"
	renamed := func(identity string) change {
		return func(c *Checkpoint) {
			c.show(identity, "calm", 10, "")
			c.Tally.Add(&Tally{Former: map[string]string{identity: old}})
		}
	}
	nothing := func(*Checkpoint) {}
	for want, nights := range map[string][]change{
		"known a":            {shows(old, 10), renamed(a)},
		"known b, fixed a":   {shows(old, 10), renamed(a), renamed(b)},
		"back again a":       {shows(old, 10), nothing, renamed(a)},
		"new a":              {nothing, renamed(a)},
		"new b, fixed a":     {shows(old, 10), renamed(a), nothing, renamed(b)},
		"known old, fixed a": {shows(old, 10), renamed(a), shows(old, 10)}, // an old version has made the last night
	} {
		s := newStore(t)
		for i, change := range nights {
			c := checkpoint(i+1, 1, 1, 100)
			change(c)
			must(t, s.Save(c))
		}
		var got []string
		for _, f := range history(t, s).Findings {
			got = append(got, fmt.Sprint(f.State, " ", strings.TrimPrefix(f.Identity, "CRASH/ended: ")))
		}
		same(t, "findings", want, strings.Join(got, ", "))
	}
}
