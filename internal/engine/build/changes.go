package build

// An overlay cannot change a downloaded module. So it shows the go command a copy beside go.mod, and a go.mod that selects
// this copy. Nothing is written to the user's folders, and the files keep their names in stacks.

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const copiesFolder = "./.raftsim-modules/"

// changedPackage is a dependency with changed and new files, by their names below its folder.
type changedPackage struct {
	Dependency
	files map[string]string
}

// filesWith returns the texts for the overlay, by their absolute names.
func (b *builder) filesWith(changes []changedPackage) (map[string]string, error) {
	files := map[string]string{}
	if len(changes) == 0 {
		return files, nil
	}
	var env struct{ GOMOD, GOWORK, GOMODCACHE string }
	err := b.runJSON(&env, "env", "-json", "GOMOD", "GOWORK", "GOMODCACHE")
	if err != nil {
		return nil, err
	}
	command, list := "mod", env.GOMOD
	if filepath.IsAbs(env.GOWORK) {
		command, list = "work", env.GOWORK
	}
	var edits []string
	b.copied = map[string]string{}
	for _, c := range changes {
		dir, m := c.Dir, c.Module
		if isDownloaded := m.Version != "" && strings.HasPrefix(dir, filepath.Clean(env.GOMODCACHE)+"/"); isDownloaded {
			relative := copiesFolder + strings.ReplaceAll(m.Path, "/", "-")
			root := filepath.Join(filepath.Dir(list), relative)
			dir, b.copied[m.Path] = c.folderBelow(root), m.release()
			edits = append(edits, "-replace="+m.Path+"@"+m.Version+"="+relative)
			if err := b.addUnchanged(files, root, m); err != nil {
				return nil, err
			}
		}
		for name, text := range c.files {
			files[filepath.Join(dir, name)] = text
		}
	}
	if len(edits) > 0 {
		list = cmp.Or(b.modFile, list)
		files[list], err = b.run(slices.Concat([]string{command, "edit", "-print"}, edits)...)
		files[list] += "\n"
	}
	return files, err
}

// folderBelow returns the folder of a package in a copy of its module.
func (d Dependency) folderBelow(root string) string {
	return filepath.Join(root, strings.TrimPrefix(d.ImportPath, d.Module.Path))
}

// addUnchanged adds the files that the build needs from a module.
func (b *builder) addUnchanged(files map[string]string, root string, m Module) error {
	sources := map[string]string{filepath.Join(root, "go.mod"): m.GoMod}
	for _, d := range b.listed {
		if d.Module == m {
			for _, name := range slices.Concat(d.GoFiles, d.CgoFiles, d.EmbedFiles) {
				sources[filepath.Join(d.folderBelow(root), name)] = filepath.Join(d.Dir, name)
			}
		}
	}
	for name, source := range sources {
		text, err := os.ReadFile(source)
		if err != nil {
			return err
		}
		files[name] = cmp.Or(files[name], string(text))
	}
	return nil
}

// coverScript runs each tool of the go command. The tool cover knows no overlay, so it gets the files below the script's folder.
const coverScript = `case $1 in */cover)
	for word; do
		shift
		case $word in /*.go) [ -f "${0%/*}$word" ] && word=${0%/*}$word ;; esac
		set -- "$@" "$word"
	done
esac
exec "$@"
`

// coverChanges lets changed packages have coverage. dir is the folder of the overlay.
func (b *builder) coverChanges(dir string) error {
	script := filepath.Join(dir, "cover.sh")
	b.flags = append(b.flags, `-toolexec=/bin/sh "`+script+`"`)
	return writeOnce(script, []byte(coverScript))
}
