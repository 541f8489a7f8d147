package logs

import (
	"maps"
	"slices"
	"strings"
)

// Report is a part of a foreign log that may be about a failure: a trace, or a line that the program does not call information.
type Report struct {
	Line    string // with a trace, the line before it, or ""
	Trace   *Trace // or nil
	IsError bool   // by its level
}

// Reports returns those of an output, oldest first.
func Reports(output string) (all []Report) {
	lines, next := linesOf(output), 0
	for _, t := range tracesIn(lines) {
		r, end := Report{Trace: &t}, t.first
		if end > next {
			end--
			r.Line = lines[end]
		}
		all = append(append(all, reportsOfLines(lines[next:end])...), r)
		next = t.end
	}
	return append(all, reportsOfLines(lines[next:])...)
}

func reportsOfLines(lines []string) (all []Report) {
	for _, e := range Entries(strings.Join(lines, "\n")) {
		e.foreign = true
		e.parse()
		r := Report{Line: e.Line, IsError: e.level >= failure}
		_, fields := fieldsOf(e.Line)
		for _, value := range slices.Sorted(maps.Values(fields)) {
			if traces := Traces(value); traces != nil {
				r.Trace = &traces[0]
			}
		}
		if r.Trace != nil || e.level != information {
			all = append(all, r)
		}
	}
	return all
}

// Report returns that of an entry with a trace.
func (e *Entry) Report() Report { return Report{Trace: e.trace} }

// Text returns what a declaration must cover. The line before a runtime error does not count.
func (r Report) Text() string {
	switch {
	case r.Trace == nil:
		return r.Line
	case r.Trace.OfRuntime():
		return r.Trace.Root()
	}
	return r.Line + "\n" + r.Trace.Root()
}

// Declaration returns a text for may_recover.
func (r Report) Declaration() string {
	if r.Trace != nil {
		return SteadyPart(r.Trace.Root())
	}
	e := Entry{Line: r.Line, foreign: true}
	e.parse()
	if part := SteadyPart(e.message); part != "" && strings.Contains(r.Line, part) {
		return part
	}
	return SteadyPart(r.Line)
}
