package stage

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/faults"
	"raftsim/network"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Run runs one case after another and reuses its memory. The zero value is ready for Reset.
type Run struct {
	Kernel   sim.Kernel
	Fates    sim.Fates
	Network  network.Network
	Engine   faults.Engine
	Hazards  faults.Hazards
	Findings checker.Findings
	// Exemptions has the exemptions that the judges of the protocol have used.
	Exemptions checker.Exemptions

	// Events takes the events for the record of the run. It is nil unless a tool wants one.
	Events *record.Writer
	// Omits reports whether the record leaves out the messages between two processes. With one process twice, it is about the
	// steps in which that process adds no event. Reset sets it to nil, which leaves out nothing.
	Omits func(a, b sim.ProcID) bool

	Vocabulary *sim.Vocabulary
	Code       sim.Code        // the code that runs now, for panics
	Unfinished *sim.BoundError // the bound that ended the run early, or nil

	Servers, Clients []sim.ProcID

	recorder  *recorder // with Events
	until     string    // the signature that ends the run
	ended     bool      // set by End
	setupEnds bool      // the last setup had Until
}

// Setup is the configuration that runs of all protocols share. contract.Config.Setup builds it. A
// protocol passes it on whole, so that it drops no option of the run.
type Setup struct {
	Noisy     bool
	Seed      uint64
	Noise     func(sim.Purpose) sim.Noise
	Masks     []sim.Mask
	Overrides []sim.Disturbance
	CheckOnce bool
	Record    bool
	List      bool // see sim.FatesConfig
	Bounds    sim.Bounds
	Tracer    sim.Tracer
	Events    *record.Writer      // may be nil
	Subjects  sim.SubjectListener // may be nil
	NoDigest  bool                // the digest of the run means nothing
	Until     string              // if it is not empty, Reset calls EndAt with it

	Network network.Config
	Window  time.Duration // the fault window
	Grace   time.Duration // time after the window in which faults may still end
}

// Reset prepares a run. The protocol then adds its processes and starts them.
func (r *Run) Reset(v *sim.Vocabulary, world sim.World, s Setup) error {
	r.Vocabulary, r.Unfinished, r.Exemptions, r.ended = v, nil, 0, false
	if s.Until != "" || r.setupEnds {
		r.EndAt(s.Until)
	}
	r.setupEnds = s.Until != ""
	r.Omits = nil
	r.startRecord(&s)
	tracer, _ := s.Tracer.(sim.DisturbanceTracer)
	err := r.Fates.Reset(sim.FatesConfig{
		Tracer: tracer, Vocabulary: v, Noisy: s.Noisy, Seed: s.Seed, Noise: s.Noise, Masks: s.Masks, Overrides: s.Overrides,
		CloseAt: sim.Time(s.Window), Grace: sim.Time(s.Grace), CheckOnce: s.CheckOnce, Record: s.Record, List: s.List,
		Subjects: s.Subjects,
	})
	if err != nil {
		return err
	}
	r.Kernel.Reset(&r.Fates, world, s.Bounds, s.Tracer)
	if s.NoDigest {
		r.Kernel.SkipDigest()
	}
	s.Network.EventKind = EventMessage
	if err := s.Network.Validate(); err != nil {
		return err
	}
	s.Network.Number = s.Network.Number || s.Tracer != nil
	if s.Network.Observer == nil {
		s.Network.Observer, _ = s.Tracer.(network.Observer)
	}
	r.Network.Reset(&r.Kernel, s.Network)
	r.Findings.Reset()
	r.Servers, r.Clients = r.Servers[:0], r.Clients[:0]
	return nil
}

// Host adds a process that can receive messages. Servers must be added in the order of their ids,
// and so must clients.
func (r *Run) Host(id sim.ProcID, p sim.Process) {
	r.Kernel.Host(id, p)
	r.Network.Attach(id)
	role := "other"
	switch {
	case id < ClientBase:
		r.Servers, role = append(r.Servers, id), "server"
	case id < FrontBase:
		r.Clients, role = append(r.Clients, id), "client"
	}
	if r.recorder != nil && !r.omits(id, id) {
		r.recorder.addProcess(id, role)
	}
}

// AfterFaults returns the words that follow a time in the last phase of the run. They speak of faults only if it has had one.
func (r *Run) AfterFaults() string {
	hasDeparted := func(p sim.Purpose) bool { return r.Fates.Counts(p).Departed > 0 }
	if slices.ContainsFunc(r.Vocabulary.Purposes(sim.ClassFault), hasDeparted) {
		return "after all faults ended"
	}
	return "after the last phase of the run began"
}

func (r *Run) omits(a, b sim.ProcID) bool { return r.Omits != nil && r.Omits(a, b) }

// RunUntil delivers events until a time, or until a bound is reached. Too many steps at one instant
// are a violation. Any other bound sets Unfinished.
func (r *Run) RunUntil(until sim.Time) error {
	if r.ended { // at time 0, before the first step
		return nil
	}
	err := r.runObserved(until)
	bound, reached := err.(*sim.BoundError)
	switch {
	case !reached:
		return err
	case bound.Bound == sim.BoundInstantSteps:
		r.AddFinding(checker.Bound, "zero-time-loop", 0, err.Error())
	default:
		r.Unfinished = bound
	}
	return nil
}

// runObserved is Kernel.Run, with a break at each time of the record's observer.
func (r *Run) runObserved(until sim.Time) error {
	for r.Events != nil && r.Events.Observer != nil && r.Events.Observer.Next() < until {
		if err := r.Kernel.Run(r.Events.Observer.Next()); err != nil || r.Kernel.WasStopped() {
			return err
		}
		r.Events.Observer.Observe()
	}
	return r.Kernel.Run(until)
}

// EndAt makes each run end at the first violation with this signature or identity. An empty signature never
// ends a run. Call it before Reset. Judges with findings of their own must copy Findings.Added.
func (r *Run) EndAt(signature string) {
	r.Findings.Added, r.until, r.ended, r.setupEnds = r.added, signature, false, false
}

// added is called with each violation.
func (r *Run) added(v checker.Violation) {
	if r.recorder != nil {
		r.recorder.found.Add(v)
	}
	if r.until != "" && (v.Signature() == r.until || v.HasIdentity(r.until)) {
		r.End()
	}
}

// End ends the run after the current step.
func (r *Run) End() {
	r.ended = true
	r.Kernel.Stop()
}

// GoOn undoes End, so that RunUntil delivers events again.
func (r *Run) GoOn() { r.ended = false }

// Ended reports whether End was called.
func (r *Run) Ended() bool { return r.ended }

// AddFinding records a violation at the current step.
func (r *Run) AddFinding(p checker.Property, rule string, node uint64, detail string) {
	r.AddMarked(p, rule, "", node, detail)
}

// AddMarked is AddFinding for a violation with a mark, see checker.Violation.Mark.
func (r *Run) AddMarked(p checker.Property, rule, mark string, node uint64, detail string) {
	r.Findings.Add(checker.Violation{
		Property: p, Rule: rule, Step: r.Kernel.Steps(), At: int64(r.Kernel.Now()), Node: node, Detail: detail, Mark: mark,
	})
}

// Disturbances returns how often each purpose was asked about and was not calm, the recorded
// disturbances, and how often each override was asked for. s must be the setup that the run was
// reset with.
func (r *Run) Disturbances(s *Setup) (fates [256]sim.Count, recorded []sim.Disturbance, hits []uint32) {
	for _, spec := range r.Vocabulary.Specs() {
		fates[spec.Purpose] = r.Fates.Counts(spec.Purpose)
	}
	if s.Record || s.List {
		recorded = r.Fates.Recorded()
	}
	for i := range s.Overrides {
		hits = append(hits, r.Fates.Hits(i))
	}
	return fates, recorded, hits
}

// Exempt notes that a judge has left out a check, or has accepted that a demand is not met. The
// protocol copies Exemptions into its outcome, so that reports name it.
func (r *Run) Exempt(e checker.Exemption) { r.Exemptions.Add(e) }
