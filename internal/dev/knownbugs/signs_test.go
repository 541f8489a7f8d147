package main

import (
	"strings"
	"testing"
)

func TestOrderOfEvents(t *testing.T) {
	s := sign{Order: []pattern{"n{N} stall", "!n{N} sync", "n{N} kill", "n{N} start"}, Absent: []pattern{"n[^{N}] rot"}}
	for events, want := range map[string]bool{
		"n2 stall,n2 kill,n2 start":                  true,
		"n2 stall,n1 sync,n2 kill,n2 sync,n2 start":  true,
		"n2 stall,n2 sync,n2 stall,n2 kill,n2 start": true,
		"n2 rot,n2 stall,n2 kill,n2 start":           true,
		"n1 rot,n2 stall,n2 kill,n2 start":           false,
		"n2 stall,n2 sync,n2 kill,n2 start":          false,
		"n2 kill,n2 stall,n2 start":                  false,
		"n1 stall,n2 kill,n2 start":                  false,
		"n2 stall n2 kill n2 start":                  false,
	} {
		if lacks := s.lacksIn(strings.Split(events, ","), 2); (lacks == "") != want {
			t.Errorf("%s: the sign must fit: %v; it says %q", events, want, lacks)
		}
	}
}
