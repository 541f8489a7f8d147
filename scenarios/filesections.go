package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/run/savedtext"
	"raftsim/sim"
)

// FileError is an error in a file, with its line.
type FileError struct {
	File    string
	Line    int // from 1; 0 for the whole file
	Problem string
}

func (e *FileError) Error() string {
	name := sim.Printable(e.File)
	if e.Line == 0 {
		return name + ": " + e.Problem
	}
	return fmt.Sprintf("%s:%d: %s", name, e.Line, e.Problem)
}

// fileParser reads a file with sections: text for people, then sections that begin with a line like
// "-- case.toml --".
type fileParser struct {
	name  string
	kind  string            // "seed file"
	needs []string          // required sections
	may   []string          // optional sections
	whole string            // the text of the file
	human string            // the text before the first section
	text  map[string]string // by section
	first map[string]int    // line of the section's first line
	last  string            // the last section
	open  bool              // the last line has no line end
}

// longestProblem is the highest length of an error text, in bytes. A file may have a word of a
// megabyte.
const longestProblem = 1000

func (p *fileParser) fail(line int, format string, args ...any) error {
	problem := sim.Printable(fmt.Sprintf(format, args...))
	if len(problem) > longestProblem {
		problem = strings.ToValidUTF8(problem[:longestProblem/2]+" ... "+problem[len(problem)-longestProblem/4:], "")
	}
	return &FileError{File: p.name, Line: line, Problem: problem}
}

// read finds the sections of a file and their lines.
func (p *fileParser) read(data []byte) error {
	text := savedtext.WithLF(data) // the part for people may have any bytes: earlier releases copied responses into it
	p.text, p.first = make(map[string]string), make(map[string]int)
	p.open = text != "" && !strings.HasSuffix(text, "\n")
	known := append(slices.Clone(p.needs), p.may...)
	current, begin, number := "", 0, 0
	end := func(at int) {
		if current == "" {
			p.human = text[begin:at]
		} else {
			p.text[current] = text[begin:at]
		}
	}
	for at := 0; at < len(text); {
		number++
		next := len(text)
		if i := strings.IndexByte(text[at:], '\n'); i >= 0 {
			next = at + i + 1
		}
		line := text[at:next]
		if current != "" && strings.HasPrefix(line, "```") { // the end of the code block of a page or an issue
			text = text[:at]
			break
		}
		if name, exact := sectionMark(line); name != "" {
			switch _, twice := p.first[name]; {
			case twice:
				return p.fail(number, "section %q appears twice", name)
			case slices.Contains(known, name):
				end(at)
				current, begin = name, next
				p.first[name] = number + 1
			case exact || current != "": // otherwise the line is text for people
				return p.fail(number, "unknown section %q: a %s has %s and %s", name, p.kind, strings.Join(known[:len(known)-1], ", "), known[len(known)-1])
			}
		}
		at = next
	}
	end(len(text))
	p.whole, p.last = text, current
	for _, name := range p.needs {
		if _, ok := p.text[name]; !ok {
			return p.missing(text, name)
		}
	}
	for _, name := range known {
		if line, problem := foreignByte(p.text[name]); line > 0 {
			return p.fail(p.first[name]+line-1, "%s", problem)
		}
	}
	return nil
}

// sectionMark returns the name of the section that the line begins, or "" for other lines. exact is
// false if the line has spaces at its end.
func sectionMark(line string) (name string, exact bool) {
	if !strings.HasPrefix(line, "-- ") {
		return "", false
	}
	line = strings.TrimSuffix(line, "\n")
	trimmed := strings.TrimSpace(line)
	name, ok := strings.CutSuffix(trimmed[len("--"):], " --")
	if !ok {
		return "", false
	}
	return strings.TrimSpace(name), trimmed == line
}

// missing returns the error for a missing section. If a line looks like an attempt to begin it, the
// error names that line.
func (p *fileParser) missing(text, name string) error {
	if line, _ := foreignByte(text); line > 0 && len(p.text) == 0 {
		return p.fail(0, "not a %s: it contains bytes that are not text (if it is one, save it as UTF-8)", p.kind)
	}
	if strings.TrimSpace(text) == "" {
		return p.fail(0, "not a %s: the file is empty", p.kind)
	}
	number := 0
	for line := range strings.Lines(text) {
		number++
		if len(line) > 100 || !strings.Contains(line, name) {
			continue
		}
		line = strings.TrimSpace(line)
		if strings.Trim(line, ">-\u2013\u2014\u2212 \t") == name && strings.ContainsAny(line, "-\u2013\u2014\u2212") {
			return p.fail(number, "%q does not begin a section: write -- %s -- at the beginning of a line", line, name)
		}
	}
	return p.fail(0, "corrupted, or not a %s: section %q is missing", p.kind, name)
}
