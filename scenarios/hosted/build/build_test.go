package build

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestProgram(t *testing.T) {
	code, err := Program("../wasi/testdata/guest", false)
	if err != nil {
		t.Fatal(err)
	}
	if string(code[:4]) != "\x00asm" {
		t.Errorf("the code begins with %q", code[:4])
	}
}

// The first line about a folder that cannot run says why.
func TestRefusedPrograms(t *testing.T) {
	for _, c := range []struct{ name, source, want string }{
		{"library", "package library\n", "its package is not main"},
		{"cgo", "package main\n\nimport \"C\"\n\nfunc main() {}\n", "for cgo, which WebAssembly does not have"},
		{"mmap", "package main\n\nimport \"syscall\"\n\nfunc main() { syscall.Mmap(0, 0, 1, 0, 0) }\n", "maps files into memory"},
		{"typo", "package main\n\nfunc main() { prinln() }\n", "the Go compiler refuses it"},
		{"empty", "", "it has no Go files"},
		{"missing", "", "does not exist"},
		{"file", "", "is a file"},
	} {
		module := t.TempDir()
		directory := filepath.Join(module, c.name)
		write := func(name, text string) {
			if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		write(filepath.Join(module, "go.mod"), "module example.com/refused\n\ngo 1.26\n")
		if c.name == "file" {
			write(directory, "")
		} else if c.name != "missing" {
			if err := os.Mkdir(directory, 0o755); err != nil {
				t.Fatal(err)
			}
		}
		if c.source != "" {
			write(filepath.Join(directory, "main.go"), c.source)
		}
		_, err := Program(directory, false)
		if err == nil {
			t.Errorf("%s: no error", c.name)
			continue
		}
		if first, _, _ := strings.Cut(err.Error(), "\n"); !strings.Contains(first, c.want) {
			t.Errorf("%s: %q does not say %q", c.name, first, c.want)
		}
	}
}

// The go command keeps a toolchain that it has downloaded in the module cache. The code is the same with it.
func TestDownloadedToolchain(t *testing.T) {
	module, modules := t.TempDir(), t.TempDir()
	root, err := command("go", ".", "env", "GOROOT").Output()
	downloaded := filepath.Join(modules, "toolchain")
	if err = errors.Join(err, os.Symlink(strings.TrimSpace(string(root)), downloaded),
		os.WriteFile(filepath.Join(module, "go.mod"), []byte("module example.com/empty\n\ngo 1.26\n"), 0o644),
		os.WriteFile(filepath.Join(module, "main.go"), []byte("package main\n\nfunc main() {}\n"), 0o644)); err != nil {
		t.Fatal(err)
	}
	want, err := Program(module, false)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", filepath.Join(downloaded, "bin")+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("GOTOOLCHAIN", "local")
	t.Setenv("GOMODCACHE", modules)
	t.Setenv("GOROOT", downloaded)
	if got, err := Program(module, false); err != nil || !bytes.Equal(got, want) {
		t.Errorf("got %d bytes of code, want the same %d: %v", len(got), len(want), err)
	}
}
