//go:build cgo

package mine

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
)

func TestIsolated(t *testing.T) {
	name := os.Getenv("REAL_FILE")
	port, _ := strconv.Atoi(os.Getenv("REAL_PORT"))
	if opens(name) || dials(port) || offersRandom() {
		t.Error("C reaches the real machine")
	}
	if os.MkdirAll(filepath.Dir(name), 0o755) != nil || !creates(name+".new") {
		t.Error("C cannot make a simulated file")
	}
}

func TestRandom(t *testing.T) { t.Log(realRandom()) }
func TestLarge(t *testing.T)  { allocate(3 << 30) }
