package build

// Tests get a Ginkgo that reports its specs. An overlay cannot change a downloaded module. So it shows the go command a
// copy beside go.mod, and a go.mod that selects this copy. Nothing is written to the user's folders.

import (
	"bytes"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/engine/overlay"
)

// ginkgoFiles returns the texts for the overlay, by their absolute names. It returns no file if the tests do not use Ginkgo.
func (b *builder) ginkgoFiles() (map[string]string, error) {
	files := map[string]string{}
	if !b.source.Test || b.source.Runtime1 {
		return files, nil
	}
	said, err := b.run("env", "GOMOD", "GOWORK")
	if err != nil {
		return nil, err
	}
	goMod, goWork, _ := strings.Cut(said, "\n")
	if !filepath.IsAbs(goWork) && !namesGinkgo(filepath.Dir(goMod)) { // that saves most modules a go list
		return files, nil
	}
	command, list := "mod", goMod
	if filepath.IsAbs(goWork) {
		command, list = "work", goWork
	}
	all, _ := Dependencies(b.ctx, b.source) // the compiler says better what is wrong
	var edits []string
	for _, top := range all {
		if !top.isGinkgo() {
			continue
		}
		changed, err := overlay.Ginkgo(top.Dir, top.ImportPath, top.GoFiles)
		if err != nil {
			return nil, err
		}
		if len(changed) == 0 { // the module only has that name
			continue
		}
		dir := top.Dir
		if isDownloaded := strings.Contains(filepath.Base(dir), "@v"); isDownloaded {
			relative := "./.raftsim-modules/" + strings.ReplaceAll(top.ImportPath, "/", "-")
			dir = filepath.Join(filepath.Dir(list), relative)
			edits = append(edits, "-replace="+top.ImportPath+"@"+top.Module.Version+"="+relative)
			if err := addUnchanged(changed, top, all); err != nil {
				return nil, err
			}
		}
		for name, text := range changed {
			files[filepath.Join(dir, name)] = text
		}
	}
	if len(edits) > 0 {
		files[list], err = b.run(slices.Concat([]string{command, "edit", "-print"}, edits)...)
		files[list] += "\n"
	}
	return files, err
}

// namesGinkgo looks at the lists of a module's dependencies. Before Go 1.17, go.mod lacked the indirect ones.
func namesGinkgo(root string) bool {
	return slices.ContainsFunc([]string{"go.mod", "go.sum", "vendor/modules.txt"}, func(name string) bool {
		text, _ := os.ReadFile(filepath.Join(root, name)) // it need not exist
		return bytes.Contains(text, []byte("ginkgo"))
	})
}

// isGinkgo reports whether a package is the top one of Ginkgo, or of a fork.
func (d Dependency) isGinkgo() bool {
	return d.ImportPath == d.Module.Path && path.Base(strings.TrimSuffix(d.ImportPath, "/v2")) == "ginkgo"
}

// addUnchanged adds the other files that the build needs from the module of top.
func addUnchanged(files map[string]string, top Dependency, all []Dependency) error {
	sources := map[string]string{"go.mod": top.Module.GoMod}
	for _, d := range all {
		if d.Module == top.Module {
			for _, name := range slices.Concat(d.GoFiles, d.EmbedFiles) {
				sources[path.Join(".", strings.TrimPrefix(d.ImportPath, top.ImportPath), name)] = filepath.Join(d.Dir, name)
			}
		}
	}
	for name, source := range sources {
		text, err := os.ReadFile(source)
		if err != nil {
			return err
		}
		if files[name] == "" {
			files[name] = string(text)
		}
	}
	return nil
}
