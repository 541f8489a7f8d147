package variables

// A value also leaves a program by other ways than its output: in the name of a file, in a stack, in a response. So the mask
// covers all that a run returns, too.

import (
	"reflect"
	"slices"

	"raftsim/internal/run/contract"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/scenarios/record"
)

// Run makes a run whose story, record, copies of machines, outcome and error lack the values.
func (m *Mask) Run(c contract.Config, run func(contract.Config) (*contract.Outcome, error)) (*contract.Outcome, error) {
	if m == nil {
		return run(c)
	}
	if c.Narrator != nil {
		c.Narrator = narrator{mask: m.ofOwnTexts, next: c.Narrator}
	}
	if c.Events != nil {
		m.coverEvents(c.Events)
	}
	o, err := run(c)
	if o != nil {
		m.Fields(&o.Violations, &o.CutOff, &o.Exemptions, &o.Evidence.Symptoms, &o.Evidence.Callers)
	}
	return o, m.Error(err)
}

type narrator struct {
	mask *Mask
	next contract.Narrator
}

func (n narrator) Tell(line []byte) { n.next.Tell(n.mask.Bytes(line)) }

// quotesProgram has the kinds of events with the whole arguments, requests and responses of programs.
var quotesProgram = []string{kind.Command, kind.Setup, kind.Request, machinecopy.KindReceived}

func (m *Mask) coverEvents(w *record.Writer) {
	if collector := machinecopy.Of(w); collector != nil {
		collector.Mask = m
	}
	next := w.Stream
	w.Stream = func(e *record.Event) {
		if slices.Contains(quotesProgram, e.Kind) {
			m.walk(reflect.ValueOf(e))
		} else {
			m.Fields(e)
		}
		if next != nil {
			next(e)
		}
	}
}

// Fields masks each exported string to which some pointers lead. It leaves plain words alone, because raftsim acts on its own.
func (m *Mask) Fields(pointers ...any) {
	if m == nil || m.ofOwnTexts == nil {
		return
	}
	for _, pointer := range pointers {
		m.ofOwnTexts.walk(reflect.ValueOf(pointer))
	}
}

func (m *Mask) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if masked := m.Text(v.String()); masked != v.String() {
			v.SetString(masked)
		}
	case reflect.Pointer:
		m.walk(v.Elem())
	case reflect.Interface:
		if !v.IsNil() {
			content := reflect.New(v.Elem().Type()).Elem() // that of an interface cannot be set
			content.Set(v.Elem())
			m.walk(content)
			v.Set(content)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				m.walk(value)
			}
		}
	case reflect.Slice, reflect.Array:
		for _, element := range v.Seq2() {
			m.walk(element)
		}
	}
}
