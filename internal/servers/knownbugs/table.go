package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/scenarios/campaign"
	"raftsim/sim"
)

// The command writes the part of the page between these lines.
const (
	tableBegins = "<!-- knownbugs table writes the lines from here -->\n"
	tableEnds   = "<!-- to here -->\n"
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
	page, err := o.currentPage()
	if err != nil {
		return err
	}
	return campaign.WriteFile(o.page, page, true)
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
			h.CPU = math.Round(10*h.CPU) / 10
			for id, at := range h.Hits {
				h.Hits[id] = moment{at.Seed, math.Round(10*at.CPU) / 10}
			}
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

// continueResults gives the store those campaigns of the results that it lacks, and claims their seeds.
func (o *options) continueResults() error {
	all, err := o.readResults()
	everything := options{systems: o.systems, store: o.store}
	for _, h := range append(everything.measurements(), everything.searches()...) {
		t, published := all[h.Name]
		if err = cmp.Or(err, h.load()); err != nil {
			return err
		} else if published && h.FirstSeed == 0 {
			h.totals, h.Continued = t, true
			err = errors.Join(os.MkdirAll(h.dir, 0o755), os.MkdirAll(h.claimOf(t.FirstSeed), 0o755), h.save())
		}
	}
	return err
}

// currentPage returns the page with the table of today's rows and results.
func (o *options) currentPage() ([]byte, error) {
	old, err := os.ReadFile(o.page)
	if err != nil {
		return nil, err
	}
	head, rest, _ := strings.Cut(strings.ReplaceAll(string(old), "\r\n", "\n"), tableBegins)
	_, tail, ok := strings.Cut(rest, tableEnds)
	if !ok {
		return nil, fmt.Errorf("%s needs the line %q, and after it %q", o.page, tableBegins, tableEnds)
	}
	all, err := o.readResults()
	if err = cmp.Or(err, o.checkSeeds(all)); err != nil {
		return nil, err
	}
	page := bytes.NewBufferString(head + tableBegins)
	for _, s := range o.systems {
		if err := o.writeSystem(page, s, all); err != nil {
			return nil, err
		}
	}
	page.WriteString("\n" + tableEnds + tail)
	return page.Bytes(), nil
}

func (o *options) writeSystem(page *bytes.Buffer, s *system, all results) error {
	if len(s.bugs) == 0 {
		return nil
	}
	var rows, notes strings.Builder
	var listed, found, further int
	for _, b := range s.bugs {
		state, size := "no: "+b.Missed, ""
		if b.Case != "" {
			var err error
			if size, err = o.caseCell(s, b); err != nil {
				return err
			}
		}
		switch {
		case b.Further && b.Missed == "":
			state, further = "yes, further", further+1
		case b.Missed == "":
			state, listed, found = "yes", listed+1, found+1
		case !b.Further:
			listed++
		}
		name, version := b.ID, b.Version
		if b.Link != "" {
			name = "[" + b.ID + "](" + b.Link + ")"
		}
		if len(b.Flags) > 0 {
			version += " with `" + strings.Join(b.Flags, " ") + "`"
		}
		for _, cell := range []string{name + " " + b.Title, version, b.Fixed, state, all.timeCell(s, b), size, b.Effort} {
			rows.WriteString("| " + strings.ReplaceAll(oneLine(cell), "|", `\|`) + " ")
		}
		rows.WriteString("|\n")
		fmt.Fprintf(&notes, "- **%s:** %s\n", b.ID, oneLine(b.Why))
	}
	if fmt.Fprintf(page, "\n## %s: %d of %d found", s.name, found, listed); further > 0 {
		fmt.Fprintf(page, ", and %d further", further)
	}
	page.WriteString("\n\n")
	page.WriteString("| bug | version | fixed in | found | CPU time to the first hit | smallest case | effort of others |\n|---|---|---|---|---|---|---|\n")
	page.WriteString(rows.String() + "\n" + notes.String())
	o.writeSurvey(page, s, all)
	return nil
}

// writeSurvey adds up the campaigns on today's release.
func (o *options) writeSurvey(page *bytes.Buffer, s *system, all results) {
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
	if sum.Runs == 0 {
		return
	}
	fmt.Fprintf(page, "\nThe campaigns on %s have made %d runs in %s of CPU time.", strings.Join(versions, " and "), sum.Runs, seconds(sum.CPU))
	if sum.Inconclusive > 0 {
		fmt.Fprintf(page, " Inconclusive runs: %d.", sum.Inconclusive)
	}
	var known, others []string
	for _, name := range byCount(sum.Failing) {
		text, ok := strings.CutPrefix(name, like)
		if slices.ContainsFunc(s.defects, func(d *defect) bool { return d.Text == text }) {
			text = fmt.Sprintf("[%s](%s)", strings.TrimSuffix(filepath.Base(text), ".md"), o.linkTo(s, text))
		}
		n := sum.Failing[name]
		if slices.ContainsFunc(s.labels(), func(l label) bool { return l.name == name }) {
			known = append(known, fmt.Sprint(text, " ", n))
			continue
		} else if ok {
			name = unsure + text
		}
		others = append(others, fmt.Sprint("`", strings.ReplaceAll(name, "`", "'"), "` ", n))
	}
	if len(sum.Failing) > 0 {
		fmt.Fprintf(page, " The lists count failing runs among the last %d. A run can be in several counts.\n\n", sum.Counted)
		fmt.Fprintf(page, "- **Like a known defect:** %s.\n- **Others:** %s.", cmp.Or(strings.Join(known, ", "), "none"), cmp.Or(strings.Join(others, ", "), "none"))
	}
	page.WriteString("\n")
}

// linkTo returns the way from the page to a file of a system.
func (o *options) linkTo(s *system, file string) string {
	from, _ := filepath.Abs(filepath.Dir(o.page))
	name, _ := filepath.Abs(filepath.Join(s.dir, file))
	if way, err := filepath.Rel(from, name); err == nil {
		name = way
	}
	return filepath.ToSlash(name)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// caseCell returns the size of a case, with a link to it.
func (o *options) caseCell(s *system, b *bug) (string, error) {
	subject, c, err := b.target(s).open(&b.Case, false)
	if err != nil {
		return "", err
	}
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
	return "[" + size + "](" + o.linkTo(s, b.Case) + ")", nil
}

// span is the time to a hit, or a time that was not enough.
type span struct {
	cpu      float64
	hit, cut bool
}

func (s span) String() string {
	if s.hit {
		return seconds(s.cpu)
	}
	return "more than " + seconds(s.cpu)
}

// timeCell returns the median, and the time of each campaign.
func (all results) timeCell(s *system, b *bug) string {
	if !b.findable() {
		return ""
	}
	var spans []span
	var words []string
	for n := range campaigns {
		t := all[newHunt("", b.target(s), fmt.Sprint(n+1), nil).Name]
		if t.Signs[b.ID] != b.signsHash() {
			continue
		}
		at, hit := t.Hits[b.ID]
		one := span{at.CPU, true, false}
		if !hit {
			// A campaign also ends early if it did not wait for this bug. The results have rounded times.
			one = span{t.CPU, false, t.CutShort || t.CPU+0.1 < t.Budget}
		}
		spans, words = append(spans, one), append(words, one.String())
		if one.cut {
			words[len(words)-1] += ", cut short"
		}
		if !hit && t.Errors > 0 {
			words[len(words)-1] += fmt.Sprintf(", %d of %d runs without a result", t.Errors, t.Runs)
		}
	}
	switch len(spans) {
	case 0:
		return "not measured"
	case campaigns:
		return fmt.Sprintf("**%v** (%s)", median(spans), strings.Join(words, "; "))
	}
	return "no median (" + strings.Join(words, "; ") + ")"
}

// median is a lower limit if a campaign without a hit has had no more time than the middle one. It could still be faster or slower.
func median(spans []span) span {
	spans = slices.SortedStableFunc(slices.Values(spans), func(a, b span) int { return cmp.Compare(a.cpu, b.cpu) })
	middle := len(spans) / 2
	return span{cpu: spans[middle].cpu, hit: !slices.ContainsFunc(spans[:middle+1], func(s span) bool { return !s.hit })}
}
