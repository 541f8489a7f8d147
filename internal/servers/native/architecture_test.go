package native

import (
	"os"
	"strings"
	"testing"
)

func TestARM64RefusesWhatItLacks(t *testing.T) {
	if err := arm64.refuse(Source{Runtime1: true}); err == nil || !strings.Contains(err.Error(), "--carry-over") {
		t.Errorf("got %v, want the advice to carry the case over", err)
	}
}

func TestManualHasTheContainerCommand(t *testing.T) {
	page, err := os.ReadFile("../../../docs/start/install.md")
	if err != nil || !strings.Contains(string(page), containerCommand) {
		t.Errorf("docs/start/install.md lacks %s: %v", containerCommand, err)
	}
}
