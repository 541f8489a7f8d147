package build

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestOldModulesNameGinkgoOutsideGoMod(t *testing.T) {
	for name, want := range map[string]bool{"go.mod": true, "go.sum": true, "vendor/modules.txt": true, "README": false} {
		root := t.TempDir()
		err := os.CopyFS(root, fstest.MapFS{name: {Data: []byte("github.com/onsi/ginkgo v1.16.5")}})
		if err != nil || namesGinkgo(root) != want {
			t.Errorf("%s: want %v (%v)", name, want, err)
		}
	}
}
