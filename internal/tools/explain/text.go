package explain

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/sentences"
	"raftsim/internal/report/wrap"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// Width is the number of columns that a text has at most.
const Width = 80

// TextOptions say how an explanation is written.
type TextOptions struct {
	Markdown bool   // for an issue tracker: each paragraph is one line, because it keeps line ends
	All      bool   // all events in the causal past
	CutShort bool   // the case comes from a search for a smaller case that did not finish
	AsFound  bool   // the case is not known to come from a search for a smaller one
	Shrink   string // the command that shrinks the case; "" for none
	View     string // the command that shows the run in the browser; "" for none
	Follow   string // the command that follows a word through the logs; "" for none
	Export   string // the command that writes the logs and files of real servers, without --at; "" for none
}

// page writes the parts of a text, plain or as Markdown.
type page struct {
	io.Writer
	TextOptions
	begun  bool
	places map[string]string // see withShortPlaces
}

func (p *page) head(text string) {
	if sections, ok := p.Writer.(*sectionList); ok {
		sections.begin(text)
		return
	}
	if p.begun {
		fmt.Fprintln(p)
	}
	if p.begun = true; p.Markdown {
		text = "### " + text + "\n"
	}
	fmt.Fprintln(p, text)
}

func (p *page) paragraph(first, text string) {
	if p.Markdown {
		fmt.Fprintln(p, strings.TrimPrefix(first, "  ")+campaign.Markdown(text))
		return
	}
	writeWrapped(p, first, strings.Repeat(" ", len(first)), text)
}

// withItems writes the first line of a text as a paragraph, and the others as a list.
func (p *page) withItems(first, text string) {
	lines := strings.Split(text, "\n")
	p.paragraph(first, lines[0])
	for _, item := range lines[1:] {
		p.paragraph(strings.Repeat(" ", len(first))+"- ", item)
	}
}

// block writes lines whose layout matters. In Markdown, no text in them can end their fence.
func (p *page) block(write func(w io.Writer)) {
	var b strings.Builder
	write(&b)
	fence := ""
	if p.Markdown {
		for fence = "```"; strings.Contains(b.String(), fence); {
			fence += "`"
		}
		fence += "\n"
	}
	fmt.Fprint(p, fence, b.String(), fence)
}

// maxItems is the number of items in a list, unless all are asked for.
const maxItems = 8

// list writes a part with an item for each text. It writes nothing if there are none.
func (p *page) list(head string, items []string) {
	if len(items) == 0 {
		return
	}
	p.head(head)
	p.block(func(w io.Writer) {
		for i, item := range items {
			if i == maxItems && len(items) > maxItems+1 && !p.All {
				fmt.Fprintf(w, "  ... %d more: --all shows them\n", len(items)-i)
				return
			}
			writeWrapped(w, "  ", "    ", p.short(item, maxLines*(Width-4)))
		}
	})
}

// short cuts a user's text, unless all is asked for.
func (p *page) short(text string, most int) string {
	if p.All {
		return text
	}
	return clipped(text, most)
}

// Write writes the explanation.
func (e *Explanation) Write(w io.Writer, o TextOptions) {
	p := &page{Writer: w, TextOptions: o, places: make(map[string]string)}
	p.head("What broke")
	broken := e.Violation
	broken.Detail, broken.MissingSync, broken.Race = e.headline(p), checker.MissingSync{}, checker.Race{}
	isBrief := e.real && !o.All
	if isBrief {
		broken.Step = 0
	}
	p.paragraph("  ", campaign.ViolationLine(broken))
	if broken.Limitations != "" {
		p.block(func(w io.Writer) { fmt.Fprint(w, broken.Notes("  ")) }) // a note can have a flag to copy, so it keeps one line
	}
	if cause := names.CauseOrLocks(e.Violation); cause != "" {
		p.head("The cause")
		p.paragraph("  ", cause)
	}
	if e.LeftOut != "" {
		p.head("The record is not whole")
		p.paragraph("  ", e.LeftOut)
	}
	e.writeExcerpts(p)
	if e.reports != nil {
		e.writeReports(p)
		return
	}
	if e.Violation.Property == checker.Test {
		e.writeTests(p)
		e.writeFollowed(p)
		return
	}
	p.list("Entries that servers removed", e.removals)
	p.list("Requests that followers refused", e.refusals)
	standstill, logs := e.Violation.Property == checker.Liveness || len(e.goroutines) > 0, e.real || hasLogs(e.Events)
	if !standstill {
		p.list("The stack", e.Stack)
	}
	if e.real {
		e.writeNeeds(p)
	}
	e.writeOperations(p)
	p.list("The last snapshot of the server", e.Snapshots)
	e.writeVotes(p)
	e.Rare.write(p)
	if isBrief {
		e.writeOdd(p)
	}
	e.writeElections(p)
	p.list("What each process was doing", e.Waits)
	if !isBrief || standstill || e.Violation.MissingSync.Identity == "" {
		e.writeServers(p)
	}
	p.list("The errors that clients got", e.Errors)
	if len(e.LastLines) > 0 && (standstill || !isBrief) {
		p.head("The last distinct log lines")
		p.block(func(w io.Writer) { lastLines(w, e.LastLines, o.All) })
	}
	e.writeGoroutines(p)
	if !isBrief {
		p.list("What its files lost", e.Losses)
	}
	if !e.real {
		e.writeNeeds(p)
	}
	if !isBrief {
		p.head("What came before it")
		rows := e.choose(o.All)
		p.events(rows, rows, logs)
	}
	e.writeFollowed(p)
	steps := slices.DeleteFunc(slices.Clone(e.Broken), func(sentence string) bool { return strings.Contains(e.Why, sentence) })
	if !isBrief {
		p.head("What was promised")
		p.paragraph("  ", e.Promise)
	}
	if !isBrief || len(steps) > 1 { // the first one repeats the end of the story
		p.head("Which step broke it")
		for _, sentence := range steps {
			p.paragraph("  ", sentence)
		}
	}
	e.writeCommands(p, logs, isBrief)
}

// writeCommands writes the commands that help next.
func (e *Explanation) writeCommands(p *page, logs, isBrief bool) {
	command := func(head, line string) {
		p.head(head)
		fmt.Fprintf(p, "    %s\n", line)
	}
	if p.Follow != "" && logs && !isBrief {
		command("Follow another word through all logs", p.Follow)
	}
	if p.Export != "" && e.real && (!isBrief || e.serverAsserts()) {
		line := p.Export
		if times := e.exportTimes(); len(times) > 0 {
			line += " \\\n        --at " + strings.Join(times, ",")
		}
		command("Get the whole logs, files and responses", line)
		if e.serverAsserts() {
			p.paragraph("  ", fmt.Sprintf("The stacks just before the assertion are then in before-%s/n%d/goroutines.",
				seconds(sim.Time(e.Violation.At)), e.Violation.Node))
		}
	}
	if p.View != "" {
		command("See it in the browser", p.View)
	}
	if p.View != "" && isBrief {
		p.paragraph("  ", "explain --trace adds all steps, the rule, and commands for logs and files.")
	}
}

// events writes rows, after the legend of those in explained. That is in the block: its first sign would begin a list.
func (p *page) events(explained, rows []row, logs bool) {
	p.block(func(w io.Writer) {
		if explained != nil {
			legend(w, explained, logs)
			fmt.Fprintln(w)
		}
		if logs {
			timeline(w, p.withShortPlaces(rows), p.All)
		} else {
			diagram(w, rows, p.All)
		}
	})
}

func (e *Explanation) writeNeeds(p *page) {
	head := "What the failure needs"
	if !e.Shrunk || p.CutShort || p.AsFound {
		head = "What the failure may need"
	}
	if !e.Shrunk || p.CutShort {
		title, advice := "This case is not shrunk", "It has steps that may not matter. Look for a smaller case first"
		if p.CutShort {
			title, advice = "This case is not fully shrunk", "The search for a smaller case was cut short, so the failure may not need all that follows. Finish the search first"
		}
		p.head(title)
		p.paragraph("  ", advice+", and explain that one.")
		if p.Shrink != "" {
			fmt.Fprintf(p, "\n    %s\n", p.Shrink)
		}
	}
	p.head(head)
	needs := e.Needs
	if p.All && e.wholeNeeds != nil {
		needs = e.wholeNeeds
	}
	for i, need := range needs {
		p.withItems(fmt.Sprintf("%3d. ", i+1), need)
	}
}

func (e *Explanation) writeOperations(p *page) {
	switch {
	case len(e.Operations) == 0:
		return
	case e.Violation.Rule == ownJudge:
		p.head("The operations that the checker names")
	case len(e.Operations) > 1 && slices.ContainsFunc(e.Operations, func(o Operation) bool { return o.Wrong }):
		p.head("The operations that contradict each other")
	default:
		p.head("The operations that it is about")
	}
	p.block(func(w io.Writer) {
		fmt.Fprintf(w, "%10s %10s\n", "began", "ended")
		for _, o := range e.Operations {
			const most = 100 // bytes of a value
			if e.real && !p.All {
				o.Answer = plainJSON(o.Answer)
			}
			what, request := splitRequest(o.What)
			ended, text, servers := "-", o.Name+" "+what+": ", o.Servers
			switch {
			case o.Ended == sim.Never:
				text += "no response"
			case o.NoEffect:
				ended, text, servers = seconds(o.Ended), text+"counted as without effect, after the error "+p.short(o.Answer, 2*most), nil
			case o.Answer == "":
				ended, text = seconds(o.Ended), text+"an empty response"
			case e.Violation.Rule == ownJudge: // the evidence can be anywhere in the answer
				ended, text = seconds(o.Ended), text+p.short(o.Answer, 6*most)
			default:
				ended, text = seconds(o.Ended), text+p.short(o.Answer, most)
			}
			if o.Wrong {
				text += " (WRONG)"
			}
			if n := len(servers) - 1; n >= 0 && o.Ended != sim.Never {
				text, servers = text+", from "+servers[n], servers[:n]
			}
			if len(servers) > 0 && len(o.Redirects) == 0 { // the redirects name them
				text += " (sent to " + sentences.List(servers) + strings.Repeat(" too", btoi(o.Ended != sim.Never)) + ")"
			}
			text += redirectWords(o.Redirects) + p.short(request, most+len(what))
			writeWrapped(w, fmt.Sprintf("%10s %10s  ", seconds(o.Began), ended), strings.Repeat(" ", 25), text)
		}
	})
	for line := range strings.Lines(e.Why) {
		p.paragraph("  ", strings.TrimSpace(line))
	}
}

// writeServers writes the state of all servers at the end.
func (e *Explanation) writeServers(p *page) {
	head := "The servers when the wrong response arrived"
	if slices.ContainsFunc(e.Events, func(e Event) bool { return e.tie }) {
		head = "The servers when the last of these responses arrived"
	}
	if e.Violation.Property == checker.Liveness || e.Violation.Property == checker.Bound || e.reports != nil {
		head = "The servers when the violation showed"
	}
	if e.real && (e.Violation.Rule == "quorum-without-answer" || e.Violation.Rule == "no-failover") {
		head = "The servers during the outage"
	}
	if !e.drawsLogs {
		p.list(head, e.Servers)
		return
	}
	p.head(head)
	p.paragraph("  ", "Each line has the term and the role of a server, and the terms of the last entries in its log. The bar follows its commit index.")
	over := 0 // the same columns are left out of each line
	for _, line := range e.Servers {
		over = max(over, len(line)-(Width-4))
	}
	p.block(func(w io.Writer) {
		const log = 16 // where the entries begin
		for _, line := range e.Servers {
			if over > 0 && len(line) > log+over+len("...") {
				line = line[:log] + "..." + line[log+over+len("..."):]
			}
			fmt.Fprintln(w, "    "+line)
		}
	})
}

// clipped returns the beginning of a text that is longer than a number of bytes, up to a blank if
// there is one.
func clipped(text string, most int) string {
	if len(text) <= most {
		return text
	}
	cut := strings.LastIndexByte(text[:most], ' ')
	if cut < most/2 {
		for cut = most; !utf8.RuneStart(text[cut]); cut-- {
		}
	}
	return text[:cut] + " ..."
}

// seconds renders a time as in a story: "0.302141".
func seconds(at sim.Time) string {
	if at == sim.Never {
		return "the end"
	}
	return fmt.Sprintf("%d.%06d", at/1e9, at/1000%1e6)
}

// writeWrapped writes text in lines of at most Width columns. It breaks longer words.
func writeWrapped(w io.Writer, first, rest, text string) {
	var words []string
	for word := range strings.FieldsSeq(sim.Printable(text)) {
		for piece := range slices.Chunk([]rune(word), max(Width-wrap.Width(rest), 1)) {
			words = append(words, string(piece))
		}
	}
	if len(words) > 0 && wrap.Width(first+words[0]) > Width {
		fmt.Fprintln(w, strings.TrimRight(first, " "))
		first = rest
	}
	fmt.Fprintln(w, strings.Join(wrap.Lines(first, rest, words, Width), "\n"))
}
