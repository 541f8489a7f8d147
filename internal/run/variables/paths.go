package variables

// raftsim opens the paths of its flags, so it must hold their values. They are replaced where it writes a path for people.

import (
	"bytes"
	"cmp"
	"io"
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
	mu      sync.Mutex
	carried Environment
	places  []place // the longest value first; Add never changes an earlier slice
}

// place is a value with the neighbours that show it as a part of a path.
type place struct {
	before, value, after, name string
	isStart                    bool // before is the start of a relative path
}

// isBetween reports whether rest begins with the value, and that has its neighbours. A relative path after another folder is
// not the user's path, but a name like that of a Go package.
func (p *place) isBetween(front, rest string) bool {
	rest, hasValue := strings.CutPrefix(rest, p.value)
	front, hasBefore := strings.CutSuffix(front, p.before)
	if !hasValue || !hasBefore || !strings.HasPrefix(rest, p.after) {
		return false
	}
	folder, followsFolder := strings.CutSuffix(front, separator)
	return !p.isStart || !followsFolder || strings.HasSuffix(folder, ".") || strings.HasSuffix(folder, "}")
}

const separator = string(filepath.Separator)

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
	if path == carried[0].value && filepath.Base(path) == path {
		path = "." + separator + path
	}
	whole, _ := filepath.Abs(path) // without a working directory, no text has it
	places := slices.Clone(p.places)
	for _, v := range carried {
		p.carried = append(p.carried, v)
		for _, spelling := range []string{path, filepath.Clean(path), whole} {
			for _, found := range placesIn(spelling, v) {
				places = appendEscaped(places, found)
			}
		}
	}
	slices.SortStableFunc(places, func(a, b place) int { return len(b.value) - len(a.value) })
	p.places = places
	return path
}

// Follow is Add for a path that a file has stored. Only its placeholders count.
func (p *Paths) Follow(path string) string {
	if ExpandPath(path) == path {
		return path
	}
	return p.Add(path)
}

// placesIn returns the places of a value in a path, and in the relative forms of that path.
func placesIn(path string, v variable) (all []place) {
	value := v.value
	if clean := filepath.Clean(value); len(clean) >= shortest && strings.Contains(path, clean) {
		value = clean
	}
	add := func(before, after string, isStart bool) {
		all = append(all, place{before: before, value: value, after: after, name: v.name, isStart: isStart})
	}
	for at := range len(path) {
		rest, isHere := strings.CutPrefix(path[at:], value)
		folder, before := filepath.Split(path[:at])
		after, _, _ := strings.Cut(rest, separator)
		switch {
		case !isHere:
		case strings.Contains(value, separator):
			add("", "", false)
		case before != "":
			add(before, "", false)
		case after != "":
			add("", after, false)
		default:
			add("", separator, true)
			add("."+separator, "", false)
			for ; folder != ""; _, folder, _ = strings.Cut(folder, separator) {
				add(folder, "", true)
			}
		}
	}
	return all
}

func appendEscaped(all []place, p place) []place {
	for _, escape := range escapes {
		escaped := place{before: escape(p.before), value: escape(p.value), after: escape(p.after), name: p.name, isStart: p.isStart}
		if !slices.Contains(all, escaped) {
			all = append(all, escaped)
		}
	}
	return all
}

// Path returns a path, or its end, without the values.
func (p *Paths) Path(path string) string {
	return p.variables().replace(p.Text(path), func(v variable, _ string) string { return "${" + v.name + "}" })
}

// Names returns the variables whose values a path has.
func (p *Paths) Names(path string) []string { return p.variables().Carried(path) }

// Checksums is [Environment.Checksums] for these variables.
func (p *Paths) Checksums(name string) string { return p.variables().Checksums(name) }

// HasValue reports whether Path changes a path.
func (p *Paths) HasValue(path string) bool { return p.Path(path) != path }

// IsEmpty reports whether no path has carried a variable.
func (p *Paths) IsEmpty() bool { return p.variables() == nil }

func (p *Paths) variables() Environment {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.carried
}

// Text returns a text without the values in its paths.
func (p *Paths) Text(text string) string {
	places := slices.DeleteFunc(slices.Clone(p.current()), func(p place) bool { return !strings.Contains(text, p.value) })
	if len(places) == 0 {
		return text
	}
	var out strings.Builder
	for at := 0; at < len(text); {
		found := slices.IndexFunc(places, func(p place) bool { return p.isBetween(text[:at], text[at:]) })
		if found < 0 {
			out.WriteByte(text[at])
			at++
			continue
		}
		out.WriteString("${" + places[found].name + "}")
		at += len(places[found].value)
	}
	return out.String()
}

func (p *Paths) current() []place {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.places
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
