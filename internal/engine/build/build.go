// Package build turns Go source into programs for the simulator. It selects the modules, runs the go command with the
// changed runtime of package overlay, and keeps the results in the user's cache. Package native runs them.
// stamp.go skips unchanged builds, so each new input of a build belongs in its key, or in watched.go.
package build

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"raftsim/internal/engine/cache"
	"raftsim/internal/engine/overlay"
	"raftsim/internal/engine/program"
	"raftsim/internal/engine/toolchain"
	"raftsim/internal/run/realfile"
	"raftsim/internal/run/redact"
	"raftsim/internal/run/tether"
)

// Source names a main package.
type Source struct {
	Dir         string // where the go command runs
	DirName     string // stands for Dir on each machine; only bundles read it
	Package     string // a path such as ./server, or an import path; "" is the package in Dir
	Debug       bool   // add debug information, and write the scripts for debuggers
	Unoptimized bool   // with Debug: for local packages and the module under test
	// The module under test is Module, or else that of Package. At most one of Version and Checkout replaces what the
	// go.mod of Dir says about it. Without Module, Package is then built outside the module of Dir.
	Module, Version, Checkout string
	Require                   []string // MODULE@VERSION: with Version or Checkout, the lowest versions of dependencies
	CountsAs                  string   // the version that code in a local folder stands for, or ""
	// Cover builds with Go's coverage of CoverPackages, which are patterns with commas. "" is the module under test.
	Cover          bool
	CoverPackages  string
	Tags           []string
	Cgo            bool     // compile the files with C too, and link statically
	LinkerFlags    []string // for the C linker; see CheckLinkerFlags
	Test           bool     // build the tests of the package
	Child          bool     // build a program that tests start
	Race           bool     // build with Go's race detector
	ClockTakesTime bool     // each look at the clock takes a microsecond
	OuterGodebug   bool     // a release gets the GODEBUG defaults of the outer module, and not its own; see godebug.go
	RaftHooks      bool     // the known Raft libraries report their snapshots, except in tests
	Env            []string // for the go command
	// Binary names a finished program in place of Package. image.Source explains these fields.
	Binary, Image, LibraryPath string
	Include                    []string
	Omits                      func(folder, file string) bool
	IdleFork                   bool // see program.Executable
	// Progress is called now and then while the go command has much to download or compile. It may be nil.
	Progress func(Progress)
	// Group is only for the tests of the package in Dir, without Version and Checkout. It may be nil.
	Group *Group
}

// Program compiles a program for the simulator. If nothing has changed, it returns the last one (see stamp.go).
// Several processes may build at the same time.
func Program(ctx context.Context, s Source) (*program.Executable, error) {
	if err := s.checkC(runtime.GOARCH); err != nil {
		return nil, err
	}
	if s.Binary != "" {
		return packBinary(ctx, s)
	}
	dir, err := filepath.Abs(s.Dir)
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("the folder %s does not exist; name the folder of a main package", dir)
	}
	s.Package = cmp.Or(s.Package, ".")
	if strings.HasPrefix(s.Package, "-") {
		return nil, fmt.Errorf("%s is not a package; name a folder such as ./server, or an import path", s.Package)
	}
	if s.Race {
		s.Tags = append(slices.Clip(s.Tags), "race")
	}
	built, err := newBuilder(ctx, s, dir).buildIfChanged()
	if needsCgo(err) && slices.Contains(s.Tags, "cgo") { // the tag changes no build that works without C
		s.Cgo = true
		return Program(ctx, s)
	}
	return built, err
}

// build asks the go command for the program.
func (b *builder) build() (*program.Executable, error) {
	limit := limitCache
	if g := b.source.Group; g != nil { // the cache keeps the programs of a running command anyway
		limit = func() { g.limited.Do(limitCache) }
	}
	defer limit()
	if err := b.selectInputs(); err != nil {
		return nil, err
	}
	switch s := b.source; {
	case s.Test:
		return b.buildTests()
	case s.RaftHooks:
		return b.buildWithHooks()
	}
	return b.buildWith(nil)
}

// buildWith builds the program with changes in some of its packages.
func (b *builder) buildWith(changes []changedPackage) (*program.Executable, error) {
	b.classifyPackages()
	files, err := b.filesWith(changes)
	if err != nil {
		return nil, err
	}
	replaced, err := b.overlay(files)
	if err != nil {
		return nil, err
	}
	return b.link(replaced)
}

// builder runs the go command for one Source.
type builder struct {
	ctx          context.Context
	listed       listing // from selectInputs
	unlisted     error   // why listed is empty; it counts only after the compiler, which says better what is wrong
	packages     packageList
	source       Source
	dir, program string
	env          []string
	root         string            // the GOROOT of the toolchain, once overlay has found it
	goVersion    string            // of that toolchain
	modFile      string            // if not "", the go command reads and completes this file in place of go.mod
	settings     map[string]string // of go env before selectModules, if the source can have a stamp
	flags        []string          // of the go command that compiles, once it runs
	results      *sync.Map         // of the Group, if listed is from there
	// compilesTests is set when go test -c starts, whose -v names no package.
	compilesTests bool
	// copied has the versions of the downloaded modules that filesWith has replaced, by their paths. It is nil without changes.
	copied map[string]string
}

// ownFlags replace the user's GOFLAGS.
const ownFlags = "-buildvcs=false"

func newBuilder(ctx context.Context, s Source, dir string) *builder {
	if s.Cgo {
		s.Tags = slices.Concat(s.Tags, CgoTags())
		s.Env = append(slices.Clip(s.Env), "CGO_ENABLED=1")
	}
	return &builder{ctx: ctx, source: s, dir: dir, program: "go", env: append([]string{
		"GOOS=linux", "GOARCH=" + runtime.GOARCH, "GOAMD64=v1", "GOARM64=v8.0", "CGO_ENABLED=0", "GOFLAGS=" + ownFlags}, s.Env...)}
}

// run returns the standard output of the go command. Its error has what the command has said.
func (b *builder) run(args ...string) (string, error) {
	c := exec.CommandContext(b.ctx, b.program, args...)
	c.Dir = b.dir
	c.Env = append(c.Environ(), b.env...)
	if b.compilesTests && os.Getenv("GOGC") == "" { // saves up to a tenth of the CPU time, for up to a quarter more memory
		c.Env = append(c.Env, "GOGC=200")
	}
	if b.modFile != "" {
		c.Env = append(c.Env, "GOFLAGS="+ownFlags+" -mod=mod '-modfile="+b.modFile+"'")
	}
	said := new(remarks)
	c.Stderr = said
	stop := b.watch(said, firstProgress)
	out, err := tether.Output(c)
	stop()
	if b.ctx.Err() != nil {
		return "", b.ctx.Err()
	}
	if text := said.complaint(); errors.As(err, new(*exec.ExitError)) && text != "" {
		err = errors.New(redact.URLs(text))
	}
	return strings.TrimSpace(string(out)), err
}

// cacheFolder returns the folder in which the simulator keeps what it has built.
func cacheFolder() (string, error) {
	root, err := os.UserCacheDir()
	if err == nil {
		root = filepath.Join(root, "raftsim")
		err = os.MkdirAll(root, 0o755)
	}
	if err != nil {
		return "", fmt.Errorf("the cache for built programs cannot be made (%w); set XDG_CACHE_HOME to a folder", err)
	}
	return root, nil
}

// folder returns the folder of the cache for a key.
func folder(kind string, key ...any) (string, error) {
	root, err := cacheFolder()
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%#v", key))
	prefix := "native-" + kind + "-"
	return cache.Use(root, prefix, prefix+hex.EncodeToString(sum[:8]))
}

// selectInputs selects the tools, and lists the packages with them.
func (b *builder) selectInputs() error {
	if b.selectFromGroup() {
		return nil
	}
	if err := b.selectTools(); err != nil {
		return err
	}
	b.listed, b.unlisted = b.readListing("-e", b.source.Package)
	return nil
}

// selectTools selects the modules, and then their toolchain.
func (b *builder) selectTools() error {
	if err := b.selectModules(); err != nil {
		return err
	}
	kept, err := cacheFolder()
	if err != nil {
		return err
	}
	tools, err := toolchain.Find(b.run, kept)
	if err != nil {
		return fmt.Errorf("the go command does not run in %s: %w", b.dir, err)
	}
	b.program, b.root, b.env = tools.Program, tools.Root, append(b.env, tools.Env...)
	b.goVersion = tools.Version
	if !strings.HasPrefix(tools.Version, "go1.26") && !strings.HasPrefix(tools.Version, "go1.27") {
		return &UnsupportedError{GoVersion, tools.Version}
	}
	return nil
}

// overlay writes the changed library and further files, and returns the file for `go build -overlay`.
func (b *builder) overlay(files map[string]string) (string, error) {
	options := overlay.Options{Test: b.source.Test || b.source.Child, Race: b.source.Race, Cgo: b.source.Cgo, ClockTakesTime: b.source.ClockTakesTime}
	options.Unoptimized = b.packages.unoptimized
	options.Lookalikes, options.States = b.packages.lookalikes, b.packages.reportsStates
	b.flags = append(b.flags, b.compilerFlags(options)...)
	changed, err := shared(b, options, func() (map[string]string, error) { return overlay.Files(b.root, options) })
	if err != nil {
		return "", &UnsupportedError{GoVersion, fmt.Sprintf("a changed %s (%v)", b.goVersion, err)}
	}
	for name, text := range changed {
		files[filepath.Join(b.root, "src", name)] = text
	}
	root, err := cacheFolder()
	if err != nil {
		return "", err
	}
	sums := map[string][sha256.Size]byte{} // folder is slow for long texts
	for name, text := range files {
		sums[name] = sha256.Sum256([]byte(text))
	}
	dir, err := folder("overlay", root, sums) // overlay.json has whole paths, so a cache that was moved needs a new one
	if err != nil {
		return "", err
	}
	replace := make(map[string]string)
	for name, text := range files {
		to := filepath.Join(dir, name) // as coverScript expects
		if below, isOfLibrary := strings.CutPrefix(name, filepath.Join(b.root, "src")+"/"); isOfLibrary {
			to = filepath.Join(dir, strings.ReplaceAll(below, "/", "_"))
		} else if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			return "", err
		}
		replace[name] = to
		if err := writeOnce(to, []byte(text)); err != nil {
			return "", err
		}
	}
	if b.source.Cover && b.copied != nil {
		if err := b.coverChanges(dir); err != nil {
			return "", err
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return file, writeOnce(file, list)
}

// writeOnce makes a file in one step, unless it exists.
func writeOnce(name string, content []byte) error {
	if _, err := os.Stat(name); err == nil {
		return nil
	}
	return realfile.Replace(name, content)
}

// link builds the program. The go command finds the last binary of the same code at its output, and leaves
// it there if it is up to date.
func (b *builder) link(replaced string) (*program.Executable, error) {
	s := b.source
	godebug, twoGodebugs, err := b.godebugFlag()
	if err != nil {
		return nil, err
	}
	dir, err := b.outputFolder(godebug)
	if err != nil {
		return nil, err
	}
	last, output := filepath.Join(dir, "last"), filepath.Join(dir, rand.Text())
	defer os.Remove(output)
	args := []string{"test", "-c", "-vet=off"}
	if !s.Test {
		args = []string{"build"}
	}
	if !s.Cgo { // the go command does not see that a C library has changed
		_ = os.Link(last, output) // without it, the go command links again
	}
	if s.Cover {
		patterns, err := b.covered()
		if err != nil {
			return nil, err
		}
		b.flags = append(b.flags, "-cover", "-covermode=set", "-coverpkg="+patterns)
	}
	// From Go 1.27 on, the linker would refuse the call of the runtime's gate from package syscall.
	linker := fmt.Sprintf("-ldflags=-w=%v -checklinkname=0", !s.Debug) + godebug
	if s.Race {
		linker += overlay.RaceLinkerFlags
	} else if s.Cgo {
		linker += s.cgoLinkerFlags()
	}
	b.flags = append(b.flags, "-trimpath", linker, "-tags="+strings.Join(s.Tags, ","), "-overlay", replaced)
	if s.Progress != nil {
		args = append(args, "-v")
	}
	args = slices.Concat(args, b.flags, []string{"-o", output, s.Package})
	var tools program.CTools
	if s.Cgo {
		tools, err = b.compileWithC(args, output)
	} else {
		err = b.compileWithoutC(args, output)
	}
	if err := cmp.Or(err, b.unlisted); err != nil {
		return nil, err
	}
	hash, err := hashOfProgram(output)
	if err != nil {
		return nil, fmt.Errorf("%s in %s is not a program; name a main package: %w", s.Package, b.dir, err)
	}
	kept, err := folder("program", hash)
	if err != nil {
		return nil, err
	}
	cache.Hold(kept)
	binary := &program.Executable{
		Path: filepath.Join(kept, "guest"), Hash: hash, TwoGodebugs: twoGodebugs, C: tools,
		Packages: b.packages.isLocal, ReportsStates: b.packages.reportsStates,
		Zones: filepath.Join(b.root, "lib", "time", "zoneinfo.zip"),
	}
	if err := os.Link(output, binary.Path); err != nil && !errors.Is(err, os.ErrExist) {
		return nil, err
	}
	if s.Debug {
		err = b.writeScripts(binary)
	}
	if s.Cover {
		binary.CoverFolders = b.listed.folders()
	}
	return binary, errors.Join(err, os.Rename(output, last), b.readVersion(binary), b.findAssertions(binary))
}

// outputFolder returns the folder of the cache in which the go command writes the program. Its key has no path, so all
// checkouts of the same code share it. An input that the key lacks only costs a link. Each edit leads to a new folder,
// and limitCache deletes the old ones.
func (b *builder) outputFolder(godebugFlag string) (string, error) {
	s := b.source
	return folder("build", b.listed.fingerprint(), b.goVersion, godebugFlag, b.copied != nil, s.Tags, s.Test, s.Child,
		s.Debug, s.Unoptimized, s.Cover, s.CoverPackages, s.ClockTakesTime)
}

// compileWithoutC runs the go command with these arguments, which make the file output.
func (b *builder) compileWithoutC(args []string, output string) error {
	withC, _ := b.packagesWithC() // the compiler says better what is wrong
	if err := refuseCgo(withC); err != nil {
		return err
	}
	b.compilesTests = b.source.Test
	if _, err := b.run(args...); err != nil {
		return b.explain(err, withC)
	}
	if b.source.Race {
		return dropLoader(output)
	}
	return nil
}

// covered returns the patterns of the packages that get counters.
func (b *builder) covered() (string, error) {
	s := b.source
	if s.CoverPackages != "" {
		return s.CoverPackages, nil
	} else if s.Module != "" {
		return s.Module + "/...", nil
	}
	modules, err := b.list(false, "{{with .Module}}{{.Path}}/...{{end}}", s.Package)
	return strings.Join(modules, ","), err
}

func hashOfProgram(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	var magic [4]byte
	if _, err := f.ReadAt(magic[:], 0); err != nil || string(magic[:]) != "\x7fELF" {
		return "", errors.New("the go command has made a library")
	}
	h := sha256.New()
	_, err = io.Copy(h, f)
	return hex.EncodeToString(h.Sum(nil)), err
}
