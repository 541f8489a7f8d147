package explain

import (
	"math/bits"
	"regexp"
	"slices"
	"strings"
)

// These are the largest numbers of log lines: of the odd servers, of those among them with a name from the violation,
// and of all other lines.
const maxOddLines, maxNamedLines, maxOtherLines = 26, 16, 6

var (
	// aboutState matches log lines on the data of a server and on its role.
	aboutState = regexp.MustCompile(`(?i)snapshot|restor|recover|rebuil|replay|truncat|compact|purg|corrupt|missing|mismatch|conflict|skip|reset|delet|remov|revok|` +
		`catch.?up|became (leader|follower)|to leader$|new .*leader|step.?down|(index|rev|revision|commit|seq|sequence|applied)\W+\d`)
	// aboutLinks matches those on connections, which each cut and each restart brings.
	aboutLinks = regexp.MustCompile(`(?i)connect|\bdial|\btcp\b|\brid:|remote peer|peer became|listen`)
	// alarming matches the levels above a warning.
	alarming = regexp.MustCompile(`(?i)^\W*(err|error|fatal|ftl|panic)\b`)
)

// statement identifies the log lines that one statement of a program writes on one server.
func (e *Event) statement() [2]string {
	if !e.Log || len(e.Procs) == 0 {
		return [2]string{}
	}
	return [2]string{e.Procs[0], e.same}
}

func (e *Event) beginsEntry() bool { return e.Log && !e.continues }

// withoutEnds leaves out that a process ends, if the disturbance before it has said so.
func withoutEnds(events []Event) (all []Event) {
	for _, e := range events {
		i := len(all) - 1
		for e.end && i >= 0 && all[i].At == e.At && !(all[i].Disturbance && slices.Contains(all[i].Procs, e.Procs[0])) {
			i--
		}
		if e.end && i >= 0 && all[i].At == e.At {
			all[i].life, all[i].end, all[i].effect = true, true, e.Text
		} else {
			all = append(all, e)
		}
	}
	return all
}

// takeWithLogs chooses the events of a program that writes log lines. The lines say why its servers act, so they get most rows.
func (c *choice) takeWithLogs(o *odd, fewFaults bool) {
	c.take(2*maxRowsSubject, func(e *Event) bool { return e.server && e.of.number > 0 })
	if fewFaults {
		c.takeFaults(o)
	} else {
		c.takeFirstFaults(o)
	}
	c.take(1, func(e *Event) bool { return e.failed && e.At >= max(o.since, o.serves) })
	for _, moment := range c.events {
		if moment.server && (moment.Breaks || moment.Contradicted) { // the last lines before it
			c.take(3, func(e *Event) bool {
				return e.beginsEntry() && e.At <= moment.At && slices.Equal(e.Procs, moment.Procs)
			})
		}
	}
	for _, server := range o.servers { // the end of its last pause
		for i, e := range slices.Backward(c.events) {
			if e.resumes && o.has(&e) && slices.Contains(e.Procs, server) {
				c.add(i)
				break
			}
		}
	}
	c.takeLasting()
	c.takeDamages()
	c.takeWipes(o)
	c.takeLines(o)
	c.takeEnds()
}

// takeFaults chooses the faults of a small case, and what they do to servers.
func (c *choice) takeFaults(o *odd) {
	ranked := slices.ContainsFunc(c.events, func(e Event) bool { return e.loss && e.matters })
	c.take(maxNeeds, c.rare)
	c.take(2*maxRowsStruck, func(e *Event) bool { return e.life && !(e.loss && ranked) && o.has(e) })
	c.take(maxRowsStruck, func(e *Event) bool { return e.mark > 0 && !e.Log && !e.loss })
	c.take(maxRowsStruck/2, func(e *Event) bool {
		return e.server && e.mark == 0 && !e.Log && !e.Disturbance && !e.operation && !e.life && o.has(e)
	})
}

// takeFirstFaults chooses, among many faults, those around the harm, and the last ones of the odd servers.
func (c *choice) takeFirstFaults(o *odd) {
	const first, last = 3, 2
	c.take(last, func(e *Event) bool { return e.major && !o.has(e) })
	c.take(last, func(e *Event) bool { return e.major && o.has(e) })
	c.takeFrom(0, first, func(e *Event) bool { return e.major && o.has(e) })
	c.takeFrom(0, first, func(e *Event) bool { return e.end && o.has(e) })
	c.take(last, func(e *Event) bool { return e.life && !e.loss && slices.ContainsFunc(e.Procs, o.names) })
	c.take(1, func(e *Event) bool { return e.mark > 0 && len(e.Procs) == 0 && !e.Disturbance })
}

// takeLasting chooses the faults whose effect stays, however old they are. Damaged and wiped disks have their own rows.
func (c *choice) takeLasting() {
	for _, name := range [...]string{"wall-step", "clock-step", "time-jump", "upgrade"} {
		c.take(maxNeeds, func(e *Event) bool { return e.fault == name })
	}
}

// takeEnds adds the last end of a server before each of its lines and losses. Else two lives would look like one.
func (c *choice) takeEnds() {
	ends := make(map[string]int)
	for i := range c.events {
		e := &c.events[i]
		for _, proc := range e.Procs {
			at, ended := ends[proc]
			if e.end {
				ends[proc] = i
			} else if ended && c.chosen[i] && (e.Log || e.life) {
				c.addBriefly(at)
			}
		}
	}
}

// addBriefly adds the end of a server without the long words of its fault.
func (c *choice) addBriefly(i int) {
	if e := &c.events[i]; !c.chosen[i] && e.Disturbance && len(e.Procs) == 1 {
		e.Text = e.Procs[0] + " " + e.effect
	}
	c.add(i)
}

// takeLines chooses the log lines that say most. Each one makes those of its statement say less.
func (c *choice) takeLines(o *odd) {
	const mostNamedCost, mostOddCost, mostOtherCost, anyCost = 3, 3, 0, 100
	costs := c.costsOfLines(o)
	var lines []int
	for i := range slices.Backward(c.events) {
		if _, ok := costs[i]; ok {
			lines = append(lines, i)
		}
	}
	take := func(most, mostCost int, fits func(*Event) bool) (taken int) {
		for ; taken < most; taken++ {
			best, least := -1, mostCost+1
			for _, i := range lines {
				if costs[i] < least && fits(&c.events[i]) {
					best, least = i, costs[i]
				}
			}
			if best < 0 {
				break
			}
			line := &c.events[best]
			c.add(c.firstLike(best, o))
			lines = slices.DeleteFunc(lines, func(i int) bool { return c.events[i].repeats(line) })
			for _, i := range lines {
				costs[i] += 2 * btoi(c.events[i].beginning() == line.beginning())
			}
		}
		return taken
	}
	own := take(maxNamedLines, mostNamedCost, func(e *Event) bool { return e.matters && o.has(e) })
	own += take(maxOddLines-own, mostOddCost, o.has)
	take(maxOddLines/3-own, anyCost, o.has)             // if a program writes little, each of its lines may matter
	if last := c.events[len(c.events)-1]; last.server { // it may have handled what another server has just sent
		take(maxOtherLines/2, mostOddCost, func(e *Event) bool { return !o.has(e) && e.At >= last.At-late })
	}
	take(maxOtherLines, mostOtherCost, func(e *Event) bool { return !o.has(e) })
}

// beginning returns the first words of the shape of a log line. Later ones may be random names.
func (e *Event) beginning() string {
	const most = 40 // bytes
	return e.same[:min(len(e.same), most)]
}

// repeats reports whether a log line adds nothing to another one. About a named thing, each server has its say.
func (e *Event) repeats(line *Event) bool {
	return e.Text == line.Text && (!e.matters || slices.Equal(e.Procs, line.Procs))
}

// firstLike returns the position at which a server first wrote the line at position i, since the story began and
// since that statement last said something else. That line then counts its repetitions.
func (c *choice) firstLike(i int, o *odd) int {
	line, first, times := c.events[i], i, c.events[i].Times
	for k := i - 1; k >= 0 && c.events[k].At >= o.since && !c.chosen[first]; k-- {
		e := &c.events[k]
		if e.statement() != line.statement() || e.foreign != line.foreign {
			continue
		}
		if e.Text != line.Text {
			break
		}
		first, times = k, times+1+e.Times
	}
	c.events[first].Times, c.events[first].until = times, max(line.At, line.until)
	return first
}

// costsOfLines returns how little each log line says, by its position. Of the lines of one statement in one life of a
// server, only the first and the last one count.
func (c *choice) costsOfLines(o *odd) map[int]int {
	type use struct{ first, last, count int }
	type inLife struct {
		statement [2]string
		life      int
		odd       bool
		subject   bool
		foreign   bool
	}
	uses, lives := make(map[inLife]use), make(map[string]int)
	atStart, writers := make(map[string]bool), make(map[string][]string) // by shape
	for i := range c.events {
		e := &c.events[i]
		if e.life && len(e.Procs) > 0 {
			lives[e.Procs[0]]++
		}
		if !e.beginsEntry() || !e.server {
			continue
		}
		key := inLife{e.statement(), lives[e.Procs[0]], o.has(e), e.subject || e.matters, e.foreign}
		u, known := uses[key]
		if !known {
			u.first = i
		}
		u.last, u.count = i, u.count+1+e.Times
		uses[key] = u
		atStart[e.same] = atStart[e.same] || e.At < o.serves
		if !slices.Contains(writers[e.same], e.Procs[0]) {
			writers[e.same] = append(writers[e.same], e.Procs[0])
		}
	}
	costs := make(map[int]int)
	for key, u := range uses {
		for _, i := range [...]int{u.first, u.last} {
			e := &c.events[i]
			message := e.Text[:min(len(e.Text), maxLogLine)]
			cost := bits.Len(uint(u.count))/2 + btoi(len(writers[e.same]) > 1) + 2*btoi(i != u.last)
			cost += 4*btoi(atStart[e.same]) + 4*btoi(e.At < o.serves) + 4*btoi(aboutLinks.MatchString(message))
			cost += btoi(key.life < lives[key.statement[0]]) + btoi(e.mark < 0) + btoi(!strings.ContainsFunc(message, isDigit))
			cost += 6 * btoi(e.foreign)
			costs[i] = cost - 3*btoi(aboutState.MatchString(message)) - 3*btoi(alarming.MatchString(message)) - 3*btoi(key.subject)
		}
	}
	return costs
}
