package enginecmd

import (
	"os"
	"strings"
	"testing"
)

func TestInitNamesABinaryFromTheFolderOfTheFile(t *testing.T) {
	t.Chdir(t.TempDir())
	must(0, os.Symlink("/bin/sh", "server"))
	simrun(t, 2, "init cluster --binary ./absent", "is not a file")
	simrun(t, 0, "init cluster demo --binary ./server", "run calm")
	if text := textOf("demo/cluster.toml"); !strings.Contains(text, `binary = "../server"`) {
		t.Error(text)
	}
}
