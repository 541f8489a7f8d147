package fingerprint

import (
	"slices"
	"testing"
)

func TestRareLines(t *testing.T) {
	lines := []Line{
		{Kind: 1, Text: "usual", Grave: true}, {Kind: 2, Text: "seen once"}, {Kind: 3, Text: "unseen"}, {Kind: 3, Text: "unseen"},
		{Kind: 4, Text: "warning", Grave: true}, {Kind: 5, Text: "[ERR] gap at 7", Grave: true}, {Kind: 6, Step: 10, Grave: true},
	}
	harm := Harm{Step: 9, Crash: "panic: gap at 7"}
	var p Passing
	if rare := p.Rare(lines, harm); rare != nil {
		t.Errorf("without passing runs, the lines %v are rare", rare)
	}
	p.Add(lines[:2])
	for range rareShare {
		p.Add(lines[:1])
	}
	p.Add(make([]Line, MostKinds))
	p, err := ParsePassing(p.String())
	if err != nil || p.Runs != rareShare+1 {
		t.Fatalf("%d runs count: %v", p.Runs, err)
	}
	if rare := p.Rare(lines, harm); !slices.Equal(rare, []int{4, 2, 1}) {
		t.Errorf("the lines %v are rare", rare)
	}
	if lost := p.Lost(lines, harm, lines[2:]); lost != nil {
		t.Errorf("a minor line counts as lost: %q", lost)
	}
	if lost := p.Lost(lines, harm, lines[:4]); !slices.Equal(lost, []string{"warning"}) {
		t.Errorf("%q are lost", lost)
	}
}
