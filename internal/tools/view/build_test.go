package view_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"raftsim/internal/tools/view"
)

// TestShipped finds the program of a release beside its command, and only that one.
func TestShipped(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string]string{"simrun.wasm.gz": "packed", "wasm_exec.js": "loader"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644))
	}
	for _, name := range []string{"simrun", "simrun.exe"} {
		if p := view.Shipped(filepath.Join(dir, name)); p == nil || string(p.Packed) != "packed" || string(p.Loader) != "loader" {
			t.Errorf("%s: %+v", name, p)
		}
	}
	if view.Shipped(filepath.Join(dir, "other")) != nil {
		t.Error("another command gets the program of simrun")
	}
}

// TestShippedIsRestored shows that a page gets the module of a release back, from its plain and its smaller form.
func TestShippedIsRestored(t *testing.T) {
	const module = "\x00asm\x01\x00\x00\x00" + "\x01\x01\x42" + "\x0a\x07\x42\x81\x42\x10\x05\x0b\x41" + "\x0b\x01\x41"
	c, dir := browser(t), t.TempDir()
	t.Setenv("XDG_CACHE_HOME", dir)
	var plain bytes.Buffer
	w := gzip.NewWriter(&plain)
	_, err := w.Write([]byte(module))
	must(t, errors.Join(err, w.Close()))
	must(t, os.WriteFile(filepath.Join(dir, "simrun.wasm.gz"), plain.Bytes(), 0o644))
	must(t, os.WriteFile(filepath.Join(dir, "wasm_exec.js"), nil, 0o644))
	r, err := gzip.NewReader(bytes.NewReader(view.Shipped(filepath.Join(dir, "simrun")).Packed))
	must(t, err)
	reordered, err := io.ReadAll(r)
	must(t, err)
	if string(reordered) == module {
		t.Error("the module is not reordered")
	}
	worker, err := os.ReadFile("page/worker.js")
	must(t, err)
	c.Open("about:blank", 100, 100, false)
	for _, form := range []string{module, string(reordered)} {
		got := c.Run(fmt.Sprintf(`%s; join(Uint8Array.from("%d".match(/\d+/g))).join(" ")`, worker, []byte(form)))
		if "["+got+"]" != fmt.Sprint([]byte(module)) {
			t.Errorf("%q becomes %s", form, got)
		}
	}
}
