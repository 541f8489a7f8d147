package nightreport

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
)

// Outline is a report in words. Each of its strings is one printable line.
type Outline struct {
	Code    int
	Title   string  // "Night 2027-03-01 is not green"
	Why     string  // "1 new finding, 1 shard is missing"; "" for a green night
	Summary string  // runs, shards and build
	Reasons []Line  // apart from findings
	Causes  []List  // a failed check of the setup, the probable causes by their harm, and the evidence of a night without findings
	Groups  []Group // findings by state
	Lists   []List
	Nights  []Night

	Availability string // the share of operations that succeeded, and the longest outage; may be ""
	ViewOutage   string // the command that shows that outage, or ""
}

// Headline returns the verdict and its reasons as one line.
func (o *Outline) Headline() string {
	if o.Why == "" {
		return o.Title
	}
	return o.Title + ": " + o.Why
}

// Line is an item of a list.
type Line struct {
	Text  string
	Card  string   // ID of the card that it is about; "": none
	Warn  bool     // the reader should act
	Parts []string // the items below it
}

// List is a section without findings.
type List struct {
	ID, Title string
	Lines     []Line
}

// Outline puts the report into words.
func (r *Report) Outline() *Outline {
	o := &Outline{Code: r.code, Title: "Night " + name(r.Night) + " is green", Summary: r.summary(r.Tested), Groups: r.groups(), Nights: slices.Clone(r.Nights)}
	switch {
	case len(r.Nights) == 0:
		o.Title, o.Why, o.Summary = "Not green", "the store has no nights", "A campaign with --store writes the first one."
		return o
	case !r.Green:
		o.Title, o.Why = "Night "+name(r.Night)+" is not green", r.why()
	}
	if len(r.causes) > 0 {
		o.Summary += fmt.Sprintf(" Probable causes: %d, the worst first.", len(r.causes))
	}
	if a := r.Availability; a != nil {
		o.Availability, o.ViewOutage = a.words()+r.lowestShare(), a.View
	}
	for i := range o.Nights {
		o.Nights[i].Name = name(o.Nights[i].Name)
	}
	if o.Causes = r.causeLists(o.Groups); len(r.Setup) > 0 {
		o.Causes = slices.Insert(o.Causes, 0, List{Title: "The setup", Lines: r.setupLines()})
	}
	tested := List{ID: "evidence", Title: "What this night has tested", Lines: r.evidenceLines()}
	if len(tested.Lines) > 0 && !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Counts }) { // then it is the news
		o.Causes, tested = append(o.Causes, tested), List{}
	}
	if o.Reasons = r.reasons(); len(o.Reasons) == 1 && o.Reasons[0].Text == o.Why {
		o.Reasons = nil
	}
	for _, list := range []List{
		{"also", "Other violations of the failing runs", r.alsoLines()},
		{"unreplayed", "Stored cases that were not replayed", r.unreplayedLines()},
		{"entries", "Known entries", r.entryLines()},
		tested,
		{"unjudged", "Not checked in this night", r.unjudgedLines()},
		{"unreached", "Not reached", r.unreachedLines()},
		{"unstruck", "Crash points that this night has not covered", r.unstruckLines()},
		{"skipped", "Files that were skipped", r.skippedLines()},
		{"plans", "Campaigns of this night", r.planLines()},
	} {
		if more := len(list.Lines) - mostLines; more > 0 {
			list.Lines = append(list.Lines[:mostLines], Line{Text: leftOut(more)})
		}
		if len(list.Lines) > 0 {
			o.Lists = append(o.Lists, list)
		}
	}
	return o
}

// why sums up why the night is not green.
func (r *Report) why() string {
	var fresh, hidden, back, grown, unlisted, unfinished, failed, skipped int
	for i := range r.Findings {
		switch f := &r.Findings[i]; {
		case !f.Counts:
		case f.Growth != nil:
			grown++
		case f.State == store.New && f.hidden():
			hidden++
		case f.State == store.New:
			fresh++
		case f.State == store.BackAgain:
			back++
		default:
			unlisted++
		}
	}
	missing := r.Absent
	for _, p := range r.Plans {
		missing, unfinished, failed = missing+len(p.Missing), unfinished+len(p.Unfinished), failed+len(p.Failures)
	}
	for _, s := range r.Skipped {
		if r.affects(s) {
			skipped++
		}
	}
	var parts []string
	if r.Lost {
		parts = append(parts, "the store was lost")
	}
	add := func(n int, one, several string) {
		if n > 0 {
			parts = append(parts, either(n, one, several))
		}
	}
	add(int(min(r.Gap, math.MaxInt32)), "night was lost", "nights were lost")
	add(fresh, "new finding", "new findings")
	add(hidden, "new finding that a broad known entry hides", "new findings that broad known entries hide")
	add(back, "finding is back again", "findings are back again")
	add(grown, "known finding has become more frequent", "known findings have become more frequent")
	add(unlisted, "unlisted finding is still there", "unlisted findings are still there")
	add(missing, "shard is missing", "shards are missing")
	add(unfinished, "shard has not ended", "shards have not ended")
	add(failed, "shard failed", "shards failed")
	add(skipped, "file was skipped", "files were skipped")
	add(len(r.Unreplayed), "stored case could not be replayed", "stored cases could not be replayed")
	if runs := r.Last().Failed; runs > 0 {
		parts = append(parts, "the harness failed in "+count(runs, "run"))
	}
	if len(parts) == 0 || len(r.Plans) == 0 && !r.Lost {
		return line("%s", r.Reasons[0].Text)
	}
	return strings.Join(parts, ", ")
}

// affects reports whether a skipped file may belong to the night.
func (r *Report) affects(s Skipped) bool { return s.Night == r.Night || s.Night == "" }

func (r *Report) summary(tested []string) string {
	if len(r.Plans) == 0 {
		return "This night has no runs."
	}
	shards, ended := r.Absent, 0
	var builds []string
	for _, p := range r.Plans {
		shards, ended = shards+p.Shards, ended+p.Shards-len(p.Missing)-len(p.Unfinished)
		if build := name(p.Build.String()); !slices.Contains(builds, build) {
			builds = append(builds, build)
		}
	}
	text := count(r.Last().Runs(), "run")
	if len(builds) > 0 {
		text += " of build " + some(builds, 3)
	}
	text += fmt.Sprintf(". %d of %s ended.", ended, count(shards, "shard"))
	if len(tested) > 0 {
		text += " " + line("Tested: %s.", strings.Join(tested, "; "))
	}
	var origins []string
	for _, o := range r.Origins {
		origins = append(origins, o.Short())
	}
	if len(origins) > 0 {
		text += " " + line("Origin: %s.", strings.Join(origins, "; "))
	}
	var found []string
	for _, state := range headings {
		n := 0
		for i := range r.Findings {
			if r.Findings[i].heading() == state {
				n++
			}
		}
		if n > 0 {
			found = append(found, fmt.Sprintf("%d %s", n, state))
		}
	}
	if len(found) == 0 {
		return text + " No findings."
	}
	return text + " Findings: " + strings.Join(found, ", ") + "."
}

// reasons returns the first reasons of the verdict that are not findings.
func (r *Report) reasons() (all []Line) {
	for _, why := range r.Reasons {
		if why.Identity == "" {
			all = append(all, Line{Text: line("%s", why.Text)})
		}
	}
	if more := len(all) - mostReasons; more > 0 {
		all = append(all[:mostReasons], Line{Text: "and " + either(more, "more reason", "more reasons")})
	}
	return all
}

func (r *Report) setupLines() (all []Line) {
	for _, identity := range slices.Sorted(maps.Keys(r.Setup)) {
		text := line("A run without faults (run calm) fails: %s. The cause is usually the setup, but can be a bug. %s", name(identity), r.Setup[identity])
		all = append(all, Line{Text: strings.TrimSpace(text), Warn: true})
	}
	return all
}

func (r *Report) evidenceLines() (all []Line) {
	for _, text := range evidence.Lines(r.Evidence, r.Control) {
		all = append(all, Line{Text: line("%s", text)})
	}
	if r.Control != nil && r.Control.Result == evidence.Missed {
		all[len(all)-1].Warn = true
	}
	return all
}

func (r *Report) unstruckLines() (all []Line) {
	for _, call := range r.Evidence.Unstruck() {
		all = append(all, Line{Text: line("%s", call)})
	}
	return all
}

func (r *Report) alsoLines() (all []Line) {
	for _, identity := range slices.Sorted(maps.Keys(r.Also)) {
		all = append(all, Line{Text: line("%s, in %s", name(identity), count(r.Also[identity], "run")), Warn: strings.HasPrefix(identity, "CRASH/")})
	}
	return all
}

func (r *Report) unreplayedLines() (all []Line) {
	for _, c := range r.Unreplayed {
		all = append(all, Line{Text: line("%s", c.Failure()), Warn: true})
	}
	return all
}

func (r *Report) entryLines() (all []Line) {
	for _, e := range r.Entries {
		what := name(cmp.Or(e.Finding, e.Rule))
		for _, limit := range [][2]string{{"scenario", e.Scenario}, {"detail", e.Detail}, {"with", e.With}, {"reason", e.Reason}, {"expires", e.Expires}} {
			if limit[1] != "" {
				what += "; " + limit[0] + ": " + clip(limit[1], 100)
			}
		}
		if e.Expired {
			all = append(all, Line{Text: line("%s (%s) has expired, and hides nothing. Renew it or remove it.", name(e.Place), what), Warn: true})
			continue
		}
		hides := either(len(e.Hides), "finding", "different findings")
		l := Line{Warn: e.Broad && len(e.New) > 0}
		if l.Warn {
			hides += fmt.Sprintf(", %d new", len(e.New))
		}
		l.Text = line("%s (%s) hides %s. It matched %s in this night.", name(e.Place), what, hides, count(e.Runs, "run"))
		hidesOthers := slices.ContainsFunc(e.Hides, func(identity string) bool { return !e.Means(identity) })
		if hidesOthers && e.Finding != "" && e.Version == 0 {
			l.Warn = true
			l.Text += " It also covers other findings through their older name, unless you add exact = true."
		}
		if cause := r.replacingCause(&e); cause != "" {
			l.Warn = true
			l.Text += line(" %s", ReplacedAdvice(cause))
		}
		if e.Renamed != "" {
			l.Text += line(" The file has old names: %s.", e.Renamed)
		} else if e.Broad && !hidesOthers {
			l.Text += " It is broad, and can hide new bugs. The campaign prints a narrower entry."
		} else if e.Broad {
			l.Text += " It is broad, and can hide new bugs. List these in its place:"
			l.Parts = hiddenParts(e)
		} else if at := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Identity == e.Finding && f.closedIn() != "" }); at >= 0 {
			l.Text += line(" The finding is %s, so you can remove the entry.", r.Findings[at].State)
		}
		all = append(all, l)
	}
	slices.SortStableFunc(all, func(a, b Line) int {
		switch {
		case a.Warn == b.Warn:
			return 0
		case a.Warn:
			return -1
		}
		return 1
	})
	return all
}

// hiddenParts lists the findings that a broad entry hides, the new ones first.
func hiddenParts(e Entry) (parts []string) {
	const most = 10
	for _, identity := range e.New {
		parts = append(parts, "new: "+name(identity))
	}
	for _, identity := range e.Hides {
		if !slices.Contains(e.New, identity) {
			parts = append(parts, name(identity))
		}
	}
	if len(parts) > most {
		return append(parts[:most], leftOut(len(parts)-most))
	}
	return parts
}

func (r *Report) unjudgedLines() (all []Line) {
	n := r.Last()
	add := func(runs uint64, what string) {
		if runs > 0 {
			all = append(all, Line{Text: line("%s of %s: %s", number(runs), count(n.Runs(), "run"), what)})
		}
	}
	add(n.Failed, "no result, because the harness failed")
	add(n.Inconclusive, "inconclusive")
	for _, e := range r.Exemptions {
		add(e.Runs, e.Doc+" ("+e.Name+")")
	}
	if n.Refused > 0 {
		all = append(all, Line{Text: count(n.Refused, "case") + " left out, because --set does not fit"})
	}
	return all
}

func (r *Report) unreachedLines() (all []Line) {
	ever := "in " + count(len(r.Nights), "night")
	unmet := "Assertions that no run has met " + ever
	for _, list := range []struct {
		title string
		has   func(Unreached) bool
	}{
		{unmet, func(u Unreached) bool { return u.Never && u.Group == kind.GroupAssertions }},
		{"Milestones never reached " + ever, func(u Unreached) bool { return u.Never && u.Group == groupMilestones }},
		{"Situations never reached " + ever, func(u Unreached) bool { return u.Never && u.Group != groupMilestones && isSituation(u.Group) }},
		{"Faults that are switched on, but never injected " + ever, func(u Unreached) bool { return u.Never && u.Group == campaign.GroupFaults && !u.SwitchedOff }},
		{"Reached in earlier nights, but not in this one", func(u Unreached) bool { return !u.Never && !u.SwitchedOff }},
	} {
		var parts, labelled []string
		for _, u := range r.Unreached {
			switch {
			case !list.has(u):
			case r.labels[u.Name] != "":
				labelled = append(labelled, u.Name)
			case u.Group == campaign.GroupFaults:
				parts = append(parts, name(r.labels.Of(u.Name)+": "+u.Doc))
			default:
				parts = append(parts, name(u.Name+": "+u.Doc))
			}
		}
		for _, fault := range r.labels.Grouped(labelled, nil) {
			parts = append(parts, name(fault))
		}
		if len(parts) == 0 {
			continue
		}
		l := Line{Text: fmt.Sprintf("%s: %d", list.title, len(parts)), Parts: parts, Warn: list.title == unmet}
		if len(parts) > mostLines {
			l.Parts = append(parts[:mostLines], leftOut(len(parts)-mostLines))
		}
		all = append(all, l)
	}
	var off []string
	for _, u := range r.Unreached {
		if u.SwitchedOff && (len(r.labels) == 0 || r.labels[u.Name] != "") { // cluster.toml has no switch for the others
			off = append(off, u.Name)
		}
	}
	if len(off) > 0 {
		all = append(all, Line{Text: line("Faults that were switched off in this night: %s", some(r.labels.Grouped(off, nil), 40))})
	}
	return all
}

func (r *Report) skippedLines() (all []Line) {
	var older []Line
	for _, s := range r.Skipped {
		l := Line{Text: line("%s: %s", s.Path, s.Why), Warn: r.affects(s)}
		if l.Warn {
			all = append(all, l)
		} else {
			older = append(older, l)
		}
	}
	return append(all, older...)
}

func (r *Report) planLines() (all []Line) {
	for _, p := range r.Plans {
		if len(p.Scenarios) == 0 && len(p.Failures) > 0 { // it could not start, as the reasons say
			continue
		}
		text := line("%s: seeds %s in %s, build %s. The shards made %s in %v.", p.title(), p.Seeds, count(p.Shards, "shard"), p.Build, count(p.Runs, "run"), p.Used.Round(time.Second))
		if p.Availability != nil && len(r.Plans) > 1 {
			text += " " + p.Availability.words()
		}
		all = append(all, Line{Text: text, Warn: len(p.Missing)+len(p.Unfinished)+len(p.Failures) > 0})
	}
	return all
}

// title names the scenarios, flags and options of a campaign.
func (p *Plan) title() string {
	what := some(p.Scenarios, 15)
	if choices := slices.Concat(p.Flags, p.Set); len(choices) > 0 {
		what += " with " + some(choices, 10)
	}
	return name(what)
}
