package sim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Fields is the set of parts of a key that a purpose uses. The order of the constants is the order
// in the text.
type Fields uint8

const (
	FieldA       Fields = 1 << iota // A, a process
	FieldB                          // B, a process; text A>B
	FieldKind                       // Kind, by name
	FieldEpoch                      // Epoch, text t12
	FieldOrdinal                    // Ordinal, text #4
)

// Spec declares a purpose. The package that asks for the fate declares it once, and must never
// change it.
type Spec struct {
	Purpose Purpose
	Name    string   // one word of a-z, 0-9 and '-'
	Doc     string   // one sentence for tables and help
	Fields  Fields   // the parts of the key in use
	Kinds   []string // names of the kinds, by number; required with FieldKind
	Value   ValueFormat
	Timed   bool // scheduled before the run from numbered slots; the value contains the time
	Fault   bool // calm once the fault window has closed
	Aim     bool // makes a disturbance during the run; only that disturbance is recorded
	// Class tells tools how to treat the purpose. With Fault it may be left out. A fault that outlasts
	// the fault window has ClassFault without Fault.
	Class Class
	// Words says what a disturbance does, in a sentence without its time and without a full stop: "c1
	// asks n2 first". If it is nil, explain has words of its own, or uses Doc.
	Words func(v *Vocabulary, d Disturbance) string
	// Only returns the value of an operation in which all options but these are plain. It may be nil. See OptionListener.
	Only func(v Value, options []string) Value
	// Label is the name of a fault in reports, if users choose it by another name than Name. Words in
	// brackets tell apart the purposes of one fault: "clock (jumps forward)".
	Label string
	// Unlisted keeps the purpose out of "simrun list faults". It is for lines that only keep the run of a stored case.
	Unlisted bool
}

// ProcName gives names to a range of process ids: Prefix followed by id-Base.
type ProcName struct {
	Prefix      string
	Base        ProcID // the id of Prefix0
	First, Last ProcID
}

// Vocabulary has the purposes and process names of a project. It prints and parses disturbances,
// and does not change.
type Vocabulary struct {
	specs  [256]*Spec
	byName map[string]*Spec // for lookups only, never for loops
	order  []*Spec
	names  []ProcName
}

// NewVocabulary returns a vocabulary, or an error that names the wrong declaration.
func NewVocabulary(names []ProcName, specs ...Spec) (*Vocabulary, error) {
	v := &Vocabulary{byName: make(map[string]*Spec, len(specs)), names: append([]ProcName(nil), names...)}
	for i := range specs {
		s := specs[i]
		switch {
		case s.Purpose == 0:
			return nil, fmt.Errorf("purpose %q: number 0 is never used", s.Name)
		case !plainWord(s.Name):
			return nil, fmt.Errorf("purpose %d: name %q is not one word of a-z, 0-9 and '-'", s.Purpose, s.Name)
		case v.specs[s.Purpose] != nil:
			return nil, fmt.Errorf("purpose %d is declared as %q and as %q", s.Purpose, v.specs[s.Purpose].Name, s.Name)
		case v.byName[s.Name] != nil:
			return nil, fmt.Errorf("purpose name %q is declared twice", s.Name)
		case s.Value == nil:
			return nil, fmt.Errorf("purpose %q has no value format", s.Name)
		case s.Class > ClassSetting:
			return nil, fmt.Errorf("purpose %q: Class %d does not exist", s.Name, s.Class)
		case s.Fault && s.class() != ClassFault:
			return nil, fmt.Errorf("purpose %q: with Fault, Class must be ClassFault", s.Name)
		case s.Fields&FieldB != 0 && s.Fields&FieldA == 0:
			return nil, fmt.Errorf("purpose %q uses field B without A", s.Name)
		case (s.Fields&FieldKind != 0) != (len(s.Kinds) > 0) || len(s.Kinds) > 256:
			return nil, fmt.Errorf("purpose %q: FieldKind and 1 to 256 kind names go together", s.Name)
		}
		for j, k := range s.Kinds {
			if !plainWord(k) || strings.HasPrefix(k, "t") && isNumber(k[1:]) || strings.HasPrefix(k, "kind-") || slices.Contains(s.Kinds[:j], k) {
				return nil, fmt.Errorf("purpose %q: kind name %q must be unique and must not look like another part of a line", s.Name, k)
			}
		}
		s.Class = s.class()
		v.specs[s.Purpose] = &s
		v.byName[s.Name] = &s
		v.order = append(v.order, &s)
	}
	return v, nil
}

// Spec returns the declaration of p, or nil if p is not declared.
func (v *Vocabulary) Spec(p Purpose) *Spec { return v.specs[p] }

// Lookup returns the declaration called name, or nil if no purpose has this name.
func (v *Vocabulary) Lookup(name string) *Spec { return v.byName[name] }

// Specs returns all declarations in their original order.
func (v *Vocabulary) Specs() []*Spec { return v.order }

// AppendProc appends the name of a process: "n2", "c1", or "p77" if no range has the id.
func (v *Vocabulary) AppendProc(dst []byte, id ProcID) []byte {
	for i := range v.names {
		if n := &v.names[i]; id >= n.First && id <= n.Last {
			return strconv.AppendUint(append(dst, n.Prefix...), uint64(id-n.Base), 10)
		}
	}
	return strconv.AppendUint(append(dst, 'p'), uint64(id), 10)
}

// ParseProc reads a name of AppendProc.
func (v *Vocabulary) ParseProc(s string) (ProcID, error) {
	for i := range v.names {
		n := &v.names[i]
		if rest, ok := strings.CutPrefix(s, n.Prefix); ok && isNumber(rest) {
			id, err := strconv.ParseUint(rest, 10, 12)
			if id += uint64(n.Base); err == nil && id >= uint64(n.First) && id <= uint64(n.Last) {
				return ProcID(id), nil
			}
		}
	}
	if rest, ok := strings.CutPrefix(s, "p"); ok && isNumber(rest) {
		if id, err := strconv.ParseUint(rest, 10, 12); err == nil {
			return ProcID(id), nil
		}
	}
	return 0, fmt.Errorf("%q is not the name of a process", s)
}

func plainWord(s string) bool {
	for i := 0; i < len(s); i++ {
		if c := s[i]; (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' {
			return false
		}
	}
	return s != ""
}

func isNumber(s string) bool {
	for i := 0; i < len(s); i++ {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return s != ""
}
