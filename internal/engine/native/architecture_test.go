package native

import (
	"os"
	"strings"
	"testing"
)

func TestManualHasTheContainerCommand(t *testing.T) {
	page, err := os.ReadFile("../../../docs/start/install.md")
	if err != nil || !strings.Contains(string(page), containerCommand) {
		t.Errorf("docs/start/install.md lacks %s: %v", containerCommand, err)
	}
}
