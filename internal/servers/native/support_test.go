package native

import (
	"slices"
	"strings"
	"testing"
)

// The list has each call that the host serves, once.
func TestListOfCallsIsWhole(t *testing.T) {
	listed := strings.Fields(startsProgram)
	for _, row := range Calls() {
		listed = append(listed, row.Names...)
	}
	for number, name := range names {
		served := calls[number].serve != nil && name != "" || slices.Contains(strings.Fields(answeredByGuest), name)
		at := slices.Index(listed, name)
		if served != (at >= 0) {
			t.Errorf("%s: served %v, listed %v", name, served, at >= 0)
		}
		if at >= 0 {
			listed = slices.Delete(listed, at, at+1)
		}
	}
	if len(listed) > 0 {
		t.Errorf("unknown, or listed twice: %v", listed)
	}
}
