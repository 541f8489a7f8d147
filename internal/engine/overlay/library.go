package overlay

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// change names the only place in a file where anchor stands.
type change struct{ file, anchor, text string }

// library holds the files that have been changed, and the first error.
type library struct {
	source string
	race   bool
	files  map[string]string
	err    error
}

func (l *library) read(name string) string {
	if text, ok := l.files[name]; ok {
		return text
	}
	text, err := os.ReadFile(filepath.Join(l.source, name))
	l.err = cmp.Or(l.err, err)
	return string(text)
}

func (l *library) insert(changes ...change) {
	for _, c := range changes {
		before, after := l.cut(c)
		l.files[c.file] = before + c.anchor + strings.Replace(after, "\n", "\n\t"+c.text+"\n", 1)
	}
}

func (l *library) replace(changes ...change) {
	for _, c := range changes {
		before, after := l.cut(c)
		l.files[c.file] = before + c.text + after
	}
}

func (l *library) cut(c change) (before, after string) {
	text := l.read(c.file)
	if n := strings.Count(text, c.anchor); n != 1 && l.err == nil {
		l.err = fmt.Errorf("%s has %q %d times", c.file, c.anchor, n)
	}
	before, after, _ = strings.Cut(text, c.anchor)
	return before, after
}

// declare lets the packages call functions of the runtime, which are given by their signatures.
func (l *library) declare(file string, packages []string, functions ...string) {
	for _, pkg := range packages {
		text := "package " + path.Base(pkg) + "\n\nimport _ \"unsafe\"\n"
		for _, signature := range functions {
			name, _, _ := strings.Cut(signature, "(")
			text += fmt.Sprintf("\n//go:linkname %s runtime.%[1]s\n//go:noescape\nfunc %s\n", name, signature)
		}
		l.files[pkg+"/"+file] = text
	}
}

// Editor lets runtime 1 change the library in the same way.
type Editor struct{ l library }

// NewEditor begins with the library in goroot.
func NewEditor(goroot string) *Editor {
	return &Editor{library{source: filepath.Join(goroot, "src"), files: map[string]string{}}}
}

// Read returns a file with its changes so far.
func (e *Editor) Read(name string) string { return e.l.read(name) }

// Write adds or replaces a file.
func (e *Editor) Write(name, text string) { e.l.files[name] = text }

// Insert puts a line after that of the anchor.
func (e *Editor) Insert(file, anchor, text string) { e.l.insert(change{file, anchor, text}) }

// Replace puts a text in the place of the anchor.
func (e *Editor) Replace(file, anchor, text string) { e.l.replace(change{file, anchor, text}) }

// Files returns the changed and the new files, or the first error.
func (e *Editor) Files() (map[string]string, error) { return e.l.files, e.l.err }
