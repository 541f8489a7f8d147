package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// The command writes the part of each page between these lines.
const (
	tableBegins = "<!-- findings: begin -->\n"
	tableEnds   = "<!-- findings: end -->\n"
)

// results are the campaigns of the table, by name.
type results map[string]totals

func (o *options) resultsFile() string { return filepath.Join(o.examples, "results.json") }

func (o *options) readResults() (results, error) {
	var list []totals
	data, err := os.ReadFile(o.resultsFile())
	if err == nil {
		err = json.Unmarshal(data, &list)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", o.resultsFile(), err)
	}
	all := make(results)
	for _, t := range list {
		all[t.Name] = t
	}
	return all, nil
}

// checkSeeds refuses two campaigns on one target that have made the same runs. Each store begins with the same seeds.
func (o *options) checkSeeds(all results) error {
	everything, first := options{systems: o.systems}, make(map[string]string)
	for _, h := range append(everything.measurements(), everything.searches()...) {
		if t := all[h.Name]; t.Runs > 0 {
			key := fmt.Sprint(h.target.name(), " ", t.FirstSeed)
			if first[key] != "" {
				return fmt.Errorf("%s and %s both begin with the seed %d, so their runs would count twice: make one of them again in the store of the other", first[key], h.Name, t.FirstSeed)
			}
			first[key] = h.Name
		}
	}
	return nil
}

func (o *options) writeTable(out io.Writer) error {
	if o.store != "" {
		if err := o.copyResults(out); err != nil {
			return err
		}
	}
	pages, err := o.currentPages()
	for name, text := range pages {
		err = errors.Join(err, campaign.WriteFile(name, text, true))
	}
	return err
}

// copyResults replaces the results of the selected campaigns that the store has, unless they say more. The file has a line for each.
func (o *options) copyResults(out io.Writer) error {
	if _, err := os.Stat(o.store); err != nil {
		return fmt.Errorf("--store: %w", err)
	}
	all, err := o.readResults()
	if err != nil {
		return err
	}
	for _, h := range append(o.measurements(), o.searches()...) {
		if err := cmp.Or(h.load(), h.relabel()); err != nil {
			return err
		}
		if old := all[h.Name]; h.Runs > 0 && h.CPU+0.1 < old.CPU && !h.done(old.CPU) {
			fmt.Fprintf(out, "%s: the results keep a campaign of %s, because the store has only %s. To replace it, delete its line in %s.\n", h.Name, seconds(old.CPU), seconds(h.CPU), o.resultsFile())
		} else if h.Runs > 0 {
			h.CPU = math.Ceil(10*h.CPU) / 10
			all[h.Name] = h.totals
		}
	}
	if err := o.checkSeeds(all); err != nil {
		return err
	}
	var lines [][]byte
	everything := options{systems: o.systems}
	for _, h := range append(everything.measurements(), everything.searches()...) {
		if t, ok := all[h.Name]; ok {
			line, _ := json.Marshal(t) // it has only plain values
			lines = append(lines, line)
		}
	}
	return campaign.WriteFile(o.resultsFile(), fmt.Appendf(nil, "[\n%s\n]\n", bytes.Join(lines, []byte(",\n"))), true)
}

// currentPages returns each file that has a table, with the table of today's lists and results.
func (o *options) currentPages() (map[string][]byte, error) {
	all, err := o.readResults()
	if err = cmp.Or(err, o.checkSeeds(all)); err != nil {
		return nil, err
	}
	tables := map[string]*bytes.Buffer{o.readme: {}, o.page: {}}
	o.writeCounts(tables[o.readme], o.readme, all)
	o.writeCounts(tables[o.page], o.page, all)
	for _, s := range o.byBugs() {
		own := new(bytes.Buffer)
		tables[filepath.Join(s.dir, "README.md")] = own
		if err := errors.Join(s.writeDefects(own, all), o.writeBugs(tables[o.page], s, all)); err != nil {
			return nil, err
		}
	}
	pages := make(map[string][]byte)
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		old, problem := os.ReadFile(name)
		head, rest, _ := strings.Cut(strings.ReplaceAll(string(old), "\r\n", "\n"), tableBegins)
		if _, tail, ok := strings.Cut(rest, tableEnds); ok {
			pages[name] = fmt.Appendf(nil, "%s%s\n%s\n%s%s", head, tableBegins, tables[name], tableEnds, tail)
		} else {
			err = errors.Join(err, cmp.Or(problem, fmt.Errorf("%s needs the line %q, and after it %q", name, tableBegins, tableEnds)))
		}
	}
	return pages, err
}

// byBugs returns the systems, the one with the most known bugs first.
func (o *options) byBugs() []*system {
	return slices.SortedStableFunc(slices.Values(o.systems), func(a, b *system) int { return len(b.bugs) - len(a.bugs) })
}

// counts reports whether the bug is one of those that the search was meant to find.
func (b *bug) counts() bool { return !b.Further && !b.Control }

// found reports whether the campaign of a bug has hit it. A hit of a row with the key missed is still to be checked.
func (all results) found(s *system, b *bug) bool {
	_, hit := all.campaignOf(s, b).Hits[b.ID]
	return hit && b.Missed == ""
}

// score says how many of the known bugs their campaigns have found: "9 of 11".
func (all results) score(s *system) string {
	var listed, found int
	for _, b := range s.bugs {
		if b.counts() {
			listed++
		}
		if b.counts() && all.found(s, b) {
			found++
		}
	}
	return fmt.Sprintf("%d of %d", found, listed)
}

// missWords explains the values of the key missed.
var missWords = map[string]string{
	"workload": "an operation is missing", "fault": "a fault is missing", "judge": "no checker sees it", "search": "not reached",
}

// writeBugs writes the table of the known bugs of a system.
func (o *options) writeBugs(page *bytes.Buffer, s *system, all results) error {
	if len(s.bugs) == 0 {
		return nil
	}
	fmt.Fprintf(page, "\n### %s: %s known bugs found\n\n", link(s.name, wayTo(o.page, s, "bugs.toml")), all.score(s))
	page.WriteString("| bug | version | fixed in | found | stored case | effort of others |\n|---|---|---|---|---|---|\n")
	for _, b := range s.bugs {
		state := "yes"
		if !all.found(s, b) {
			state = "no: " + missWords[cmp.Or(b.Missed, "search")] + all.effort(s, b)
		}
		if b.Further {
			state += "; not counted: not on our list"
		} else if b.Control {
			state += "; not counted: documented behaviour"
		}
		size, err := o.caseCell(s, b)
		if err != nil {
			return err
		}
		version := b.Version
		if len(b.Flags) > 0 {
			version += " with `" + strings.Join(b.Flags, " ") + "`"
		}
		writeRow(page, link(b.ID, b.Link)+" "+b.Title, version, cmp.Or(b.FirstFixed, b.Fixed), state, size, b.Effort)
	}
	return nil
}

// campaignOf returns the campaign that measures a bug, if it has had today's signs.
func (all results) campaignOf(s *system, b *bug) totals {
	if t := all[newHunt("", b.target(s), measured, nil).Name]; t.Signs[b.ID] == b.signsHash() {
		return t
	}
	return totals{}
}

// survey adds up the campaigns on the release of an example.
func (all results) survey(s *system) totals {
	sum, own := totals{Failing: map[string]int{}}, options{systems: []*system{s}}
	var versions []string
	for _, h := range append(own.measurements(), own.searches()...) {
		if t := all[h.Name]; h.target.surveys() && t.Runs > 0 {
			if version := cmp.Or(t.Version, "today's code"); !slices.Contains(versions, version) {
				versions = append(versions, version)
			}
			sum.Runs, sum.Counted, sum.CPU = sum.Runs+t.Runs, sum.Counted+t.Counted, sum.CPU+t.CPU
			sum.Inconclusive += t.Inconclusive
			for name, n := range t.Failing {
				sum.Failing[name] += n
			}
		}
	}
	sum.Version = strings.Join(versions, " and ")
	return sum
}

// wayTo returns the path from a page to a file of a system.
func wayTo(page string, s *system, file string) string {
	from, _ := filepath.Abs(filepath.Dir(page))
	name, _ := filepath.Abs(filepath.Join(s.dir, file))
	if way, err := filepath.Rel(from, name); err == nil {
		name = way
	}
	return filepath.ToSlash(name)
}

func link(text, address string) string {
	if address == "" {
		return text
	}
	return "[" + text + "](" + address + ")"
}

func writeRow(page *bytes.Buffer, cells ...string) {
	for _, cell := range cells {
		page.WriteString("| " + strings.ReplaceAll(strings.Join(strings.Fields(cell), " "), "|", `\|`) + " ")
	}
	page.WriteString("|\n")
}

// caseCell returns the origin and the size of a case, with a link to it.
func (o *options) caseCell(s *system, b *bug) (string, error) {
	if b.Case == "" {
		return "", nil
	}
	subject, f, err := b.target(s).open(&b.Case, false)
	if err != nil {
		return "", err
	}
	c := f.Case
	v, err := subject.catalogue.Vocabulary(c.Scenario)
	if err != nil {
		return "", err
	}
	counts := make(map[sim.Class]int)
	for _, d := range c.Overrides {
		counts[v.Spec(d.Key.Purpose()).Class]++
	}
	counted := func(n int, noun string) string {
		if n != 1 {
			noun += "s"
		}
		return fmt.Sprint(n, " ", noun)
	}
	size := counted(counts[sim.ClassFault], "fault") + ", " + counted(counts[sim.ClassOperation], "operation")
	if c.Base.Noisy {
		size = "not shrunk"
	} else if !c.ListedOperations {
		size = counted(counts[sim.ClassFault], "fault") + ", all operations"
	}
	return link(b.Origin+": "+size, wayTo(o.page, s, b.Case)), nil
}

// effort returns the end of the cell of a bug that a campaign could find: the CPU time that was not enough.
func (all results) effort(s *system, b *bug) string {
	t := all.campaignOf(s, b)
	_, hit := t.Hits[b.ID]
	switch {
	case !b.findable() || hit:
		return ""
	case t.Name == "":
		return ", not measured"
	}
	text := " in " + seconds(t.CPU)
	// A campaign also ends early if it did not wait for this bug. The results have rounded times.
	if t.CutShort || t.CPU+0.1 < t.Budget {
		text += ", cut short"
	}
	if t.Errors > 0 {
		text += fmt.Sprintf(", %d of %d runs without a result", t.Errors, t.Runs)
	}
	return text
}
