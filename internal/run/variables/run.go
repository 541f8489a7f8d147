package variables

// A value also leaves a program by other ways than its output: in the name of a file, in a stack, in a response. So the mask
// covers all that a run returns, too.

import (
	"errors"
	"reflect"
	"regexp"
	"slices"

	"raftsim/internal/run/contract"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Run makes a run whose story, record, copies of machines, outcome and error lack the values.
func (m *Mask) Run(c contract.Config, run func(contract.Config) (*contract.Outcome, error)) (*contract.Outcome, error) {
	if m == nil {
		return run(c)
	}
	if c.Narrator != nil {
		c.Narrator = narrator{mask: m, next: c.Narrator}
	}
	if c.Events != nil {
		m.coverEvents(c.Events)
	}
	o, err := run(c)
	if o != nil {
		m.Fields(&o.Violations, &o.CutOff, &o.Exemptions, &o.Evidence.Symptoms, &o.Evidence.Callers)
	}
	if stopped, ok := errors.AsType[*sim.StoppedError](err); ok {
		m.Fields(&stopped.Where, &stopped.Test, &stopped.Tests)
	}
	return o, m.Error(err)
}

type narrator struct {
	mask *Mask
	next contract.Narrator
}

func (n narrator) Tell(line []byte) { n.next.Tell([]byte(n.mask.ownText(string(line)))) }

// quotesProgram has the kinds of events with the whole arguments, requests and responses of programs.
var quotesProgram = []string{kind.Command, kind.Setup, kind.Request, machinecopy.KindReceived}

func (m *Mask) coverEvents(w *record.Writer) {
	if collector := machinecopy.Of(w); collector != nil {
		collector.Mask = m
	}
	next := w.Stream
	w.Stream = func(e *record.Event) {
		if slices.Contains(quotesProgram, e.Kind) {
			walk(reflect.ValueOf(e), m.Text)
		} else {
			m.Fields(e)
		}
		if next != nil {
			next(e)
		}
	}
}

// Fields masks each exported string to which some pointers lead, as a text that raftsim has made.
func (m *Mask) Fields(pointers ...any) {
	if m == nil {
		return
	}
	for _, pointer := range pointers {
		walk(reflect.ValueOf(pointer), m.ownText)
	}
}

// quotedData matches what raftsim's texts take from a run: a text in quotes, a path, a socket, an argument, an address, or a subtest.
var quotedData = regexp.MustCompile(`"([^"\\\n]|\\.)*"|(^|[\s(\[])[/@]\S+|\S+=\S+|[\w.-]+:\d+\b|\b(Test|Fuzz|Example)\w*/\S+`)

// ownText is Text for a text that raftsim has made. It replaces a word only in quoted data, so that "deadlock" or "postgres"
// renames no finding, function or package.
func (m *Mask) ownText(text string) string {
	text = m.ofOthers.Text(text)
	if m.ofWords.Text(text) == text {
		return text
	}
	return quotedData.ReplaceAllStringFunc(text, func(data string) string {
		test := testFunction.FindString(data)
		return test + m.ofWords.Text(data[len(test):])
	})
}

// isOwnName reports whether a field has a name on which raftsim acts.
func isOwnName(of reflect.Type, field string) bool {
	return field == "Rule" || field == "Kind" || field == "Name" && of == reflect.TypeFor[record.Value]()
}

func walk(v reflect.Value, mask func(string) string) {
	switch v.Kind() {
	case reflect.String:
		if masked := mask(v.String()); masked != v.String() {
			v.SetString(masked)
		}
	case reflect.Pointer:
		walk(v.Elem(), mask)
	case reflect.Interface:
		if !v.IsNil() {
			content := reflect.New(v.Elem().Type()).Elem() // that of an interface cannot be set
			content.Set(v.Elem())
			walk(content, mask)
			v.Set(content)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() && !isOwnName(v.Type(), field.Name) {
				walk(value, mask)
			}
		}
	case reflect.Slice, reflect.Array:
		for _, element := range v.Seq2() {
			walk(element, mask)
		}
	}
}
