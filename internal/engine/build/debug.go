package build

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/engine/program"
)

// writeScripts tells debuggers where the source files are. The binary has only the paths of their modules.
func (b *builder) writeScripts(binary *program.Executable) error {
	const format = "{{with .Module}}{{if .Dir}}{{.Path}}{{with .Version}}@{{.}}{{end}} {{.Dir}}{{end}}{{end}}"
	modules, err := b.list(false, format, "-deps", fmt.Sprint("-test=", b.source.Test), b.source.Package)
	if err != nil {
		return err
	}
	root, err := b.run("env", "GOROOT")
	if err != nil {
		return err
	}
	// The first rule that fits counts, so a module comes before one whose path is a prefix of its own.
	slices.Sort(modules)
	var gdb, delve []byte
	for _, line := range slices.Backward(slices.Compact(modules)) {
		module, dir, _ := strings.Cut(line, " ")
		gdb = fmt.Appendf(gdb, "set substitute-path \"%s\" \"%s\"\n", module, dir)
		delve = fmt.Appendf(delve, "config substitute-path \"%s\" \"%s\"\n", module, dir)
	}
	root = filepath.Join(root, "src")
	// SIGSYS is a system call outside the standard library, and the runtime turns the other two into panics.
	gdb = fmt.Appendf(gdb, "directory \"%s\"\nhandle SIGSYS SIGSEGV SIGFPE nostop noprint pass\n", root)
	delve = fmt.Appendf(delve, "config substitute-path \"\" \"%s\"\n", root)
	gdbFile, delveFile := binary.Scripts()
	return errors.Join(os.WriteFile(gdbFile, gdb, 0o644), os.WriteFile(delveFile, delve, 0o644))
}
