package nightreport

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/check/names"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Group has the findings of one state.
type Group struct {
	ID, Title string // "not-seen", "Not seen (2)"
	Cards     []Card
	More      string // says how many findings have no card; "": all have one
}

// Card is a finding in words.
type Card struct {
	ID, Title string
	State     string // "seen before but not listed"
	Counts    bool
	Brief     string // the state in a sentence or two
	Sentence  string // of the violation
	Facts     []Fact
	Commands  []campaign.Command
	// Page is the path of the viewer's page. The links are relative URLs. Each may be "".
	Page, PageLink, FileLink string

	// Open says that the reader should look at the finding. Only an open card has the other fields.
	Open        bool
	Explanation []string
	KnownLines  []string // the entry that would list the finding

	identity string
	seen     bool // in the night
}

// Fact is a row of a card.
type Fact struct{ Name, Text string }

const (
	unlistedWords = "seen before but not listed"
	grownWords    = "listed, but more frequent"
	listedWords   = "seen before and listed"
	goneWords     = "gone with a changed test or client"
)

// headings has the results of [Finding.heading], in the order of a report.
var headings = []string{string(store.New), string(store.BackAgain), unlistedWords, grownWords, listedWords, string(store.NotSeen), goneWords, string(store.Fixed)}

// heading returns the state of a finding for people.
func (f *Finding) heading() string {
	switch {
	case f.State == store.Gone:
		return goneWords
	case f.State != store.Known:
		return string(f.State)
	case f.Growth != nil:
		return grownWords
	case f.Counts:
		return unlistedWords
	}
	return listedWords
}

func (r *Report) groups() (all []Group) {
	open := 0
	for _, state := range headings {
		g, n := Group{ID: strings.ReplaceAll(state, " ", "-")}, 0
		for i := range r.Findings {
			f := &r.Findings[i]
			if f.heading() != state {
				continue
			}
			n++
			if n > mostOfAState || n > mostFixed && f.closedIn() != "" && f.closedIn() != r.Night {
				continue
			}
			c := f.Card(open < mostOpen)
			if c.Open {
				open++
			}
			c.ID = fmt.Sprint("finding-", i+1)
			g.Cards = append(g.Cards, c)
		}
		if n > len(g.Cards) {
			g.More = leftOut(n - len(g.Cards))
		}
		if n > 0 {
			g.Title = fmt.Sprintf("%s%s (%d)", strings.ToUpper(state[:1]), state[1:], n)
			all = append(all, g)
		}
	}
	return all
}

// Card puts a finding into words. With mayOpen, the card of a finding that is new or counts is open.
func (f *Finding) Card(mayOpen bool) Card {
	return f.card(mayOpen && (f.Counts || f.State == store.New))
}

// Named returns the open cards of the findings whose identity, symptom or earlier name contains a text.
func (r *Report) Named(text string) (g Group) {
	for i := range r.Findings {
		if f := &r.Findings[i]; strings.Contains(f.Identity+"\n"+strings.Join(f.earlier, "\n"), text) {
			g.Cards = append(g.Cards, f.card(true))
		}
	}
	return g
}

func (f *Finding) card(open bool) Card {
	c := Card{
		Title: name(f.Identity), State: f.heading(), Counts: f.Counts, Brief: f.brief(), Sentence: line("%s", f.Detail),
		Facts: f.facts(), Open: open, identity: f.Identity, seen: isSeen(f.State),
	}
	for _, command := range f.Commands {
		// A part of a command could do something else than the whole.
		if command.Line = sim.Printable(command.Line); len(command.Line) <= longestPaste {
			c.Commands = append(c.Commands, command)
		}
	}
	if f.Case != nil {
		c.Page, c.PageLink, c.FileLink = line("%s", f.Case.Page), f.Case.pageLink, f.Case.fileLink
	}
	if !c.Open {
		return c
	}
	if f.Case != nil {
		var whole bool
		if c.Explanation, whole = paragraphs(f.Case.Explanation); !whole {
			c.Explanation = append(c.Explanation, "... (the command explain prints the rest)")
		}
	}
	if f.lacksCause() && f.Entry == nil {
		c.Brief += " Do not list it yet. " + UnfinishedAdvice
	}
	if f.Entry != nil && f.Entry.Renamed != "" {
		c.KnownLines = f.Entry.Lines()
	} else if (f.Entry == nil || f.hidden()) && len(f.Identity) <= longestLine && !f.lacksCause() {
		for _, text := range names.EntryLines(f.Identity, f.Limits) {
			c.KnownLines = append(c.KnownLines, sim.Printable(text))
		}
		for _, hint := range f.afterKnown() {
			c.KnownLines = append(c.KnownLines, "# "+hint)
		}
	}
	return c
}

// distanceToFix says what a finding that was not seen lacks to count as fixed.
func (f *Finding) distanceToFix() string {
	const search = "the search near its stored cases, which goes on in the next night."
	tooFew := fmt.Sprintf("Clean runs on other builds: %s of the %s that confirm a fix.", number(f.Clean), number(f.Needed))
	enough := fmt.Sprintf("It has enough clean runs (%s, %s needed), but ", number(f.Clean), number(f.Needed))
	switch hasEnough := f.Clean >= f.Needed; {
	case hasEnough && f.IsSearched:
		return enough + "a fix also needs " + search
	case hasEnough:
		return enough + "a stored case showed it in its last replay."
	case f.IsSearched:
		return tooFew + " A fix also needs " + search
	}
	return tooFew
}

func (f *Finding) brief() string {
	switch f.State {
	case store.Fixed:
		return line("Fixed since night %s, after %s. Last seen in night %s.", f.FixedIn.Night, count(f.Clean, "clean run"), f.Last.Night)
	case store.Gone:
		return line("Gone since night %s, but that proves no fix, because this changed too: %s. Last seen in night %s.", f.GoneIn.Night, some(f.Changed, 4), f.Last.Night)
	case store.NotSeen:
		text := line("Last seen in night %s.", f.Last.Night) + " " + f.distanceToFix()
		if len(f.Lacking) > 0 {
			text += line(" Runs of this night do not count, because they test less than those that showed it: %s.", some(f.Lacking, 4))
		}
		if f.UpgradedIn != "" {
			text += line(" The programs got a newer runtime in night %s, which hides whether their source has changed. Runs count after their next change.", f.UpgradedIn)
		}
		return text
	}
	if f.Runs == 0 {
		return "Only a stored case showed it in this night." + f.standing()
	}
	return "This night: " + rate(f.Runs, f.Tried) + "." + f.standing()
}

// standing says what earlier nights and known entries mean for a finding that was seen. A blank precedes each sentence.
func (f *Finding) standing() (text string) {
	if f.State == store.BackAgain && f.FixedIn.Night != "" {
		text += line(" It was fixed in night %s.", f.FixedIn.Night)
	}
	if f.State == store.BackAgain && f.GoneIn.Night != "" {
		text += line(" It was gone in night %s.", f.GoneIn.Night)
	}
	switch e := f.Entry; {
	case f.Growth != nil:
		text += line(" It is %s.", f.Growth)
	case f.expired != "":
		text += line(" Its known entry %s has expired.", f.expired)
	case e == nil && f.News != "":
		text += line(" The entry %s.", f.News)
	case e == nil && f.State == store.Known:
		text += " No known entry accepts it."
	case e == nil:
	case f.hidden():
		text += line(" The broad entry %s hides it%s", e.Place, because(e.Reason))
	default:
		text += line(" Listed in %s%s", e.Place, because(e.Reason))
	}
	return text
}

// Replay returns the one command that a card shows if it is not open. It may return none.
func (c *Card) Replay() []campaign.Command {
	if !c.seen {
		return nil
	}
	return c.Commands[:min(1, len(c.Commands))]
}

func because(reason string) string {
	if reason == "" {
		return "."
	}
	return " (" + reason + ")."
}

func (f *Finding) facts() (all []Fact) {
	add := func(name, format string, args ...any) { all = append(all, Fact{name, line(format, args...)}) }
	if f.RateHits > 0 && (f.RateHits != f.Runs || f.RateRuns != f.Tried) {
		period := ""
		if f.backIn != "" {
			period = "since it came back in night " + f.backIn + ": "
		}
		add("rate", "%s%s; seen in %s", period, rate(f.RateHits, f.RateRuns), count(f.rateNights, "night"))
	}
	if f.First == f.Last {
		add("seen", "only in night %s, build %s", f.First.Night, f.First.Build)
	} else {
		add("first", "night %s, build %s", f.First.Night, f.First.Build)
		add("last", "night %s, build %s", f.Last.Night, f.Last.Build)
	}
	switch {
	case f.Seed == "":
	case len(f.Scenarios) > 1:
		add("where", "%s; for example %s seed %s", some(f.Scenarios, 6), f.Scenario, f.Seed)
	default:
		add("where", "%s, for example seed %s", f.Scenario, f.Seed)
	}
	if c := f.Case; c != nil && (c.scenario != f.Scenario || c.seed != f.Seed) {
		add("case of", "%s seed %s", c.scenario, c.seed)
	}
	if c := f.Case; c != nil && c.Origin.NamesSource() {
		add("origin", "%s", c.Origin.Short())
	}
	switch c := f.Case; {
	case c == nil:
		add("case", "the store has no seed file")
	case c.Shrunk:
		add("smallest", "%s", strings.TrimPrefix(c.Size+"; shrinking finished", "; "))
	case c.Size != "":
		add("smallest", "%s; shrinking did not finish", c.Size)
	default:
		add("case", "the whole run; it was not shrunk")
	}
	if f.isOfWebAssembly {
		add("program", "WebAssembly, which raftsim no longer runs: write a cluster.toml for it, and search with a new store")
	}
	for i, c := range f.Others {
		add(fmt.Sprint("case ", i+2), "needs other faults or operations: %s", c.Needs)
	}
	for i, c := range f.Further {
		add(fmt.Sprint("case ", len(f.Others)+i+2), "seed %s differs: %s", c.seed, c.Differs)
	}
	if outcomes := f.outcomes(); len(outcomes) > 0 {
		add("replay", "%s", some(outcomes, 4))
	}
	return all
}

// outcomes says what stored cases did in the night.
func (f *Finding) outcomes() (all []string) {
	for _, r := range f.Replays {
		var text string
		switch {
		case r.Identity != f.Identity:
			text = "a case of " + r.Identity + " now shows it"
		case r.Outcome == store.Reproduced || r.Outcome == store.Moved:
			text = "a stored case still shows it"
		case r.Outcome == store.Another:
			text = "a stored case shows " + r.Shows + " instead"
		case r.Search.IsPaused:
			text = "a stored case passes, and its search has paused after " + count(r.Search.Runs, "run")
		case r.Outcome == store.Passes:
			text = "a stored case passes" + shares(r.Similar)
		case r.Outcome == store.CannotTell:
			text = "a stored case cannot tell" + shares(r.Similar)
		case r.LacksTests():
			text = "a stored case is " + r.Detail
		case r.Outcome == store.OtherPath:
			text = "a stored case takes another path, which proves nothing"
		default:
			text = "a stored case could not be replayed: " + r.Detail
		}
		if !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// shares returns a text like " (before: 7 of 20 similar runs; now: 0 of 60)", or "" without such runs.
func shares(s store.Similar) string {
	if s == (store.Similar{}) {
		return ""
	}
	before, now := scenarios.Share{Failed: s.Before.Failed, Runs: s.Before.Runs}, scenarios.Share{Failed: s.Now.Failed, Runs: s.Now.Runs}
	return fmt.Sprintf(" (%v)", &shrink.Comparison{Before: before, Now: now})
}
