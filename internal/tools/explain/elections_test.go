package explain

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/run/kind"
)

func TestElectionsAroundAWriteAndItsLoss(t *testing.T) {
	p := newPlay()
	p.System = realServers
	for term := 1; term <= 12; term++ {
		leader := []string{"east", "west"}[term%2]
		p.timer(leader)
		p.add(leader, kind.Led, fmt.Sprintf("leads in term %d", term), "term", term, "mark", 1)
		if term == 4 {
			p.operation(1, 1, leader, "write", "4711")
		}
		p.timer("")
		p.add("", kind.Fault, leader+" loses power", "class", "fault", "timed", 1, "for", 5, "strikes", []string{leader})
	}
	p.operation(2, 1, "west", "read", "")
	e, err := FromRecord(p.judged([2]uint64{2, 1}, [2]uint64{1, 1}), "")
	if err != nil {
		t.Fatal(err)
	}
	var short, all strings.Builder
	e.writeElections(&page{Writer: &short})
	inOrder(t, short.String(), "2 elections left out", "term 3", "east leads in term 4", "c1", "east loses power",
		"west leads in term 5", "5 elections left out", "term 11", "term 12", "c2")
	e.writeElections(&page{Writer: &all, TextOptions: TextOptions{All: true}})
	if strings.Count(all.String(), "leads in term") != 12 {
		t.Error(all.String())
	}
}
