package build

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/program"
)

// Release is the three numbers of a version. A release candidate counts as its release. nil is newer than all.
type Release []int

var releasePattern = regexp.MustCompile(`^v(\d{1,9})\.(\d{1,9})\.(\d{1,9})($|[-+])`)

// ReleaseOf returns the numbers of a version such as v1.2.3, or nil for another text.
func ReleaseOf(version string) (r Release) {
	if match := releasePattern.FindStringSubmatch(version); match != nil {
		for _, digits := range match[1:4] {
			n, _ := strconv.Atoi(digits)
			r = append(r, n)
		}
	}
	return r
}

// Before reports whether r is older than another release.
func (r Release) Before(other Release) bool {
	return r != nil && (other == nil || slices.Compare(r, other) < 0)
}

// selectModules makes the go command use the version or the checkout of the source. It changes no file of the user.
func (b *builder) selectModules() error {
	s := b.source
	var local map[string]string
	if s.Checkout != "" {
		var err error
		if local, err = modulesBelow(s.Checkout); err != nil {
			return err
		}
	}
	switch {
	case s.Version == "" && s.Checkout == "":
		b.leaveWorkspace()
		return nil
	case s.Module != "":
		b.leaveWorkspace()
		// The version of go.mod gives the same program as without a version.
		if have, _ := b.run("list", "-m", "-f", "{{if not .Replace}}{{.Version}}{{end}}", s.Module); s.Checkout == "" && have == s.Version {
			return nil
		}
		if s.Checkout != "" && local[s.Module] == "" {
			return fmt.Errorf("%s has no go.mod of the module %s; name a checkout of that module", s.Checkout, s.Module)
		}
		return b.withOwnModFile(func() error { return b.exchangeLibrary(local) })
	case s.Checkout == "":
		return b.fetch()
	}
	// The module of the package has the replace lines that lead to the other modules of the checkout.
	holder := s.Package
	for local[holder] == "" {
		parent, _, hasParent := strings.CutLast(holder, "/")
		if !hasParent {
			return fmt.Errorf("no go.mod in %s names a module with the package %s; name a checkout of that module", s.Checkout, s.Package)
		}
		holder = parent
	}
	b.dir = local[holder]
	if b.leaveWorkspace(); len(b.tooOld()) == 0 {
		return nil
	}
	return b.withOwnModFile(func() error { return nil })
}

var moduleLine = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)`)

// modulesBelow returns the folder of each module in a checkout. Of two with one name, the shorter path counts.
func modulesBelow(checkout string) (map[string]string, error) {
	root, err := filepath.Abs(checkout)
	if info, missing := os.Stat(root); err != nil || missing != nil || !info.IsDir() {
		return nil, fmt.Errorf("the folder %s does not exist; name a checkout of the server", checkout)
	}
	all := make(map[string]string)
	return all, fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return nil // a folder that cannot be read has no module of the build
		case d.IsDir() && (d.Name() == "vendor" || d.Name() == "testdata" || strings.ContainsAny(d.Name()[:1], "._")):
			return fs.SkipDir
		case d.Name() != "go.mod":
			return nil
		}
		name = filepath.Join(root, name)
		text, err := os.ReadFile(name)
		if match, dir := moduleLine.FindSubmatch(text), filepath.Dir(name); match != nil {
			if other := all[string(match[1])]; other == "" || len(dir) < len(other) {
				all[string(match[1])] = dir
			}
		}
		return err
	})
}

// fetch moves the builder into a module that requires only the package. `go install` would refuse
// modules with replace directives, as etcd has them.
func (b *builder) fetch() error {
	version, err := b.run("env", "GOVERSION")
	if err != nil {
		return fmt.Errorf("the go command does not run in %s: %w", b.dir, err)
	}
	wanted := b.source.Package + "@" + b.source.Version
	b.env = append(b.env, "GOWORK=off")
	b.dir, err = keptModule([]any{wanted, version, b.source.Test, b.source.Require}, func(draft string) (err error) {
		b.dir = draft
		if _, err = b.run("mod", "init", "guest"); err == nil {
			_, err = b.run("get", fmt.Sprint("-t=", b.source.Test), wanted)
		}
		if err != nil {
			return fmt.Errorf("%s cannot be fetched; check the package and the version: %w", wanted, err)
		}
		return b.lift()
	})
	return err
}

// keptModule returns the folder of the cache for a key. If it is new, fill writes its go.mod and go.sum.
func keptModule(key []any, fill func(draft string) error) (string, error) {
	kept, err := folder("module", key...)
	if err != nil {
		return "", err
	}
	module := filepath.Join(kept, "module")
	if _, err := os.Stat(module); err == nil {
		return module, nil
	}
	draft, err := os.MkdirTemp(kept, "new")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(draft)
	if err := fill(draft); err != nil {
		return "", err
	}
	if err := os.Rename(draft, module); err != nil && !errors.Is(err, os.ErrExist) {
		return "", err
	}
	return module, nil
}

// withOwnModFile makes the go command use a copy of the go.mod of its folder, which change edits.
func (b *builder) withOwnModFile(change func() error) error {
	b.env = append(b.env, "GOWORK=off")
	original, err := b.run("env", "GOMOD")
	if err != nil {
		return fmt.Errorf("the go command does not run in %s: %w", b.dir, err)
	}
	mod, err := os.ReadFile(original)
	if err != nil || original == os.DevNull {
		return fmt.Errorf("%s is not in a module; name a folder with a go.mod", b.dir)
	}
	sums, _ := os.ReadFile(strings.TrimSuffix(original, ".mod") + ".sum") // a module without dependencies has none
	s := b.source
	checkout, _ := filepath.Abs(s.Checkout)
	key := []any{original, mod, s.Module, s.Version, checkout, s.Require}
	if s.Checkout != "" {
		key = append(key, "all requirements") // the cache may have a file of an older program, without the indirect ones
	}
	module, err := keptModule(key, func(draft string) error {
		b.modFile = filepath.Join(draft, "go.mod")
		err := errors.Join(os.WriteFile(b.modFile, mod, 0o644), os.WriteFile(filepath.Join(draft, "go.sum"), sums, 0o644))
		if err == nil {
			err = change()
		}
		if err != nil {
			return err
		}
		return b.lift()
	})
	b.modFile = filepath.Join(module, "go.mod")
	return err
}

// exchangeLibrary gives the module under test its version, or replaces it by the local modules. For a version it drops the
// indirect requirements first, or an old one would get the dependencies of today's. A checkout keeps them, so that a fix is the
// only change of the build.
func (b *builder) exchangeLibrary(local map[string]string) error {
	s := b.source
	type version struct{ Path, Version string }
	var mod struct {
		Require []struct {
			Path     string
			Indirect bool
		}
		Replace []struct{ Old version }
	}
	if err := b.runJSON(&mod, "mod", "edit", "-json"); err != nil {
		return err
	}
	edit := []string{"mod", "edit", "-fmt"}
	for _, r := range mod.Require {
		if local == nil && (r.Path == s.Module || r.Indirect) {
			edit = append(edit, "-droprequire="+r.Path)
		}
	}
	for _, r := range mod.Replace {
		if r.Old.Path == s.Module {
			edit = append(edit, "-dropreplace="+strings.TrimSuffix(r.Old.Path+"@"+r.Old.Version, "@"))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(local)) {
		edit = append(edit, "-replace="+name+"="+local[name])
	}
	if _, err := b.run(edit...); err != nil || local != nil {
		return err
	}
	if _, err := b.run("get", s.Module+"@"+s.Version); err != nil {
		return fmt.Errorf("%s@%s cannot be fetched; check the module and the version: %w", s.Module, s.Version, err)
	}
	return nil
}

// tooOld returns those of Source.Require that the build has in an older version.
func (b *builder) tooOld() (all []string) {
	for _, wanted := range b.source.Require {
		name, least, _ := strings.Cut(wanted, "@")
		if have, err := b.run("list", "-m", "-f", "{{.Version}}", name); err == nil && ReleaseOf(have).Before(ReleaseOf(least)) {
			all = append(all, wanted)
		}
	}
	return all
}

func (b *builder) lift() error {
	for _, wanted := range b.tooOld() {
		if _, err := b.run("get", wanted); err != nil {
			return fmt.Errorf("%s cannot be fetched; check the key require: %w", wanted, err)
		}
	}
	return nil
}

// VersionOf returns the version of the module under test without a build. It is "" for a local folder, and for a
// source that the go command does not find.
func VersionOf(ctx context.Context, s Source) string {
	if ReleaseOf(s.Version) != nil {
		return s.Version
	}
	b := newBuilder(ctx, s, s.Dir)
	if b.selectModules() != nil {
		return ""
	}
	const version = "{{(or .Replace .).Version}}"
	format, args := "{{with .Module}}"+version+"{{end}}", []string{"-find", s.Package}
	if s.Module != "" {
		format, args = version, []string{"-m", s.Module}
	}
	lines, _ := b.list(false, format, args...)
	return strings.Join(lines, "")
}

// readVersion sets the module and the version from the program itself, and refuses another version than the named one.
func (b *builder) readVersion(binary *program.Executable) error {
	s := b.source
	info, err := buildinfo.ReadFile(binary.Path)
	if err != nil {
		return err
	}
	tested := &info.Main
	if s.Module != "" && s.Module != tested.Path {
		tested = nil
		for _, m := range info.Deps {
			if m.Path == s.Module {
				tested = m
			}
		}
	}
	if tested == nil {
		return fmt.Errorf("%s imports no package of the module %s; name the module under test as go.mod does", s.Package, s.Module)
	}
	if binary.Module = tested.Path; tested.Replace != nil {
		tested = tested.Replace
	}
	tested.Version = cmp.Or(b.copied[binary.Module], tested.Version)
	binary.Version = s.CountsAs
	if ReleaseOf(tested.Version) != nil {
		binary.Version = tested.Version
	}
	if ReleaseOf(s.Version) != nil && strings.TrimSuffix(s.Version, "+incompatible") != strings.TrimSuffix(binary.Version, "+incompatible") {
		return fmt.Errorf("the build has %s %s and not %s, because another module requires that", binary.Module, tested.Version, s.Version)
	}
	return nil
}
