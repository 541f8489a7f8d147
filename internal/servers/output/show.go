package output

import (
	"strings"

	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/sim"
)

// logTracer is a sim.Tracer that also shows what programs write.
type logTracer interface {
	Logged(who sim.ProcID, line string)
}

// show gives a log line to the tools. file is "" for the output. A line that goes to two places is shown once.
// The lines of a panic are routine, because the event of the panic has them, too.
func (s *Stream) show(file string, raw []byte) {
	c := &s.config
	var like uint32 // lines of clients and of panics have no kind
	if c.History != nil && !s.crashing {
		like = c.History.count(raw, c.Run.Kernel.Steps())
	}
	c.Owner.Logs(raw)
	tracer, traces := c.Tracer.(logTracer)
	if !c.Journal.HasReader() && !traces {
		return
	}
	line := string(raw)
	if line == s.shown.line && file != s.shown.file {
		return
	}
	s.shown.file, s.shown.line = file, line
	var writer string
	if child := s.child(); child != nil {
		writer = child.Name() + ": "
	}
	if c.Journal.HasStory() {
		s.tellLine(writer + line)
	} else if traces {
		tracer.Logged(c.Who, writer+line)
	}
	e := c.Run.Events
	if e == nil {
		return
	}
	text, routine := Readable(line)
	if file == "" {
		s.dumping = s.dumping || strings.HasPrefix(text, "panic: ") || strings.HasPrefix(text, "fatal error: ")
	}
	text = writer + text
	switch {
	case s.dumping:
		e.Add(c.Who, kind.Log, text, "mark", -1)
	case routine:
		e.Add(c.Who, kind.Log, text, "mark", -1, "info", 1, "like", int64(like))
	default:
		e.Add(c.Who, kind.Log, text, "like", int64(like))
	}
	if collector := machinecopy.Of(e); collector != nil {
		collector.SetText(writer + line)
	}
}
