package explain

import (
	"cmp"
	"maps"
	"math/bits"
	"regexp"
	"slices"
	"strings"
)

// These are the largest numbers of log lines of the odd servers, and of all other lines.
const maxOddLines, maxOtherLines = 26, 8

var (
	// aboutState matches log lines on the data of a server and on its role.
	aboutState = regexp.MustCompile(`(?i)snapshot|restor|recover|rebuil|replay|truncat|compact|purg|corrupt|missing|mismatch|conflict|skip|reset|delet|remov|revok|` +
		`catch.?up|became (leader|follower)|to leader$|new .*leader|step.?down|(index|rev|revision|commit|seq|sequence|applied)\W+\d`)
	// aboutLinks matches those on connections, which each cut and each restart brings.
	aboutLinks = regexp.MustCompile(`(?i)connect|\bdial|\btcp\b|\brid:|remote peer|peer became|listen`)
	// identifier matches a name with a hyphen and a digit, such as c1-5 or S-R3F-nwlz.
	identifier = regexp.MustCompile(`\b[A-Za-z]+\d\w*(-\w+)+|\b[A-Z]+(-\w*\d\w*)(-\w+)*`)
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

// withoutEnds leaves out that a process ends, if the disturbance before it has said so.
func withoutEnds(events []Event) (all []Event) {
	for _, e := range events {
		i := len(all) - 1
		for e.end && i >= 0 && all[i].At == e.At && !(all[i].Disturbance && slices.Contains(all[i].Procs, e.Procs[0])) {
			i--
		}
		if e.end && i >= 0 && all[i].At == e.At {
			all[i].life = true
		} else {
			all = append(all, e)
		}
	}
	return all
}

// takeWithLogs chooses the events of a program that writes log lines. The lines say why its servers act, so they get most rows.
func (c *choice) takeWithLogs(o *odd) {
	c.take(2*maxRowsSubject, func(e *Event) bool { return e.server && e.of.number > 0 })
	c.take(maxNeeds, c.rare)
	c.take(2*maxRowsStruck, func(e *Event) bool { return e.life && o.has(e) })
	c.take(maxRowsStruck, func(e *Event) bool { return e.mark > 0 && !e.Log })
	c.take(maxRowsStruck/2, func(e *Event) bool {
		return e.server && e.mark == 0 && !e.Log && !e.Disturbance && !e.operation && !e.life && o.has(e)
	})
	c.take(1, func(e *Event) bool { return e.failed && e.At >= max(o.since, o.serves) })
	for _, moment := range c.events {
		if moment.server && (moment.Breaks || moment.Contradicted) { // the last lines before it
			c.take(3, func(e *Event) bool { return e.Log && e.At <= moment.At && slices.Equal(e.Procs, moment.Procs) })
		}
	}
	c.markSubjects(o)
	costs := c.costsOfLines(o)
	var lines []int
	for i := range slices.Backward(c.events) {
		if _, ok := costs[i]; ok {
			lines = append(lines, i)
		}
	}
	slices.SortStableFunc(lines, func(a, b int) int { return cmp.Compare(costs[a], costs[b]) })
	const mostOddCost, mostOtherCost = 3, 0
	own, others, writer := 0, 0, make(map[string]string) // by text
	for _, i := range lines {
		e := &c.events[i]
		if writer[e.Text] = cmp.Or(writer[e.Text], e.Procs[0]); writer[e.Text] != e.Procs[0] {
			continue
		}
		// If a program writes little, each of its lines may matter.
		if has := o.has(e); has && own < maxOddLines && (costs[i] <= mostOddCost || own < maxOddLines/3) {
			c.add(i)
			own++
		} else if !has && others < maxOtherLines && costs[i] <= mostOtherCost {
			c.add(i)
			others++
		}
	}
}

// markSubjects marks the log lines with a name from the violation, such as that of a stream. A name that stands in such a
// line counts too, unless the servers use it from their start.
func (c *choice) markSubjects(o *odd) {
	subjects, early := make(map[string]bool), make(map[string]bool)
	add := func(to map[string]bool, text string) {
		for _, name := range identifier.FindAllString(text, -1) {
			to[name] = !early[name] || to[name]
		}
	}
	hasSubject := func(e *Event) bool {
		return e.Log && slices.ContainsFunc(identifier.FindAllString(e.Text, -1), func(name string) bool { return subjects[name] })
	}
	for i := 0; i < len(c.events) && c.events[i].At < o.serves/2; i++ {
		add(early, c.events[i].Text)
	}
	add(subjects, o.detail)
	related := maps.Clone(subjects)
	for i := range c.events {
		if hasSubject(&c.events[i]) {
			add(related, c.events[i].Text)
		}
	}
	subjects = related
	for i := range c.events {
		c.events[i].subject = c.events[i].subject || hasSubject(&c.events[i])
	}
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
	}
	uses, lives := make(map[inLife]use), make(map[string]int)
	atStart, writers := make(map[string]bool), make(map[string][]string) // by shape
	for i := range c.events {
		e := &c.events[i]
		if e.life && len(e.Procs) > 0 {
			lives[e.Procs[0]]++
		}
		if !e.Log || !e.server {
			continue
		}
		key := inLife{e.statement(), lives[e.Procs[0]], o.has(e), e.subject}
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
			costs[i] = cost - 3*btoi(aboutState.MatchString(message)) - 3*btoi(alarming.MatchString(message)) - 3*btoi(e.subject)
		}
	}
	return costs
}
