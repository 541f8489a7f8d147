package output

import (
	"testing"

	"raftsim/checker"
)

func TestAFingerprintHasTheEarlierLinesOfItsServer(t *testing.T) {
	var h History
	for i, l := range []firstLine{
		{server: 1, template: "starts", atStart: true},
		{server: 1, template: "sends a snapshot"},
		{server: 2, template: "installs a snapshot"},
		{server: 2, template: "is too late"},
	} {
		l.step = uint64(i)
		h.firstLines = append(h.firstLines, l)
	}
	for server, want := range []string{"sends a snapshot\ninstalls a snapshot", "sends a snapshot", "installs a snapshot"} {
		if got := h.linesBefore(&checker.Violation{Node: uint64(server), Step: 2}); got != want {
			t.Errorf("n%d: %q, want %q", server, got, want)
		}
	}
}
