// Package toolchain finds a go command whose standard library an overlay may change.
package toolchain

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/engine/cache"
)

// Toolchain is a go command.
type Toolchain struct {
	Program string   // to run
	Env     []string // to add to its environment
	Root    string   // its GOROOT
	Version string   // such as go1.26.8
}

// Find returns the toolchain that the go command selects. run runs that command in the user's module, and
// returns its output. Find may keep a symbolic link below the folder kept.
func Find(run func(args ...string) (string, error), kept string) (Toolchain, error) {
	text, err := run("env", "-json", "GOROOT", "GOVERSION", "GOMODCACHE")
	if err != nil {
		return Toolchain{}, err
	}
	var env struct{ GOROOT, GOVERSION, GOMODCACHE string }
	if err := json.Unmarshal([]byte(text), &env); err != nil {
		return Toolchain{}, err
	}
	if env.GOMODCACHE == "" || !strings.HasPrefix(env.GOROOT, env.GOMODCACHE) {
		return Toolchain{Program: "go", Root: env.GOROOT, Version: env.GOVERSION}, nil
	}
	// The go command refuses to replace files below GOMODCACHE, where it keeps the toolchains that it has
	// downloaded. It compares only the names, so a link is enough.
	sum := sha256.Sum256([]byte(env.GOROOT))
	dir, err := cache.Use(kept, "toolchain-", fmt.Sprintf("toolchain-%x", sum[:8]))
	if err != nil {
		return Toolchain{}, err
	}
	link := filepath.Join(dir, "goroot")
	if err := os.Symlink(env.GOROOT, link); err != nil && !errors.Is(err, os.ErrExist) {
		return Toolchain{}, fmt.Errorf("%s is in the module cache, and a link to it cannot be made (%w); install this version of Go", env.GOVERSION, err)
	}
	return Toolchain{
		Program: filepath.Join(link, "bin", "go"), Env: []string{"GOROOT=" + link, "GOTOOLCHAIN=local"},
		Root: link, Version: env.GOVERSION,
	}, nil
}
