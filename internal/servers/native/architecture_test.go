package native

import (
	"os"
	"strings"
	"testing"
)

func TestARM64RefusesWhatItLacks(t *testing.T) {
	for want, s := range map[string]Source{"--carry-over": {Runtime1: true}, "race detector": {Race: true}} {
		if err := arm64.refuse(s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestManualHasTheContainerCommand(t *testing.T) {
	page, err := os.ReadFile("../../../docs/install.md")
	if err != nil || !strings.Contains(string(page), containerCommand) {
		t.Errorf("docs/install.md lacks %s: %v", containerCommand, err)
	}
}
