package explain

import (
	"fmt"
	"io"
	"slices"

	"raftsim/internal/crash/fingerprint"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// Rare is the comparison of the logs of real servers with those of passing runs.
type Rare struct {
	Runs       uint64     // that have passed; 0 if the case knows of no such run
	OtherBuild bool       // they are from another build, which may lack some lines altogether
	Lines      []RareLine // up to three, in the order of time
	Lost       string     // see scenarios.LogNotes
}

// RareLine is a log line from before the violation. Times counts the other lines of its kind.
type RareLine struct {
	Event
	Runs uint64 // the passing runs with its kind: at most one in twenty
}

// lineKind returns the kind of a log line, or 0.
func lineKind(e *record.Event) uint32 {
	if e.Kind != kind.Log {
		return 0
	}
	return uint32(e.Int("like"))
}

// rare returns nil if the record has no kinds of log lines.
func (h *history) rare(x *Explanation) *Rare {
	notes := scenarios.LogNotesIn(h.Case)
	passing := notes.Counts()
	var lines []fingerprint.Line
	var events []*record.Event
	times := make(map[uint32]int)
	for i := range h.before {
		e := &h.before[i]
		like := lineKind(e)
		if like == 0 {
			continue
		}
		times[like]++
		if passing.IsRare(like) {
			events = append(events, e)
			lines = append(lines, fingerprint.Line{Kind: like, Text: e.Text, Grave: e.Int("info") == 0})
		}
	}
	if len(times) == 0 {
		return nil
	}
	harm := campaign.HarmOf(x.Violation)
	harm.Weight = func(line int) int { return h.weightOfRare(events[line], x) }
	chosen := passing.Rare(lines, harm)
	slices.Sort(chosen)
	r := &Rare{Runs: passing.Runs, OtherBuild: passing.Runs > 0 && passing.Build != h.Build, Lost: notes.Lost}
	for _, at := range chosen {
		line := RareLine{Event: h.event(events[at]), Runs: passing.With(lines[at].Kind)}
		line.Times = times[lines[at].Kind] - 1
		r.Lines = append(r.Lines, line)
	}
	return r
}

// weightOfRare is a fingerprint.Harm.Weight.
func (h *history) weightOfRare(e *record.Event, x *Explanation) (weight int) {
	const ofServer, ofSubject, ofConsequence = 1, 2, -3
	if x.odd.names(e.Proc) {
		weight += ofServer
	}
	if h.isSubject(e) || mentions(e.Text, h.names...) {
		weight += ofSubject
	}
	if x.Stopped > 0 && e.At > max(x.Stopped, h.FaultsEnd) {
		weight += ofConsequence
	}
	return weight
}

// Title says with how many runs the lines were compared.
func (r *Rare) Title() string {
	if r.Runs == 0 {
		return "Rare log lines"
	}
	title := "Rare log lines, compared with " + sentences.Counted(int(r.Runs), "passing run")
	if r.OtherBuild {
		title += " of another build"
	}
	return title
}

// Sentence returns the line with its counts.
func (l *RareLine) Sentence() string { return l.Text + l.counts() }

func (l *RareLine) counts() string {
	return fmt.Sprintf(" (%s of this kind here, in %s)", sentences.Counted(l.Times+1, "line"), sentences.Counted(int(l.Runs), "passing run"))
}

// enoughPassing is the number of runs below which many ordinary lines look rare.
const enoughPassing = 10

func (r *Rare) write(p *page) {
	if r == nil {
		return
	}
	p.head(r.Title())
	switch {
	case r.Runs == 0:
		p.paragraph("  ", "The file has no passing runs to compare with.")
	case len(r.Lines) == 0:
		p.paragraph("  ", "No line from before the violation is rare, apart from any that it quotes.")
	default:
		p.block(func(w io.Writer) {
			for _, l := range r.Lines {
				writeWrapped(w, fmt.Sprintf("  %s %s  ", seconds(l.At), sentences.List(l.Procs)), "      ", p.short(l.Text, maxLines*Width)+l.counts())
			}
		})
	}
	if r.Runs < enoughPassing || r.OtherBuild {
		p.paragraph("  ", fmt.Sprintf("To make new passing runs, explain the seed file with --passing %d.", enoughPassing))
	}
	if r.Lost != "" {
		p.paragraph("  ", "This case differs from "+r.Lost)
	}
}
