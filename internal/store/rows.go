package store

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// This file has the tables of checkpoints and sums. A year has 50 million of their rows, which
// would take too long as JSON.

var errTable = errors.New("one of its tables is not valid")

// appendRow appends numbers and texts, with tabs between them.
func appendRow(data []byte, numbers []uint64, texts ...string) []byte {
	for _, n := range numbers {
		data = append(strconv.AppendUint(data, n, 10), '\t')
	}
	for _, text := range texts {
		text = string([]rune(text)) // replaces invalid bytes as JSON does, so an identity stays equal to that of its case
		if strings.ContainsAny(text, "\t\n\"") {
			text = strconv.Quote(text)
		}
		data = append(append(data, text...), '\t')
	}
	data[len(data)-1] = '\n'
	return data
}

func (p *part) appendTables(data []byte) []byte {
	t := &p.Tally
	for _, name := range slices.Sorted(maps.Keys(t.Scenarios)) {
		r := t.Scenarios[name]
		data = appendRow(data, []uint64{r.Passed, r.Violated, r.Inconclusive, r.Failed, r.Refused}, name, strconv.FormatUint(r.CutShort, 10))
	}
	data = append(data, '\n')
	for _, s := range t.Sightings {
		data = appendRow(data, []uint64{s.Runs, s.Seed}, withTest([]string{s.Identity, s.Scenario, s.Known, s.Detail}, s.Test)...)
	}
	data = append(data, '\n')
	for _, r := range p.Replays {
		fields := []string{r.Case, r.Identity, r.Scenario, string(r.Outcome), r.Shows, r.Known, r.Detail, strconv.FormatBool(r.SamePrograms)}
		hasSearch := r.Search != Search{}
		if s := r.Similar; s != (Similar{}) || r.Test != "" || hasSearch {
			fields = append(fields, strconv.Itoa(s.Before.Failed), strconv.Itoa(s.Before.Runs), strconv.Itoa(s.Now.Failed), strconv.Itoa(s.Now.Runs))
		}
		if hasSearch {
			search, _ := json.Marshal(r.Search) // texts and numbers cannot fail
			fields = append(fields, r.Test, string(search))
		} else {
			fields = withTest(fields, r.Test)
		}
		data = appendRow(data, nil, fields...)
	}
	data = append(data, '\n')
	for _, counts := range []map[string]uint64{t.Counters, t.Asked} {
		for _, name := range slices.Sorted(maps.Keys(counts)) {
			data = appendRow(data, []uint64{counts[name]}, name)
		}
		data = append(data, '\n')
	}
	return data
}

func withTest(fields []string, test string) []string {
	if test == "" {
		return fields
	}
	return append(fields, test)
}

// readTables is the inverse of appendTables. It returns what follows the tables.
func (p *part) readTables(data []byte) (rest []byte, err error) {
	in := &tables{rest: data}
	clear(p.Tally.Scenarios)
	for in.table(); in.row(); {
		r := Runs{Passed: in.number(), Violated: in.number(), Inconclusive: in.number(), Failed: in.number(), Refused: in.number()}
		name := in.text()
		if in.fields != "" {
			r.CutShort = in.number()
		}
		p.Tally.Scenarios[name] = r
	}
	for in.table(); in.row(); {
		s := Sighting{Runs: in.number(), Seed: in.number(), Identity: in.text(), Scenario: in.text(), Known: in.text(), Detail: in.text(), Test: in.text()}
		p.Tally.Sightings = append(p.Tally.Sightings, s)
	}
	for in.table(); in.row(); {
		p.Replays = append(p.Replays, Replay{
			Case: in.text(), Identity: in.text(), Scenario: in.text(), Outcome: Outcome(in.text()), Shows: in.text(), Known: in.text(), Detail: in.text(),
			SamePrograms: in.text() == "true", Similar: Similar{Before: in.share(), Now: in.share()}, Test: in.text(), Search: in.search(),
		})
	}
	p.counters, p.asked = in.counts(p.counters), in.counts(p.asked)
	if in.bad {
		return nil, errTable
	}
	return in.rest, nil
}

// tables reads tables, each of which ends with an empty line.
type tables struct {
	rest         []byte
	rows, fields string // what is left of the table, and of its row
	bad          bool
}

func (in *tables) table() {
	rest, empty := bytes.CutPrefix(in.rest, []byte("\n"))
	if !empty {
		rows, after, ended := bytes.Cut(in.rest, []byte("\n\n"))
		in.rows, rest, in.bad = string(rows), after, in.bad || !ended
	}
	in.rest = rest
}

func (in *tables) row() bool {
	more := in.rows != ""
	in.fields, in.rows, _ = strings.Cut(in.rows, "\n")
	return more
}

func (in *tables) text() (field string) {
	field, in.fields, _ = strings.Cut(in.fields, "\t")
	if strings.HasPrefix(field, `"`) {
		var err error
		field, err = strconv.Unquote(field)
		in.bad = in.bad || err != nil
	}
	return field
}

func (in *tables) number() uint64 {
	n, err := strconv.ParseUint(in.text(), 10, 64)
	in.bad = in.bad || err != nil
	return n
}

// share returns the zero value at the end of a row.
func (in *tables) share() Share {
	if in.fields == "" {
		return Share{}
	}
	return Share{Failed: int(in.number()), Runs: int(in.number())}
}

// search returns the zero value at the end of a row.
func (in *tables) search() (s Search) {
	if in.fields != "" {
		in.bad = json.Unmarshal([]byte(in.text()), &s) != nil || in.bad
	}
	return s
}

type count struct {
	name string
	n    uint64
}

// counts reads a table of counters into the memory of old. Where a row has the name that old has in
// its place, which is usual, it allocates nothing.
func (in *tables) counts(old []count) []count {
	all := old[:0]
	for i := 0; !in.bad; i++ {
		end := bytes.IndexByte(in.rest, '\n')
		if in.bad = end < 0; in.bad {
			break
		}
		row := in.rest[:end]
		if in.rest = in.rest[end+1:]; end == 0 {
			break
		}
		var n uint64
		at := 0
		for ; at < len(row) && at < 19 && row[at]-'0' <= 9; at++ { // 19 digits cannot overflow
			n = 10*n + uint64(row[at]-'0')
		}
		if i < len(old) && at > 0 && at+1 < len(row) && row[at] == '\t' && row[at+1] != '"' && string(row[at+1:]) == old[i].name {
			all = all[:i+1]
			all[i].n = n
			continue
		}
		in.fields = string(row)
		n = in.number()
		all = append(all, count{in.text(), n})
	}
	return all
}

// counterSum adds lists of counters. It needs a map only when the names change.
type counterSum struct {
	list []count
	rest map[string]uint64
}

func (s *counterSum) add(counts []count) {
	if !slices.EqualFunc(s.list, counts, func(a, b count) bool { return a.name == b.name }) {
		s.rest, s.list = s.byName(), slices.Clone(counts)
		return
	}
	for i := range counts {
		s.list[i].n = plus(s.list[i].n, counts[i].n)
	}
}

// byName returns the sums, or nil if there are none.
func (s *counterSum) byName() map[string]uint64 {
	if s.rest == nil && len(s.list) > 0 {
		s.rest = make(map[string]uint64, len(s.list))
	}
	for _, c := range s.list {
		s.rest[c.name] = plus(s.rest[c.name], c.n)
	}
	s.list = nil
	return s.rest
}
