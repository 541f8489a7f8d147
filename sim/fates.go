package sim

import (
	"fmt"
	"slices"
	"time"
)

// Noise is how often a purpose departs from calm in a noisy base, and how. The zero value never
// departs.
type Noise struct {
	Chance  Ratio    // probability of a departure, per subject
	Weights []uint32 // by kind: multiplies Chance (nil, or beyond the end: 1)
	// Makes the value from the key's words; must depend on nothing that changes during a run.
	Draw func(*Words) Value
}

// FatesConfig determines the answers of one run.
type FatesConfig struct {
	Vocabulary *Vocabulary
	Noisy      bool   // the base is noise, otherwise calm
	Seed       uint64 // of the noise
	Noise      func(Purpose) Noise
	Masks      []Mask
	Overrides  []Disturbance
	CloseAt    Time // when the fault window closes; Never or 0: it stays open
	Grace      Time // no effect of a fault lasts longer than CloseAt + Grace
	CheckOnce  bool // panic if a key is asked twice or cannot be printed; needs memory for all keys
	Record     bool // keep every answer that was not calm; implies CheckOnce
	List       bool // Record without that check
	// Tracer is called for every fault when it takes effect. The kernel calls it for timed faults.
	// It may be nil.
	Tracer   DisturbanceTracer
	Subjects SubjectListener // may be nil
}

// SubjectListener is called for each subject that a run asks about. It must not influence the run.
type SubjectListener interface {
	Asked(k Key, at Time, alias uint64)
}

// EffectListener is a SubjectListener that also learns whether a timed fault has changed anything. A
// crash of a server that is down does not. The last call for a key counts.
type EffectListener interface {
	SubjectListener
	TookEffect(k Key, yes bool)
}

// OptionListener is a SubjectListener that also learns which options of an operation are not plain.
type OptionListener interface {
	SubjectListener
	Chose(operation Key, option string)
}

// lineMatcher is the one kind of SubjectListener that changes a run. It says which override decides about a subject, in
// place of the one with its key. With it, a search keeps faults at their times when it deletes other lines.
type lineMatcher interface {
	LineFor(k Key, at Time) (line Key, decides bool)
}

// Fates is the decision function of a run. It is not safe for concurrent use. A run has one thread.
type Fates struct {
	vocabulary *Vocabulary
	seed       uint64
	closeAt    Time
	grace      Time
	purposes   [256]purposeState
	masks      []Mask
	overrides  []Disturbance
	hits       []uint32
	table      keyTable // key -> position in overrides
	// The overrides of the case before. Its vocabulary has checked them.
	before      []Disturbance
	tableBefore keyTable
	asked       keySet
	checkOnce   bool
	recording   bool
	tracer      DisturbanceTracer
	listener    SubjectListener
	matcher     lineMatcher // may be nil
	line        []byte      // buffer for the tracer's line
	record      []Disturbance
	spent       bool  // a kind of subject is about to run out of ordinals
	words       Words // of the current draw; here, so that Draw's pointer does not escape
}

type purposeState struct {
	noise      Noise
	counts     Count
	noisy      bool
	overridden bool
	closed     bool
	fault      bool
	timed      bool
	aim        bool
	declared   bool
}

// Count is how often a purpose was asked and how often it departed from calm.
type Count struct{ Asked, Departed uint64 }

// NewFates returns the decision function of a case. It returns an error if the vocabulary cannot
// print an override, or if two overrides have the same key.
func NewFates(c FatesConfig) (*Fates, error) {
	f := new(Fates)
	return f, f.Reset(c)
}

// Reset makes f the decision function of another case, and reuses its memory.
func (f *Fates) Reset(c FatesConfig) error {
	f.before, f.overrides = f.overrides, f.before
	f.tableBefore, f.table = f.table, f.tableBefore
	if f.vocabulary != c.Vocabulary {
		f.before = f.before[:0]
		f.tableBefore.reset(0)
	}
	f.vocabulary, f.seed = c.Vocabulary, c.Seed
	f.closeAt, f.grace = c.CloseAt, c.Grace
	if f.closeAt == 0 {
		f.closeAt = Never
	}
	f.masks = append(f.masks[:0], c.Masks...)
	f.overrides = append(f.overrides[:0], c.Overrides...)
	f.checkOnce, f.recording = c.CheckOnce || c.Record, c.Record || c.List
	f.tracer, f.listener = c.Tracer, c.Subjects
	f.matcher, _ = c.Subjects.(lineMatcher)
	f.record, f.spent = f.record[:0], false
	f.asked.reset()
	f.purposes = [256]purposeState{}
	for _, s := range c.Vocabulary.Specs() {
		p := &f.purposes[s.Purpose]
		p.declared, p.fault, p.timed, p.aim = true, s.Fault, s.Timed, s.Aim
		if c.Noisy && c.Noise != nil {
			p.noise = c.Noise(s.Purpose)
			p.noisy = !p.noise.Chance.Zero() && p.noise.Draw != nil
		}
	}
	f.hits = f.hits[:0]
	f.table.reset(len(c.Overrides))
	for i, d := range f.overrides {
		if err := f.check(d); err != nil {
			f.overrides = f.overrides[:i]
			return fmt.Errorf("override %d: %w", i+1, err)
		}
		if !f.table.insert(d.Key, int32(i)) {
			return fmt.Errorf("override %d: %s appears twice", i+1, f.vocabulary.AppendKey(nil, d.Key))
		}
		f.purposes[d.Key.Purpose()].overridden = true
		f.hits = append(f.hits, 0)
	}
	return nil
}

// check returns an error if the vocabulary cannot print d. A case that was made from the one before
// has most overrides in common with it, and their values are not checked again.
func (f *Fates) check(d Disturbance) error {
	if err := f.vocabulary.CheckKey(d.Key); err != nil {
		return err
	}
	if i := f.tableBefore.find(d.Key); i >= 0 && f.before[i].Value == d.Value {
		return nil
	}
	return f.vocabulary.CheckValue(d)
}

// Active reports whether any answer for p can differ from calm in this run. It is false for
// purposes that the vocabulary does not have. The result does not change during a run. Ordinals
// need not be counted for a subject without an active purpose.
func (f *Fates) Active(p Purpose) bool {
	s := &f.purposes[p]
	return s.noisy || s.overridden || f.checkOnce && s.declared
}

// Ask returns the fate of a subject. Call it at most once per key and run. at is the current time.
// alias describes the content of the subject, for the recording. Ask costs O(1 + masks), and
// allocates only if it records.
func (f *Fates) Ask(k Key, at Time, alias uint64) Value {
	p := &f.purposes[k.Purpose()]
	p.counts.Asked++
	if k.Hi&MaxKeyOrdinal >= lastOrdinals && !p.timed {
		f.spent = true
	}
	if f.checkOnce {
		f.checkAsked(k)
	}
	if f.listener != nil {
		f.listener.Asked(k, at, alias)
	}
	if p.overridden {
		line, decides := k, true
		if f.matcher != nil {
			line, decides = f.matcher.LineFor(k, at)
		}
		if i := f.table.find(line); i >= 0 && decides {
			o := &f.overrides[i]
			v := o.Value
			f.answer(p, k, &v, at, alias)
			if !v.Calm() || o.Value.Calm() {
				f.hits[i]++ // an override beyond the fault window does nothing, and is not a hit
			}
			return v
		}
	}
	if !p.noisy || p.closed {
		return Value{}
	}
	f.words = KeyedWords(f.seed, k)
	chance := p.noise.Chance
	if kind := uint8(k.Hi >> 24); int(kind) < len(p.noise.Weights) {
		chance.Num *= uint64(p.noise.Weights[kind])
	}
	if !f.words.Chance(chance) {
		return Value{}
	}
	v := p.noise.Draw(&f.words)
	when := at
	if p.timed {
		when = max(at, Time(v.At)) // a fault that waits for a cue can count from before the question
	}
	for i := range f.masks {
		if f.masks[i].covers(k, when) {
			return Value{}
		}
	}
	f.answer(p, k, &v, at, alias)
	return v
}

// lastOrdinals is the first of the last sixteenth of all ordinals. A run ends when it asks about
// one of them, because a step can create fewer new subjects than that. So no ordinal is ever too
// large for a key. Timed disturbances do not count, because their ordinals are slots.
const lastOrdinals = MaxKeyOrdinal - MaxKeyOrdinal/16

// answer applies the end of the fault window to v, and counts and records the result. It changes v in
// place, because a Value is too large to copy cheaply.
func (f *Fates) answer(p *purposeState, k Key, v *Value, at Time, alias uint64) {
	if v.Calm() {
		return
	}
	if p.fault {
		begin := at
		if p.timed {
			begin = Time(v.At)
		}
		if p.closed || begin >= f.closeAt {
			*v = Value{}
			return
		}
		if f.closeAt != Never {
			if room := int64(f.closeAt + f.grace - begin); v.For > room {
				v.For = room
			}
		}
	}
	p.counts.Departed++
	if f.tracer != nil && p.fault && !p.timed {
		f.line = f.vocabulary.AppendLine(f.line[:0], Disturbance{Key: k, Value: *v, Alias: alias})
		f.tracer.Disturbed(at, f.line)
	}
	if f.recording && !p.aim {
		f.record = append(f.record, Disturbance{Key: k, Value: *v, Alias: alias})
	}
}

// Emit adds a disturbance that a generator made during the run, as if the run had asked for it. It
// returns the disturbance as granted: the fault window and its grace may shorten it. It returns
// false if the case already overrides the key or the fault window has closed. Then the generator
// must do nothing.
func (f *Fates) Emit(d Disturbance) (Disturbance, bool) {
	p := &f.purposes[d.Key.Purpose()]
	if f.HasOverride(d.Key) || p.closed || p.fault && Time(d.Value.At) >= f.closeAt {
		return d, false
	}
	if f.checkOnce {
		f.checkAsked(d.Key)
	}
	p.counts.Asked++
	f.answer(p, d.Key, &d.Value, Time(d.Value.At), d.Alias)
	return d, !d.Value.Calm()
}

// Postpone moves the end of the fault window and the times of all timed overrides. Call it before the run
// has asked for one of them.
func (f *Fates) Postpone(by time.Duration) {
	f.Prolong(by)
	for i := range f.overrides {
		if d := &f.overrides[i]; f.purposes[d.Key.Purpose()].timed && !d.Value.Calm() {
			d.Value.At += int64(by)
		}
	}
}

// Prolong moves only the end of the fault window. Earlier answers stay as they were.
func (f *Fates) Prolong(by time.Duration) {
	if f.closeAt != Never {
		f.closeAt = f.closeAt.Add(by)
	}
}

// CloseFaults makes all faults calm from this time on.
func (f *Fates) CloseFaults() {
	for i := range f.purposes {
		if f.purposes[i].fault {
			f.purposes[i].closed = true
		}
	}
}

// Overrides returns the overrides of the case, in their order there. The caller must not change
// them.
func (f *Fates) Overrides() []Disturbance { return f.overrides }

// HasOverride reports whether a line of the case decides about a key.
func (f *Fates) HasOverride(k Key) bool {
	return f.purposes[k.Purpose()].overridden && f.table.find(k) >= 0
}

// Epochs appends the epochs for which the case overrides purpose p of process a, in ascending
// order. It costs O(overrides).
func (f *Fates) Epochs(dst []uint64, p Purpose, a ProcID) []uint64 {
	begin := len(dst)
	if !f.purposes[p].overridden {
		return dst
	}
	for i := range f.overrides {
		if k := f.overrides[i].Key; k.Purpose() == p && k.Subject().A == a {
			dst = append(dst, k.Subject().Epoch)
		}
	}
	slices.Sort(dst[begin:])
	return dst
}

// RecordCalm records v for a calm answer, where v has the same effect as calm. If v cannot be
// printed, it records calm. Use it for purposes where a missing line does not mean calm.
func (f *Fates) RecordCalm(k Key, v Value, alias uint64) {
	if !f.recording {
		return
	}
	d := Disturbance{Key: k, Value: v, Alias: alias}
	if f.vocabulary.CheckValue(d) != nil {
		d.Value = Value{}
	}
	f.record = append(f.record, d)
}

// EffectListener returns FatesConfig.Subjects if it is one, and otherwise nil.
func (f *Fates) EffectListener() EffectListener {
	l, _ := f.listener.(EffectListener)
	return l
}

// OptionListener returns FatesConfig.Subjects if it is one, and otherwise nil.
func (f *Fates) OptionListener() OptionListener {
	l, _ := f.listener.(OptionListener)
	return l
}

// Hits returns how often the run asked for override i: 0 or 1.
func (f *Fates) Hits(i int) uint32 { return f.hits[i] }

// Counts returns how often the run asked for p, and how often p departed from calm.
func (f *Fates) Counts(p Purpose) Count { return f.purposes[p].counts }

// Recorded returns all answers so far that were not calm, and those of RecordCalm, sorted by key.
// As overrides over a calm base they repeat the run.
func (f *Fates) Recorded() []Disturbance {
	out := append([]Disturbance(nil), f.record...)
	SortDisturbances(out)
	return out
}

func (f *Fates) checkAsked(k Key) {
	if err := f.vocabulary.CheckKey(k); err != nil {
		panic("sim: " + err.Error())
	}
	if !f.asked.insert(k) {
		panic(fmt.Sprintf("sim: key asked twice: %s", f.vocabulary.AppendKey(nil, k)))
	}
}
