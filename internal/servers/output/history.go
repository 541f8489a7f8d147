package output

import (
	"raftsim/checker"
	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/contract"
	"raftsim/sim"
)

// History has the first line of each kind that the servers write in a run. Violations get their fingerprints from it.
// No run depends on it.
type History struct {
	kindOf      *logs.Kinds
	kinds       []fingerprint.Line // see count
	hasKind     map[uint32]bool
	firstLines  []firstLine // in their order
	hasTemplate map[templateOfServer]bool
}

type templateOfServer struct {
	server sim.ProcID
	hash   uint64
}

// firstLine is the first line with its template that a server writes in a run.
type firstLine struct {
	server   sim.ProcID
	step     uint64
	template string
	atStart  bool // it came before the first answer and the faults
}

// mostFirstLines bounds them, because a server may put random words into its messages.
const mostFirstLines = 2000

// NewHistory returns the history of a new run. Runs may share kindOf.
func NewHistory(kindOf *logs.Kinds) *History {
	return &History{kindOf: kindOf, hasKind: map[uint32]bool{}, hasTemplate: map[templateOfServer]bool{}}
}

// count returns the kind of a line, and keeps the first line of each kind. Unlike a template, a kind has no effect on the
// run, so it can leave out more values.
func (h *History) count(line []byte, step uint64) uint32 {
	kind := h.kindOf.Of(line)
	if kind == 0 || h.hasKind[kind] || len(h.kinds) == fingerprint.MostKinds {
		return kind
	}
	h.hasKind[kind] = true
	h.kinds = append(h.kinds, fingerprint.Line{Kind: kind, Step: step, Text: string(line)})
	return kind
}

// NoteTemplate notes a line of a server, unless it has written one with that template before. hash is that of the template.
// atStart says that the line comes before the first answer and the faults. The lines of a panic do not count.
func (s *Stream) NoteTemplate(line []byte, hash uint64, atStart bool) {
	h, key := s.config.History, templateOfServer{server: s.config.Who, hash: hash}
	if s.crashing || h.hasTemplate[key] || len(h.firstLines) == mostFirstLines {
		return
	}
	h.hasTemplate[key] = true
	h.firstLines = append(h.firstLines, firstLine{
		server: key.server, step: s.config.Run.Kernel.Steps(), template: sim.Printable(TemplateText(line)), atStart: atStart,
	})
}

// AddTo says in an outcome what the run has logged, and before each violation.
func (h *History) AddTo(o *contract.Outcome) {
	o.Logged = fingerprint.Set(h.templates(func(firstLine) bool { return true }))
	o.Lines = h.linesOfRun(len(o.Violations) > 0)
	for i := range o.Violations {
		o.Violations[i].Fingerprint.Lines = h.linesBefore(&o.Violations[i])
	}
}

// TemplatesUntil returns the templates of the lines up to a step.
func (h *History) TemplatesUntil(step uint64) []string {
	return h.templates(func(l firstLine) bool { return l.step <= step })
}

// linesBefore returns the templates that the servers of a violation have written before it, but not at their start.
func (h *History) linesBefore(v *checker.Violation) string {
	return fingerprint.Set(h.templates(func(l firstLine) bool {
		isAbout := v.Node == 0 || v.Node == uint64(l.server)
		return l.step <= v.Step && isAbout && !l.atStart
	}))
}

func (h *History) templates(counts func(firstLine) bool) (all []string) {
	for _, l := range h.firstLines {
		if counts(l) {
			all = append(all, l.template)
		}
	}
	return all
}

// linesOfRun returns Outcome.Lines. Only a failing run needs their texts.
func (h *History) linesOfRun(fails bool) []fingerprint.Line {
	lines := make([]fingerprint.Line, len(h.kinds))
	for i, l := range h.kinds {
		lines[i] = fingerprint.Line{Kind: l.Kind, Step: l.Step}
		if fails {
			text, routine := Readable(l.Text)
			lines[i].Text, lines[i].Grave = sim.Printable(text), !routine
		}
	}
	return lines
}
