package measure

import (
	"cmp"
	"io"
	"strings"
	"unicode/utf8"

	"raftsim/internal/report/wrap"
)

const (
	pageWidth = 80 // width of the text of a table
	nameWidth = 28 // width of the names of rows, if a table has to save space
	barWidth  = 30 // length of the longest bar
	barLeast  = 8  // smallest useful width of a chart

	headerLeast = len("p50 ms") // names of columns are not broken before their unit
)

// WriteText writes the table as text in lines of at most 80 columns. The last column with Bar is
// also a chart. Columns that do not fit follow below the others.
func (t *Table) WriteText(w io.Writer) error {
	var b strings.Builder
	paragraphs(&b, "", []string{t.Name + ": " + t.Title})
	paragraphs(&b, "  ", t.Model)
	var columns []int
	for i := range t.Columns {
		if columns = append(columns, i); i == len(t.Columns)-1 || t.Columns[i+1].Below {
			t.writeColumns(&b, columns)
			columns = nil
		}
	}
	paragraphs(&b, "  ", t.Notes)
	_, err := io.WriteString(w, b.String())
	return err
}

// writeColumns writes some columns, as many beside each other as fit.
func (t *Table) writeColumns(b *strings.Builder, all []int) {
	if whole := t.grid(all, pageWidth, barWidth); whole.width() <= pageWidth {
		whole.write(b)
		return
	}
	for len(all) > 0 {
		n := len(all)
		for n > 1 && t.grid(all[:n], headerLeast, 0).width() > pageWidth {
			n--
		}
		room := pageWidth - t.grid(all[:n], headerLeast, 0).width() - 2
		t.grid(all[:n], headerLeast, min(room, barWidth)).write(b)
		all = all[n:]
	}
}

// paragraphs writes lines that fit the page. It joins a line that ends in a semicolon with the next
// one.
func paragraphs(b *strings.Builder, indent string, lines []string) {
	text := ""
	for i, line := range lines {
		text += line + " "
		if i < len(lines)-1 && strings.HasSuffix(line, ";") {
			continue
		}
		for _, part := range wrapped(text, pageWidth-len(indent)) {
			b.WriteString(indent + part + "\n")
		}
		text = ""
	}
}

// wrapped breaks text into lines of at most this many columns. Longer words stay whole.
func wrapped(text string, columns int) []string {
	words := strings.Fields(text)
	if len(words) == 0 {
		return nil
	}
	return wrap.Lines("", "", words, columns)
}

// grid has some columns of a table as text: rows of cells, and each cell has lines. The first row
// has the names of the columns, and the first column has the names of the rows. The last column may
// be a chart.
type grid struct {
	rows  [][][]string
	chart bool
}

// grid wraps the names of columns at header letters, or at the width of their figures if that is
// larger. The chart has bars of at most bar letters. It is left out if this is too short.
func (t *Table) grid(columns []int, header, bar int) grid {
	names, charted := pageWidth, -1
	if header < pageWidth {
		names = nameWidth
	}
	g := grid{rows: [][][]string{{nil}}}
	for _, r := range t.Rows {
		lines := wrapped(r.Name, names)
		for i := range lines[1:] {
			lines[i+1] = "  " + lines[i+1]
		}
		g.rows = append(g.rows, [][]string{lines})
	}
	for _, i := range columns {
		c, longest := t.Columns[i], 0
		if c.Bar {
			charted = i
		}
		for n, r := range t.Rows {
			text := c.Unit.text(r.Values[i])
			g.rows[n+1] = append(g.rows[n+1], []string{text})
			longest = max(longest, len(text))
		}
		g.rows[0] = append(g.rows[0], wrapped(c.title(), max(header, longest)))
	}
	if charted >= 0 && bar >= barLeast {
		g.addChart(t, charted, bar, header)
	}
	return g
}

func (g *grid) addChart(t *Table, column, length, header int) {
	var most int64 = 1
	for _, r := range t.Rows {
		most = max(most, r.Values[column])
	}
	g.chart = true
	g.rows[0] = append(g.rows[0], wrapped("bars: "+t.Columns[column].title(), max(header, length)))
	for i, r := range t.Rows {
		n := max((r.Values[column]*int64(length)+most-1)/most, 0)
		g.rows[i+1] = append(g.rows[i+1], []string{strings.Repeat("#", int(n))})
	}
}

// title returns the heading of the column with its unit.
func (c Column) title() string {
	heading := cmp.Or(c.Heading, c.Name)
	if c.Unit == Nanoseconds {
		return heading + " ms"
	}
	return heading
}

// widths returns the width of each column.
func (g grid) widths() []int {
	widths := make([]int, len(g.rows[0]))
	for _, row := range g.rows {
		for i, cell := range row {
			for _, line := range cell {
				widths[i] = max(widths[i], utf8.RuneCountInString(line))
			}
		}
	}
	return widths
}

func (g grid) width() (sum int) {
	for _, width := range g.widths() {
		sum += 2 + width
	}
	return sum
}

func (g grid) write(b *strings.Builder) {
	widths := g.widths()
	for n, row := range g.rows {
		height := 0
		for _, cell := range row {
			height = max(height, len(cell))
		}
		for at := range height {
			var line strings.Builder
			for i, cell := range row {
				text, from := "", 0
				if n == 0 {
					from = height - len(cell) // names of columns stand right above the figures
				}
				if at >= from && at-from < len(cell) {
					text = cell[at-from]
				}
				gap := strings.Repeat(" ", widths[i]-utf8.RuneCountInString(text))
				if i == 0 || g.chart && i == len(row)-1 {
					line.WriteString("  " + text + gap)
				} else {
					line.WriteString("  " + gap + text)
				}
			}
			b.WriteString(strings.TrimRight(line.String(), " ") + "\n")
		}
	}
}
