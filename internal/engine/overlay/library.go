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
