package stage

import (
	"bytes"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/network"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// recorder writes the events that all systems share: steps, messages, faults, cut links and violations.
// It passes every call on to the tracer and the observer that the run has anyway.
type recorder struct {
	sim.Lineage
	run      *Run
	events   *record.Writer
	next     sim.Tracer
	observer network.Observer

	began      []uint64           // the first event of each step
	flights    map[uint32]*flight // by the handle of the packet
	procs      []sim.ProcID
	types      []any // of messages, by their kind
	cut        map[[2]sim.ProcID]bool
	linksMoved bool // a link may have been cut or opened
	found      checker.Findings
	violations int // that have their events
	buffer     []byte
}

// mostValues is the number of names and values that an event of a step, a message or a fault can have. A list of that size stays on the stack.
const mostValues = 16

// flight is a packet that was sent. A doubled one has two arrivals.
type flight struct {
	network.Passage
	sent    uint64 // its event
	arrived bool
	second  *flight
}

// startRecord makes the run write events if the setup has a writer. A protocol that passes only the tracer
// on has the writer as that tracer.
func (r *Run) startRecord(s *Setup) {
	r.Events, r.recorder = s.Events, nil
	if w, ok := s.Tracer.(*record.Writer); ok {
		r.Events = w
	}
	if r.Events == nil {
		return
	}
	t := &recorder{run: r, events: r.Events, next: s.Tracer, observer: s.Network.Observer, flights: make(map[uint32]*flight), cut: make(map[[2]sim.ProcID]bool)}
	if t.observer == nil {
		t.observer, _ = s.Tracer.(network.Observer)
	}
	if spec := r.Vocabulary.Spec(network.PurposeLost); spec != nil {
		for _, name := range spec.Kinds {
			t.types = append(t.types, name)
		}
	}
	if r.Findings.Added == nil {
		r.Findings.Added = r.added
	}
	r.Events.Vocabulary, r.Events.Clock = r.Vocabulary, r.Kernel.Now
	r.Events.AfterStep(t.look)
	r.recorder, s.Tracer, s.Network.Observer = t, t, t
}

func (t *recorder) addProcess(id sim.ProcID, role string) {
	t.procs = append(t.procs, id)
	t.events.AddProcess(id, role)
}

// Step implements sim.Tracer.
func (t *recorder) Step(n uint64, ev sim.Event, line []byte, digest uint64) {
	t.Lineage.Step(n, ev, line, digest)
	var first uint64
	if f := t.flights[ev.Payload]; ev.Kind == EventMessage && f != nil {
		first = t.arrive(n, ev, line, f)
	} else if t.run.omits(ev.To, ev.To) || ev.Kind == EventMessage && t.run.Omits != nil {
		t.events.BeginIfUsed(n, ev.At, ev.To)
	} else {
		var cause uint64
		if by := t.Cause(n); by > 0 {
			cause = t.began[by-1]
		}
		proc := ev.To
		if proc >= RefereeProc {
			proc = 0
		}
		values := append(make([]any, 0, mostValues), "what", stepName(ev.Kind))
		if t.events.Wants(record.Lines) {
			values = append(values, "line", t.withoutProcess(line, proc))
		}
		first = t.events.Begin(n, ev.At, cause, proc, kind.Step, "", values...)
	}
	t.began = append(t.began, first)
	mayEndPartition := len(t.cut) > 0 && ev.Kind >= FirstProtocolEvent
	t.linksMoved = ev.To >= RefereeProc || mayEndPartition
	if t.next != nil {
		t.next.Step(n, ev, line, digest)
	}
}

func stepName(event uint8) string {
	if event < EventTimer || event >= FirstProtocolEvent {
		return "other"
	}
	return [...]string{
		EventTimer: "timer", EventSync: "sync", EventRestart: "restart", EventLastOperations: "last-operations",
		EventHeal: "heal", EventFaultsEnd: "faults-end", EventDeadline: "deadline",
	}[event]
}

func (t *recorder) withoutProcess(line []byte, proc sim.ProcID) string {
	t.buffer = append(append(t.buffer[:0], t.events.Name(proc)...), ' ')
	return string(bytes.TrimPrefix(line, t.buffer))
}

// arrive begins a step in which a packet arrives.
func (t *recorder) arrive(n uint64, ev sim.Event, line []byte, f *flight) uint64 {
	if s := f.second; s != nil && !s.arrived && s.Arrives == ev.At && (f.arrived || f.Arrives != ev.At) {
		f = s
	}
	s := f.Subject.Subject()
	values := append(make([]any, 0, mostValues), "from", s.A, "type", t.typeOf(&s), "epoch", s.Epoch)
	if why := t.run.Network.Loss(ev.Payload); why != "" {
		return t.events.Begin(n, ev.At, f.sent, ev.To, kind.Lost, "", append(values, "why", why, "line", t.withoutProcess(line, ev.To))...)
	}
	if t.events.Wants(record.Lines) {
		text := t.withoutProcess(line, ev.To)
		values = append(values, "line", text)
		if t.events.Wants(record.Messages) {
			values = append(values, "content", t.contentOf(ev.Payload, text))
		}
	}
	if f.arrived {
		values = append(values, "again", 1)
	}
	f.arrived = true
	return t.events.Begin(n, ev.At, f.sent, ev.To, kind.Delivered, "", values...)
}

// contentOf returns what the line of a step says after the description of its packet.
func (t *recorder) contentOf(packet uint32, line string) string {
	t.buffer = t.run.Network.Describe(packet, t.buffer[:0], t.run.Vocabulary)
	_, content, _ := strings.Cut(line, string(t.buffer))
	return strings.TrimSpace(content)
}

// typeOf returns the type of a message as a value, which all events share.
func (t *recorder) typeOf(s *sim.Subject) any {
	if int(s.Kind) < len(t.types) {
		return t.types[s.Kind]
	}
	return "message"
}

// PacketSent implements network.Observer.
func (t *recorder) PacketSent(p network.Passage) {
	s, arrives := p.Subject.Subject(), p.Arrives
	if t.observer != nil {
		defer t.observer.PacketSent(p)
	}
	if t.run.omits(s.A, s.B) {
		if p.Way == network.WayOpen {
			delete(t.flights, p.Handle)
		}
		return
	}
	if p.Way != network.WayOpen {
		arrives = -1
	}
	values := make([]any, 0, mostValues)
	if t.events.Wants(record.Messages) {
		t.buffer = t.run.Vocabulary.AppendKey(t.buffer[:0], p.Subject)
		_, key, _ := bytes.Cut(t.buffer, []byte(" "))
		values = append(values, "to", s.B, "type", t.typeOf(&s), "epoch", s.Epoch, "key", string(key), "arrives", arrives)
	}
	f := &flight{Passage: p, sent: t.events.Add(s.A, kind.Sent, "", values...)}
	switch first := t.flights[p.Handle]; {
	case p.Way != network.WayOpen:
		why := [...]string{network.WayLost: "fault", network.WayCut: "cut", network.WayDropped: "queue"}[p.Way]
		t.events.AddEffect(f.sent, s.B, kind.Lost, "", "from", s.A, "type", t.typeOf(&s), "epoch", s.Epoch, "why", why)
	case first != nil && first.Subject == p.Subject && first.Sent == p.Sent && !first.arrived:
		first.second = f
	default:
		t.flights[p.Handle] = f
	}
}

// Disturbed implements sim.DisturbanceTracer.
func (t *recorder) Disturbed(at sim.Time, line []byte) {
	t.Lineage.Disturbed(at, line)
	t.fault(at, string(line))
	if next, ok := t.next.(sim.DisturbanceTracer); ok {
		next.Disturbed(at, line)
	}
}

func isOfOnePacket(spec *sim.Spec) bool { return spec.Fields&sim.FieldB != 0 && !spec.Timed }

func (t *recorder) fault(at sim.Time, line string) {
	v := t.run.Vocabulary
	name, _, _ := strings.Cut(line, " ")
	spec := v.Lookup(name)
	if spec == nil || isOfOnePacket(spec) && !t.events.Wants(record.PacketFaults) {
		return
	}
	d, err := v.ParseLine(line)
	if err != nil { // an aim that has found its target has no line: the fault that it became follows
		return
	}
	if d.Alias != 0 {
		d.Alias = 0
		line = v.Line(d)
	}
	values := append(make([]any, 0, mostValues), "name", spec.Name, "class", v.Class(d).String(), "line", line, "strikes", stricken(v, d, line), "timed", spec.Timed)
	if spec.Label != "" {
		values = append(values, "label", spec.Label)
	}
	if d.Value.For > 0 {
		values = append(values, "for", d.Value.For)
	}
	if isOfOnePacket(spec) {
		values = append(values, "message", 1)
	}
	text := line
	if t.events.Words != nil {
		text = t.events.Words(d)
	}
	if !spec.Timed {
		t.events.Add(0, kind.Fault, text, values...)
		return
	}
	t.events.Begin(0, at, 0, 0, kind.Fault, text, values...)
	t.linksMoved = true
}

// stricken returns the processes that a disturbance strikes: its subject, or the side in its line.
func stricken(v *sim.Vocabulary, d sim.Disturbance, line string) (names []string) {
	if v.Spec(d.Key.Purpose()).Fields&sim.FieldA != 0 {
		return []string{string(v.AppendProc(nil, d.Key.Subject().A))}
	}
	_, side, _ := strings.Cut(line, " side ")
	side, _, _ = strings.Cut(side, " ")
	for name := range strings.SplitSeq(side, ",") {
		if _, err := v.ParseProc(name); err == nil {
			names = append(names, name)
		}
	}
	return names
}

// look adds what the last step or fault has done to links, and what judges have found in it.
func (t *recorder) look() {
	if t.linksMoved {
		t.linksMoved = false
		for _, a := range t.procs {
			for _, b := range t.procs {
				if link := [2]sim.ProcID{a, b}; a != b && t.run.Network.Blocked(a, b) != t.cut[link] {
					t.cut[link] = !t.cut[link]
					t.events.Add(a, kind.Link, "", "to", b, "cut", t.cut[link])
				}
			}
		}
	}
	for all := t.found.All(); t.violations < len(all); t.violations++ {
		t.events.AddViolation(all[t.violations])
	}
}
