package mutants

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/run/tether"
)

// builder builds programs from the tree at source. It writes only to scratch and to the build
// cache.
type builder struct {
	source  string // absolute
	scratch string
	cache   string
	// unmodified has the files of the tree without the patch, if the tree already has its change.
	unmodified []Change
	// brief: the programs are deleted after their runs, so they need no tables for debuggers.
	brief bool
}

// linkFlags returns the flag of the go command with the flags of the linker.
func (b *builder) linkFlags() string {
	if b.brief {
		return "-ldflags=-s -w"
	}
	return "-ldflags="
}

// DefaultCache returns the folder of the build cache for mutants. It is below the user's cache, so
// that the next build is fast. It is not the usual build cache, so that mutated code stays apart
// and can be deleted at any time.
func DefaultCache() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("nowhere to keep a build cache: %w", err)
	}
	return filepath.Join(dir, module+"-mutants"), nil
}

// goCommand returns a call of the go command in dir. The result depends only on the tree, the
// changes and the machine, and not on the user's settings for other work.
func (b *builder) goCommand(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(),
		// The go command believes PWD and compares the names of an overlay as text. An outdated PWD
		// makes it take the real path in place of a symbolic link, and the files of the overlay are
		// then ignored.
		"PWD="+dir,
		"GOCACHE="+b.cache, "GOWORK=off", "GO111MODULE=on",
		"GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH,
		// Without the stamp of the version control, which fails in a checkout of another user.
		// Because the value is not empty, it also replaces one from "go env -w".
		"GOFLAGS="+strings.Join(append(buildFlags(os.Getenv("GOFLAGS")), "-buildvcs=false"), " "),
	)
	return cmd
}

// buildFlags returns the flags in GOFLAGS that limit the use of the machine or say where modules
// are. Other flags, such as -mod=mod, -race, -n or -json, change the tree, the program or the
// output.
func buildFlags(all string) (kept []string) {
	for _, flag := range strings.Fields(all) {
		name, _, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		if slices.Contains([]string{"p", "modcacherw", "modfile"}, name) {
			kept = append(kept, flag)
		}
	}
	return kept
}

// CompileError means that a changed tree does not compile, but the unmodified one does.
type CompileError struct {
	File    string // in the tree, with slashes; "" if the compiler does not name a file
	Line    int    // of the changed file
	Column  int    // 0 if the compiler does not name a column
	Problem string // the first error
	Output  string // complete output of the go command
}

func (e *CompileError) Error() string {
	switch {
	case e.File == "":
		return e.Problem
	case e.Column == 0:
		return fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.Problem)
	}
	return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, e.Problem)
}

// treeError means that the unmodified tree cannot be built: it does not compile, or the go command
// does not work.
type treeError struct {
	cause error         // error of the go command
	first *CompileError // its output
}

func (e *treeError) Error() string {
	if e.first.Output == "" {
		return "the source tree cannot be built: " + e.cause.Error()
	}
	return "the source tree does not build without any patch: " + e.first.Error()
}

// compilerLine matches an error of the compiler with its position.
var compilerLine = regexp.MustCompile(`(?m)^(.+?\.go):(\d+):(?:(\d+):)? (.*)$`)

// compileError reads the output of the go command, which ran in dir. Changed files are in the
// folder overlaid, if that is not "", and appear there in the output.
func compileError(output, dir, overlaid string) *CompileError {
	e := &CompileError{Output: strings.TrimSpace(output)}
	m := compilerLine.FindStringSubmatch(output)
	if m == nil {
		e.Problem = strings.Join(strings.Fields(output), " ")
		return e
	}
	e.File, e.Problem = m[1], m[4]
	e.Line, _ = strconv.Atoi(m[2])
	e.Column, _ = strconv.Atoi(m[3])
	path := filepath.FromSlash(m[1])
	if !filepath.IsAbs(path) {
		path = filepath.Join(dir, path)
	}
	for _, root := range []string{overlaid, dir} {
		if local, err := filepath.Rel(root, path); root != "" && err == nil && filepath.IsLocal(local) {
			e.File = filepath.ToSlash(local)
			break
		}
	}
	return e
}

// overlay is the input of go build -overlay. A file that is replaced by "" does not exist.
type overlay struct {
	Replace map[string]string
}

// build compiles the program with the changes, or the unmodified one if there are none. It returns
// its path. If the program compiles without the changes, the error is a *CompileError.
func (b *builder) build(ctx context.Context, name string, changes []Change) (string, error) {
	planted := len(changes) > 0
	if !planted {
		changes = b.unmodified
	}
	dir := filepath.Join(b.scratch, name)
	list, changed, err := b.writeOverlay(dir, changes)
	if err != nil {
		return "", err
	}
	binary := filepath.Join(dir, "simrun-mutant")
	if runtime.GOOS == "windows" {
		binary += ".exe"
	}
	out, err := tether.CombinedOutput(b.goCommand(ctx, b.source, "build", b.linkFlags(), "-overlay="+list, "-o", binary, "./cmd/simrun"))
	switch {
	case err == nil:
		return binary, nil
	case ctx.Err() != nil:
		return "", ctx.Err()
	case !planted:
		return "", &treeError{cause: err, first: compileError(string(out), b.source, changed)}
	}
	// The cause may also be the tree itself, a full disk, or a module that cannot be downloaded.
	if _, err := b.build(ctx, "unmodified", nil); err != nil {
		return "", err
	}
	return "", compileError(string(out), b.source, changed)
}

// writeOverlay writes the changed files below dir. It returns the file for the flag -overlay, and the
// folder with the changed files. The go command then runs in the tree itself with its usual flags,
// so its cache serves all packages that do not depend on a change.
func (b *builder) writeOverlay(dir string, changes []Change) (list, changed string, err error) {
	changed = filepath.Join(dir, "source")
	files := overlay{Replace: map[string]string{}}
	for _, c := range changes {
		local := filepath.FromSlash(c.Name)
		path := ""
		if !c.Removed {
			path = filepath.Join(changed, local)
			if err := writeSource(path, c.Content); err != nil {
				return "", "", err
			}
		}
		files.Replace[filepath.Join(b.source, local)] = path
	}
	text, err := json.MarshalIndent(files, "", "\t")
	if err != nil {
		return "", "", err
	}
	list = filepath.Join(dir, "overlay.json")
	return list, changed, writeSource(list, append(text, '\n'))
}

func writeSource(path string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o644)
}

// program returns the files of the tree from which the program is built, with slashes.
func (b *builder) program(ctx context.Context) (files map[string]bool, err error) {
	cmd := b.goCommand(ctx, b.source, "list", "-deps", "-json=Dir,Standard,GoFiles,CgoFiles,SFiles,EmbedFiles", "./cmd/simrun")
	var complaint bytes.Buffer
	cmd.Stderr = &complaint
	out, err := tether.Output(cmd)
	if err != nil {
		return nil, &treeError{cause: err, first: compileError(complaint.String(), b.source, "")}
	}
	files = map[string]bool{"go.mod": true, "go.sum": true}
	for packages := json.NewDecoder(bytes.NewReader(out)); packages.More(); {
		var p struct {
			Dir                                   string
			Standard                              bool
			GoFiles, CgoFiles, SFiles, EmbedFiles []string
		}
		if err := packages.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		local, err := filepath.Rel(b.source, p.Dir)
		if err != nil || p.Standard || !filepath.IsLocal(local) {
			continue
		}
		for _, name := range slices.Concat(p.GoFiles, p.CgoFiles, p.SFiles, p.EmbedFiles) {
			files[filepath.ToSlash(filepath.Join(local, name))] = true
		}
	}
	return files, nil
}
