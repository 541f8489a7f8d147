package evidence

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Tested is the record of what runs have tested. A finding counts as fixed only in runs whose record lacks nothing of the
// record that showed it. Seed files keep the part for their finding, and stores keep all of it.
type Tested struct {
	// Demands names the subject, its promises and the reach of the search, in the order of the names.
	Demands []Demand
	// Work says what the checks had to check. A check adds its own kinds of work with Counts.AddNeed.
	Work Work
	// loose has the keys that demand less than they could, apart from those with a negative level.
	loose []Demand
	// fits has further names of the subject. Another record may demand them, but this one does not.
	fits []string
}

// Demand is one thing that runs do or demand. A higher level can show more, and a missing name has the level 0. So a fault
// is positive, and an excuse or a time limit is negative.
type Demand struct {
	Name  string
	Level int64
	Rules Rules // the rules that it can hide, also in a case that lists its own faults and operations
}

// OfCore begins the name of each demand that comes from a field of server.Abilities.
const OfCore = "Abilities."

// Rules has the beginnings of signatures, such as "LIVE/" or "LIN/not-isolated".
type Rules []string

// AllRules matches each signature.
func AllRules() Rules { return Rules{""} }

// Match reports whether a signature, or an identity, belongs to the rules.
func (r Rules) Match(signature string) bool {
	return slices.ContainsFunc(r, func(start string) bool { return strings.HasPrefix(signature, start) })
}

// AddSubject names a program under test.
func (t *Tested) AddSubject(name string) {
	if name = ofSubject + name; t.level(name) == 0 {
		t.AddPromise(AllRules(), name, 1)
	}
}

const ofSubject = "subject "

// FitSubject adds a name that another record may have for the same program.
func (t *Tested) FitSubject(name string) { t.fits = append(t.fits, ofSubject+name) }

// AddSearch adds to the level of something that only decides which cases the seeds choose.
func (t *Tested) AddSearch(name string, level int64) { t.AddPromise(nil, name, level) }

// AddPromise adds to the level of something on which the verdict of some rules depends.
func (t *Tested) AddPromise(rules Rules, name string, level int64) {
	if at, found := t.search(name); found {
		t.Demands[at].Level += level
	} else if level != 0 {
		t.Demands = slices.Insert(t.Demands, at, Demand{Name: name, Level: level, Rules: rules})
	}
}

// NoteLoose names a key if another value of it would demand more of some rules.
func (t *Tested) NoteLoose(rules Rules, name string, isLoose bool) {
	if isLoose {
		t.loose = append(t.loose, Demand{Name: name, Level: -1, Rules: rules})
	}
}

// LooseFor returns the keys with which an unknown earlier record may have demanded more of a rule.
func (t *Tested) LooseFor(signature string) (names []string) {
	for _, d := range slices.Concat(t.Demands, t.loose) {
		if d.Level < 0 && d.Rules.Match(signature) {
			names = append(names, d.Name)
		}
	}
	return names
}

func (t *Tested) search(name string) (at int, found bool) {
	return slices.BinarySearchFunc(t.Demands, name, func(d Demand, name string) int { return strings.Compare(d.Name, name) })
}

func (t *Tested) level(name string) int64 {
	if at, found := t.search(name); found {
		return t.Demands[at].Level
	}
	return 0
}

// PromisesOf returns the demands on which the verdict of one rule depends.
func (t *Tested) PromisesOf(signature string) *Tested {
	part := &Tested{fits: t.fits}
	for _, d := range t.Demands {
		if d.Rules.Match(signature) {
			part.AddSearch(d.Name, d.Level)
		}
	}
	return part
}

// WeakerThan returns the names of the demands whose level is lower than in another record.
func (t *Tested) WeakerThan(other *Tested) (names []string) {
	for _, d := range slices.Concat(t.Demands, other.Demands) {
		isLower := t.level(d.Name) < other.level(d.Name) && !slices.Contains(t.fits, d.Name)
		if isLower && !slices.Contains(names, d.Name) {
			names = append(names, d.Name)
		}
	}
	return names
}

// DemandsText returns the demands as seed files have them: "model kv"=1 "workload.reads"=2.
func (t *Tested) DemandsText() string {
	var words []string
	for _, d := range t.Demands {
		words = append(words, fmt.Sprintf("%q=%d", d.Name, d.Level))
	}
	return strings.Join(words, " ")
}

// ParseDemands is the inverse of Tested.DemandsText.
func ParseDemands(text string) ([]Demand, error) {
	var t Tested
	for text = strings.TrimSpace(text); text != ""; {
		quoted, noName := strconv.QuotedPrefix(text)
		value, rest, _ := strings.Cut(text[len(quoted):], " ")
		digits, hasSign := strings.CutPrefix(value, "=")
		level, noLevel := strconv.ParseInt(digits, 10, 64)
		if errors.Join(noName, noLevel) != nil || !hasSign {
			return nil, fmt.Errorf(`%.60q: must be like "model kv"=1 "workload.reads"=2`, text)
		}
		name, _ := strconv.Unquote(quoted) // QuotedPrefix has checked it
		t.AddSearch(name, level)
		text = strings.TrimSpace(rest)
	}
	return t.Demands, nil
}

// System is a protocol whose file or flags limit what its runs can show.
type System interface {
	// Tested returns its demands. With the identity of a finding, it may add some that only this finding has.
	Tested(identity string) *Tested
}
