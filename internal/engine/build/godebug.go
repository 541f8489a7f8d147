package build

// The go command takes the GODEBUG defaults of a program from the module in which it runs: the outer module. The makers of
// a release run it in the release's own module. The defaults decide, for example, which versions of TLS a server accepts.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// versionWithoutGoLine is what go install assumes for a module without a go line.
const versionWithoutGoLine = "1.20"

// MayBeForeign reports whether a package can belong to another module than the folder of the go command.
func MayBeForeign(pkg string) bool {
	isFolderBelow := strings.HasPrefix(pkg, ".") && filepath.IsLocal(pkg)
	return pkg != "" && !isFolderBelow
}

// mainPackage is a result of go list.
type mainPackage struct {
	Dir, DefaultGODEBUG string
	GoFiles             []string
	Module              *struct {
		Main             bool
		GoVersion, GoMod string // a vendored module has no GoMod
	}
}

// godebugFlag returns the linker flag that sets the defaults, and whether they depend on Source.OuterGodebug.
// The flag is "" if the go command sets the right ones, so such a program keeps its hash.
func (b *builder) godebugFlag() (flag string, depends bool, err error) {
	s := b.source
	if s.Test || s.Child || !MayBeForeign(s.Package) {
		return "", false, nil
	}
	var p mainPackage
	err = b.runJSON(&p, "list", "-find", "-tags="+strings.Join(s.Tags, ","), "-json=Dir,DefaultGODEBUG,GoFiles,Module", s.Package)
	if err != nil || p.Module == nil {
		return "", false, nil // the compiler says better what is wrong
	}
	other, wanted := p.DefaultGODEBUG, false
	switch {
	case !p.Module.Main:
		wanted = !s.OuterGodebug
		other, err = b.ownGodebug(p)
	case s.CountsAs != "" && s.Module == "": // the checkout stands for a release, which fetch builds in a new module
		wanted = s.OuterGodebug
		other, err = b.godebugInNewModule(p, nil)
	}
	depends = err != nil || other != p.DefaultGODEBUG
	if !wanted || !depends {
		return "", depends, nil
	}
	if err != nil {
		return "", false, fmt.Errorf("the GODEBUG defaults of %s cannot be read: %w", s.Package, err)
	}
	return " -X=runtime.godebugDefault=" + other, true, nil
}

// ownGodebug returns the defaults of a package in its own module. The go command cannot run there, because the
// replace lines of a release can name folders that the release lacks.
func (b *builder) ownGodebug(p mainPackage) (string, error) {
	var mod struct{ GoDebug []struct{ Key, Value string } }
	if p.Module.GoMod != "" {
		if err := b.runJSON(&mod, "mod", "edit", "-json", p.Module.GoMod); err != nil {
			return "", err
		}
	}
	edits := []string{"-go=" + cmp.Or(p.Module.GoVersion, versionWithoutGoLine)}
	for _, setting := range mod.GoDebug {
		edits = append(edits, "-godebug="+setting.Key+"="+setting.Value)
	}
	return b.godebugInNewModule(p, edits)
}

// godebugInNewModule returns the defaults of a package, with its //go:debug lines, in a new module. edits are flags of go mod edit.
func (b builder) godebugInNewModule(p mainPackage, edits []string) (string, error) {
	b.program, b.modFile = filepath.Join(b.root, "bin", "go"), ""
	b.env = append(slices.Clip(b.env), "GOWORK=off", "GOTOOLCHAIN=local")
	module, err := keptModule([]any{"godebug", b.goVersion, edits}, func(draft string) error {
		b.dir = draft
		if _, err := b.run("mod", "init", "guest"); err != nil {
			return err
		}
		_, err := b.run(append([]string{"mod", "edit", "-fmt"}, edits...)...)
		return err
	})
	if err != nil {
		return "", err
	}
	b.dir = module
	args := []string{"list", "-e", "-find", "-f", "{{.DefaultGODEBUG}}"}
	for _, name := range p.GoFiles {
		args = append(args, filepath.Join(p.Dir, name))
	}
	return b.run(args...)
}

// runJSON decodes the output of the go command. In a Group, it must be the same in each folder of the module.
func (b *builder) runJSON(result any, args ...string) error {
	text, err := shared(b, args, func() (string, error) { return b.run(args...) })
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), result)
}
