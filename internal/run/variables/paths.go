package variables

// raftsim opens the paths of its flags, so it must hold their values. They are replaced where it writes a path for people.

import (
	"bytes"
	"cmp"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Paths knows the variables that the paths of one command have carried. It writes them as ${NAME}, so that a printed command
// works in a shell. A nil Paths changes nothing.
type Paths struct {
	mu       sync.Mutex
	carried  Environment
	hidden   map[string]string // by a part of a path
	replacer *strings.Replacer // nil without such parts
}

// inPath matches both spellings of a variable.
var inPath = regexp.MustCompile(`\$\{(?:env:)?(\w+)\}`)

// ExpandPath returns a path with the values of its variables. One that is not set stays as it is, so that an error shows its name.
func ExpandPath(path string) string {
	return inPath.ReplaceAllStringFunc(path, func(found string) string {
		return cmp.Or(os.Getenv(inPath.FindStringSubmatch(found)[1]), found)
	})
}

// Add notes the variables of a path, and returns the path to open.
//
// A value like "findings" is also a word of raftsim, or the name of a scenario. So Text replaces a value only together with
// its neighbours in the path, and a path that has none gets "./".
func (p *Paths) Add(path string) string {
	path = ExpandPath(path)
	carried := ReadEnvironment().carriedBy(path)
	if p == nil || len(carried) == 0 {
		return path
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.hidden == nil {
		p.hidden = map[string]string{}
	}
	if path == carried[0].value && filepath.Base(path) == path {
		path = "." + string(filepath.Separator) + path
	}
	whole, _ := filepath.Abs(path) // without a working directory, no text has it
	for _, v := range carried {
		p.carried = append(p.carried, v)
		for _, spelling := range []string{path, filepath.Clean(path), whole} {
			p.addNeighbours(spelling, v)
		}
	}
	var pairs []string
	for _, part := range slices.SortedFunc(maps.Keys(p.hidden), longestFirst) {
		pairs = append(pairs, part, p.hidden[part])
	}
	p.replacer = strings.NewReplacer(pairs...)
	return path
}

// addNeighbours adds the parts that show a value as one of this path.
func (p *Paths) addNeighbours(path string, v variable) {
	const separator = string(filepath.Separator)
	value := v.value
	if clean := filepath.Clean(value); len(clean) >= shortest && strings.Contains(path, clean) {
		value = clean
	}
	add := func(before, after string) {
		for _, escape := range escapes {
			p.hidden[escape(before+value+after)] = escape(before) + "${" + v.name + "}" + escape(after)
		}
	}
	for rest := path; strings.Contains(rest, value); {
		var front string
		front, rest, _ = strings.Cut(rest, value)
		folder, before := filepath.Split(front)
		after, _, _ := strings.Cut(rest, separator)
		switch {
		case strings.Contains(value, separator):
			add("", "")
		case before != "":
			add(before, "")
		case after != "":
			add("", after)
		default:
			add("", separator)
			add("."+separator, "")
			add(strings.TrimSuffix(filepath.Base(folder), separator)+separator, "")
		}
	}
}

// Path returns a path, or its end, without the values.
func (p *Paths) Path(path string) string {
	if p == nil {
		return path
	}
	path = p.Text(path)
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.carried.replace(path, func(v variable, _ string) string { return "${" + v.name + "}" })
}

// Text returns a text without the values in its paths.
func (p *Paths) Text(text string) string {
	if replacer := p.current(); replacer != nil {
		return replacer.Replace(text)
	}
	return text
}

func (p *Paths) current() *strings.Replacer {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.replacer
}

// Stream is Text for an output stream.
type Stream struct {
	paths *Paths
	next  io.Writer
	mu    sync.Mutex
	open  []byte // the start of a line, because a path can lie in two writes
}

// Stream returns a writer that passes its text on. Call its Flush at the end.
func (p *Paths) Stream(next io.Writer) *Stream { return &Stream{paths: p, next: next} }

func (s *Stream) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.paths.current() == nil {
		return s.next.Write(text)
	}
	end := bytes.LastIndexByte(text, '\n') + 1
	s.open = append(s.open, text[:end]...)
	var err error
	if end > 0 {
		err = s.writeOpen()
	}
	s.open = append(s.open, text[end:]...)
	return len(text), err
}

// Flush writes a last line that has no end.
func (s *Stream) Flush() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.open) == 0 {
		return nil
	}
	return s.writeOpen()
}

func (s *Stream) writeOpen() error {
	_, err := io.WriteString(s.next, s.paths.Text(string(s.open)))
	s.open = s.open[:0]
	return err
}
