package measure

import (
	"bytes"
	"fmt"
	"html"
	"time"
	"unicode/utf8"
)

// plotMark begins every plot.
const plotMark = `<svg xmlns="http://www.w3.org/2000/svg" class="simrun-measure"`

// IsPlot reports whether data is a plot of this package.
func IsPlot(data []byte) bool { return bytes.HasPrefix(data, []byte(plotMark)) }

// These are the sizes of a plot in pixels.
const (
	margin      = 16
	letterWidth = 8 // enough for most letters
	panelWidth  = 210
	axisWidth   = 135 // of the longest bar; its figure needs the rest of the panel
	barStep     = 13
	siteGap     = 9
)

// colours has a colour for each protocol. People who are colour-blind can tell them apart.
var colours = [...]string{"#0072b2", "#e69f00", "#009e73"}

// panel is a chart with one bar for each site and protocol.
type panel struct {
	title     string
	bar, tail string // columns of the table; tail may be empty
}

// plot draws the table wan.
type plot struct {
	bytes.Buffer
	sites *Sites
	table *Table
	left  int // where the first panel begins
	y     int // where the next part begins
}

// Plot draws the table wan of these sites as SVG.
func (s *Sites) Plot(t *Table) []byte {
	p := &plot{sites: s, table: t, y: margin}
	for _, name := range s.names {
		p.left = max(p.left, 2*margin+textWidth(name))
	}
	var latencies, outages []panel
	for _, conflicts := range conflictRates() {
		latencies = append(latencies, panel{fmt.Sprintf("%d %% conflicts", conflicts), latencyColumn(conflicts, 50), latencyColumn(conflicts, 99)})
	}
	for _, l := range losses() {
		outages = append(outages, panel{title: fmt.Sprintf("%s site lost, %d %% conflicts", [...]string{"first", "second"}[l.site], l.conflicts), bar: l.column()})
	}
	p.legend()
	p.panels("Latency of a put in ms: the bar is the median, and the line ends at the 99th percentile", latencies)
	p.panels("Longest wait for a response after the loss of a site, in ms", outages)
	width := p.left + len(latencies)*panelWidth
	return fmt.Appendf(nil, `%s width="%d" height="%d" viewBox="0 0 %[2]d %[3]d" role="img" font-family="sans-serif" font-size="12" fill="#222">
<title>%s</title>
<rect width="100%%" height="100%%" fill="#fff"/>
%s</svg>
`, plotMark, width, p.y, html.EscapeString(t.Title), p.Bytes())
}

// textWidth estimates the width of a text. The letters of East Asia are twice as wide as others.
func textWidth(text string) (width int) {
	for _, r := range text {
		width += letterWidth * max(1, utf8.RuneLen(r)-1)
	}
	return width
}

func (p *plot) text(x, y int, attributes, text string) {
	fmt.Fprintf(p, "<text x=\"%d\" y=\"%d\"%s>%s</text>\n", x, y, attributes, html.EscapeString(text))
}

func (p *plot) box(x, y, width, height int, colour string) {
	fmt.Fprintf(p, "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>\n", x, y, width, height, colour)
}

func (p *plot) legend() {
	x := margin
	for i, protocol := range protocols() {
		p.box(x, p.y, 22, barStep-2, colours[i])
		p.text(x+28, p.y+10, "", protocol.name)
		x += 28 + textWidth(protocol.name) + margin
	}
	p.y += barStep + margin
}

// panels draws charts beside each other. They share one scale.
func (p *plot) panels(heading string, all []panel) {
	p.text(margin, p.y+12, ` font-size="14" font-weight="bold"`, heading)
	top := p.y + 46
	group := len(protocols())*barStep + siteGap
	bottom := top + len(p.sites.names)*group - siteGap
	for site, name := range p.sites.names {
		p.text(p.left-margin/2, top+site*group+(group-siteGap)/2+3, ` text-anchor="end"`, name)
	}
	most := int64(1)
	for _, one := range all {
		for _, row := range p.table.Rows {
			bar, tail := p.figures(row.Name, one)
			most = max(most, bar, tail)
		}
	}
	for i, one := range all {
		x := p.left + i*panelWidth
		p.text(x, top-10, "", one.title)
		p.box(x-1, top-3, 1, bottom-top+4, "#888")
		for site := range p.sites.names {
			p.bars(x, top+site*group, site, one, most)
		}
	}
	p.y = bottom + margin
}

// figures returns the ends of the bar and of the line in a row.
func (p *plot) figures(row string, one panel) (bar, tail int64) {
	bar = p.table.Value(row, one.bar)
	if one.tail == "" {
		return bar, bar
	}
	return bar, p.table.Value(row, one.tail)
}

// bars draws the bars of one site, each with its figures. most is the figure of the longest bar.
func (p *plot) bars(x, y, site int, one panel, most int64) {
	for i, protocol := range protocols() {
		bar, tail := p.figures(p.sites.rowName(site, protocol), one)
		if bar < 0 {
			p.text(x+4, y+barStep+9, ` font-size="10" fill="#666"`, "lost")
			return
		}
		top, end, label := y+i*barStep, int(tail*axisWidth/most), milliseconds(bar)
		p.box(x, top, max(int(bar*axisWidth/most), 1), barStep-2, colours[i])
		if tail > bar+bar/20 {
			p.box(x, top+5, end, 1, colours[i])
			p.box(x+end-1, top+2, 1, barStep-6, colours[i])
			label += " / " + milliseconds(tail)
		}
		p.text(x+end+4, top+9, ` font-size="10"`, label)
	}
}

// milliseconds rounds a figure to whole milliseconds, or to tenths if it is small.
func milliseconds(ns int64) string {
	const ms = int64(time.Millisecond)
	if tenths := (ns + ms/20) / (ms / 10); tenths < 100 {
		return fmt.Sprintf("%d.%d", tenths/10, tenths%10)
	}
	return fmt.Sprint((ns + ms/2) / ms)
}
