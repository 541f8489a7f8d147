package view

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/run/realfile"
	"raftsim/internal/run/tether"
)

// Program is a command that runs in a browser.
type Program struct {
	Packed []byte // WebAssembly, compressed with gzip; Build and Shipped reorder its bytes first
	Loader []byte // wasm_exec.js of the Go version that compiled it
}

// Shipped returns the program that a release has beside the command: simrun.wasm.gz and wasm_exec.js
// for simrun. It returns nil if they are not there.
func Shipped(command string) *Program {
	packed, err := os.ReadFile(strings.TrimSuffix(command, ".exe") + ".wasm.gz")
	if err != nil {
		return nil
	}
	loader, err := os.ReadFile(filepath.Join(filepath.Dir(command), "wasm_exec.js"))
	if err != nil {
		return nil
	}
	if smaller, err := repacked(packed); err == nil { // a page takes both forms
		packed = smaller
	}
	return &Program{Packed: packed, Loader: loader}
}

// repacked turns a module that is only compressed into the smaller form.
func repacked(compressed []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil, err
	}
	module, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	cache, err := cacheFolder()
	if err != nil {
		return nil, err
	}
	return packed(module, filepath.Join(cache, "release"))
}

// Build compiles a command for the browser. pkg is the import path of its main package, and dirs are
// folders from which Go may know it; the first one that works counts. The result stays in the user's
// cache folder, so the next call is fast if the source has not changed.
func Build(ctx context.Context, pkg string, dirs ...string) (*Program, error) {
	goCommand, err := exec.LookPath("go")
	if err != nil {
		return nil, errors.New("the page contains this program, compiled for browsers: install Go, and run the command in the folder of its source")
	}
	cache, err := cacheFolder()
	if err != nil {
		return nil, err
	}
	var first error
	for _, dir := range dirs {
		program, err := build(ctx, goCommand, cache, pkg, dir)
		if err == nil {
			return program, nil
		}
		if first == nil {
			first = err
		}
	}
	return nil, fmt.Errorf("the page contains this program, compiled for browsers, and %s does not compile here (run the command in the folder of its source): %w", pkg, first)
}

func build(ctx context.Context, goCommand, cache, pkg, dir string) (*Program, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	environment := append(os.Environ(), "GOOS=js", "GOARCH=wasm", "PWD="+dir)
	run := func(args ...string) ([]byte, error) {
		cmd := exec.CommandContext(ctx, goCommand, args...)
		cmd.Dir, cmd.Env = dir, environment
		var complaint bytes.Buffer
		cmd.Stderr = &complaint
		out, err := tether.Output(cmd)
		if err != nil {
			return nil, errors.New(firstLine(complaint.String() + "\n" + err.Error()))
		}
		return out, nil
	}
	about, err := run("env", "GOROOT", "GOMOD")
	if err != nil {
		return nil, err
	}
	root, module, _ := strings.Cut(strings.TrimSpace(string(about)), "\n")
	if module == "" || module == os.DevNull {
		return nil, fmt.Errorf("%s is not in a Go module", dir)
	}
	name := fmt.Sprintf("%016x", xxhash.Sum64String(pkg+"\n"+module))
	wasm := filepath.Join(cache, name+".wasm")
	// Go links the program again only if something has changed.
	if _, err := run("build", "-buildvcs=false", "-trimpath", "-ldflags=-s -w", "-o", wasm, pkg); err != nil {
		return nil, err
	}
	p := new(Program)
	if p.Loader, err = os.ReadFile(filepath.Join(root, "lib", "wasm", "wasm_exec.js")); err != nil {
		return nil, err
	}
	content, err := os.ReadFile(wasm)
	if err != nil {
		return nil, err
	}
	p.Packed, err = packed(content, wasm)
	return p, err
}

// packed returns a module, split and compressed. It keeps the result in path.gz, with the hash of the
// content in its header.
func packed(module []byte, path string) ([]byte, error) {
	content := split(module)
	hash := fmt.Sprintf("%016x", xxhash.Sum64(content))
	if old, err := os.ReadFile(path + ".gz"); err == nil {
		if r, err := gzip.NewReader(bytes.NewReader(old)); err == nil && r.Comment == hash {
			return old, nil
		}
	}
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	w.Comment = hash
	if _, err := w.Write(content); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return b.Bytes(), realfile.Replace(path+".gz", b.Bytes())
}

func cacheFolder() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	cache = filepath.Join(cache, "raftsim-view")
	return cache, os.MkdirAll(cache, 0o755)
}

// firstLine returns the first line that says what is wrong.
func firstLine(text string) string {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") && !strings.HasPrefix(line, "go: downloading") {
			return line
		}
	}
	return "unknown problem"
}
