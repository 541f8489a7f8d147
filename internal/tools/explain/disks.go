package explain

import (
	"cmp"
	"math"
	"math/bits"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

const (
	maxDamages = 6 // lost or corrupted files in a story, besides that of addWarnedDamage
	maxWipes   = 3
	maxVotes   = 3 // log lines of a wiped server
)

// aboutVotes matches the log lines of a server that takes part in an election.
var aboutVotes = regexp.MustCompile(`(?i)vot(e\b|ed|ing|e_?re)`)

func isDamage(e *record.Event) bool { return e.Kind == kind.DiskLoss || e.Kind == kind.DiskCorrupted }

// findDamages finds the lost and corrupted files that most likely matter, the most likely one first.
func (h *history) findDamages(o *odd, operations []Operation) {
	var all []*record.Event
	times, goneAt := make(map[string]int), make(map[string]sim.Time) // by server and file
	for i := range h.before {
		e := &h.before[i]
		if !isDamage(e) || !h.past[i] {
			continue
		}
		file := e.Proc + path.Clean(e.Str("file"))
		times[e.Proc+e.Str("file")]++
		if min(e.Int("had"), e.Int("has")) < 0 {
			goneAt[file] = e.At
		}
		if goneAt[path.Dir(file)] != e.At { // else its directory stands for it
			all = append(all, e)
		}
	}
	costs := make([]int, len(all))
	for i, e := range all {
		// A server has survived a loss that happens again and again.
		costs[i] = bits.Len(uint(times[e.Proc+e.Str("file")])) + h.costOfDamage(e, o, operations)
	}
	const farBehind = 8
	most := math.MaxInt
	for range min(len(all), maxDamages) {
		best := slices.Index(costs, slices.Min(costs))
		if costs[best] >= most {
			break
		}
		most = min(most, costs[best]+farBehind)
		taken := all[best]
		h.damages = append(h.damages, taken.Number)
		all, costs = slices.Delete(all, best, best+1), slices.Delete(costs, best, best+1)
		for i, e := range all {
			isAlike := path.Base(e.Str("file")) == path.Base(taken.Str("file"))
			costs[i] += btoi(isAlike) + btoi(isAlike && e.Proc == taken.Proc)
		}
	}
	h.addWarnedDamage(all)
}

// addWarnedDamage adds the largest of the other losses in a file or directory that its server then names in a warning.
// That finds shared data, such as a catalogue, whose name the violation lacks.
func (h *history) addWarnedDamage(others []*record.Event) {
	var shown []string // the parts of the chosen paths
	warnings := make(map[string]string)
	endOf := func(e *record.Event) string { return e.Proc + " " + seconds(e.At) }
	for _, number := range h.damages {
		e := h.Event(number)
		shown = append(shown, strings.Split(e.Str("file"), "/")...)
		warnings[endOf(e)] = h.warningsAfter(e)
	}
	others = slices.DeleteFunc(others, func(e *record.Event) bool {
		isNamed := func(part string) bool {
			return part != "" && !slices.Contains(shown, part) && mentions(warnings[endOf(e)], part)
		}
		return !slices.ContainsFunc(strings.Split(e.Str("file"), "/"), isNamed)
	})
	if len(others) > 0 {
		bySize := func(a, b *record.Event) int { return cmp.Compare(a.Int("to")-a.Int("from"), b.Int("to")-b.Int("from")) }
		h.damages = append(h.damages, slices.MaxFunc(others, bySize).Number)
	}
}

// warningsAfter returns the first warnings and errors of a server after a loss.
func (h *history) warningsAfter(loss *record.Event) string {
	const most = 10
	var lines []string
	for i := h.Index(loss.Number); i < len(h.before) && len(lines) < most; i++ {
		e := &h.before[i]
		if e.Kind == kind.Log && e.Proc == loss.Proc && e.Int("mark") >= 0 {
			lines = append(lines, e.Text)
		}
	}
	return strings.Join(lines, "\n")
}

// costOfDamage returns how little a lost or corrupted file has to do with the violation.
func (h *history) costOfDamage(e *record.Event, o *odd, operations []Operation) int {
	file, detail := e.Str("file"), h.finding.Detail
	first, last := sim.Time(e.Int("written")), sim.Time(e.Int("last-written"))
	isTheirWrite := slices.ContainsFunc(operations, func(op Operation) bool {
		return op.Ended < e.At && first <= op.Ended && op.Began <= max(first, last)
	})
	isElsewhere := !o.names(e.Proc) || h.finding.Property == checker.Crash && e.Proc != h.actor()
	against := 3*btoi(e.At < o.since) + 3*btoi(isElsewhere) + 3*btoi(h.isForeign(path.Dir(file)))
	named := 6*btoi(mentions(detail, file)) + 2*btoi(mentions(detail, path.Base(file))) + 4*btoi(mentions(file, h.names...))
	return against - named - 6*btoi(mentions(detail, e.Strs("holds")...)) - 3*btoi(isTheirWrite)
}

// takeDamages chooses the files of findDamages. The last one of each power loss counts the others.
func (c *choice) takeDamages() {
	c.take(maxDamages+1, func(e *Event) bool { return e.loss && e.matters })
	for i := range c.events {
		e := &c.events[i]
		if !e.loss || c.chosen[i] {
			continue
		}
		shown := -1
		for k := c.firstAt(i); k < len(c.events) && c.events[k].At == e.At; k++ {
			if c.chosen[k] && c.events[k].loss && slices.Equal(c.events[k].Procs, e.Procs) {
				shown = k
			}
		}
		if shown >= 0 {
			c.events[shown].files++
		}
	}
}

// firstAt returns the position of the first event that has the time of the one at position i.
func (c *choice) firstAt(i int) int {
	for i > 0 && c.events[i-1].At == c.events[i].At {
		i--
	}
	return i
}

// takeWipes chooses the wipes that took a value of the violation, each server's first one since the harm, and the last
// one before it. Such a server has forgotten its log and its vote, so it adds its next lines on votes, and the next leader.
func (c *choice) takeWipes(o *odd) {
	c.take(maxWipes, func(e *Event) bool { return e.wipe && e.matters })
	c.take(1, func(e *Event) bool { return e.wipe && e.At < o.since })
	wiped := make(map[string]bool)
	for i, e := range c.events {
		if e.wipe && e.At >= o.since && !wiped[e.Procs[0]] {
			wiped[e.Procs[0]] = true
			c.add(i)
		}
	}
	c.take(1, func(e *Event) bool { return e.wipe })
	for i, wipe := range c.events {
		if !wipe.wipe || !c.chosen[i] {
			continue
		}
		var shapes []string
		for k := i; k < len(c.events) && len(shapes) < maxVotes; k++ {
			e := &c.events[k]
			isNew := e.Log && slices.Contains(e.Procs, wipe.Procs[0]) && !slices.Contains(shapes, e.same)
			if isNew && !e.foreign && aboutVotes.MatchString(e.Text) {
				e.matters, shapes = true, append(shapes, e.same)
				c.add(k)
			}
		}
		c.takeFrom(i, 1, func(e *Event) bool { return e.leads })
	}
}

// fileOfSync returns words to append to the fault of a failed sync.
func (h *history) fileOfSync(fault *record.Event) string {
	next := h.Event(fault.Number + 1)
	if next == nil || next.Str("unsynced") == "" {
		return ""
	}
	return "; it is a sync of " + sim.Printable(next.Str("unsynced"))
}

// exportTimes returns the values of --at that show the cause: around the likeliest loss, and before a failed assertion.
// If that loss is older than the story, a later power loss may matter more, even one that takes no bytes.
func (e *Explanation) exportTimes() (all []string) {
	around := func(at sim.Time) []string { return []string{"before:" + seconds(at), "after:" + seconds(at)} }
	var loss Event
	if at := slices.IndexFunc(e.Key, func(k Event) bool { return k.loss || k.wipe }); at >= 0 {
		loss = e.Key[at]
		all = around(loss.At)
	}
	power := slices.IndexFunc(e.Events, func(p Event) bool { return p.power && p.At >= e.Since })
	isSuspect := loss.torn || loss.wipe || mentions(loss.Text, e.Names...)
	isOld := loss.At < e.Since && !isSuspect
	if power >= 0 && (all == nil || isOld) {
		all = around(e.Events[power].At)
	}
	if e.serverAsserts() {
		all = append(all, "before:"+seconds(sim.Time(e.Violation.At)))
	}
	return all
}
