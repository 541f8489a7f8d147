package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// hostedCommand runs simrun-hosted, which must end with this exit code and write these parts.
func hostedCommand(t *testing.T, code int, line string, parts ...string) string {
	t.Helper()
	var out strings.Builder
	got := run(strings.Fields(line), &out, &out)
	for _, part := range append(parts, "") {
		if got != code || !strings.Contains(out.String(), part) {
			t.Fatalf("%s: exit code %d, want %d and %q\n%s", line, got, code, part, &out)
		}
	}
	return out.String()
}

func edit(name, old, with string) {
	must(0, os.WriteFile(name, []byte(strings.Replace(string(must(os.ReadFile(name))), old, with, 1)), 0o644))
}

// enterModule writes a module with these files, and makes its folder the working directory.
func enterModule(t *testing.T, files map[string]string) (folder string) {
	t.Helper()
	folder = filepath.Join(t.TempDir(), "my code")
	files["go.mod"] = "module mine\n\ngo 1.24\n"
	for name, text := range files {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(folder)
	return folder
}
