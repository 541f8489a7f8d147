package measure

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"raftsim/network"
	"raftsim/scenarios"
	"raftsim/sim"
)

// These are the limits of a file of sites.
const (
	sitesLeast     = 3 // fewer sites do not survive the loss of one
	sitesBytesMost = 1 << 20
	nameMost       = 40 // characters
	tripLeast      = 100 * time.Microsecond
	tripMost       = 900 * time.Millisecond // heartbeats must be slower than this, and faster than cluster.keep_alive
)

// ReadSites reads a file for ParseSites.
func ReadSites(path string) (*Sites, error) {
	var data []byte
	f, err := os.Open(path)
	if err == nil {
		defer f.Close()
		data, err = io.ReadAll(io.LimitReader(f, sitesBytesMost+1))
	}
	if inPath := new(fs.PathError); errors.As(err, &inPath) {
		err = inPath.Err
	}
	if err != nil {
		return nil, &scenarios.FileError{File: path, Problem: err.Error()}
	}
	return ParseSites(path, data)
}

// ParseSites parses a table of round trips in milliseconds, which a spreadsheet has saved as CSV. The
// first row and the first column name the sites. The table has all values, or those of one triangle.
// The round trip between two sites is the mean of both directions. The diagonal does not count.
// Errors are *scenarios.FileError.
func ParseSites(file string, data []byte) (*Sites, error) {
	p := &sitesParser{file: file}
	if len(data) > sitesBytesMost {
		return nil, p.fail(0, "the file has more than 1 MB: it must be a table of at most %d sites", network.MaxSites)
	}
	var err error
	if p.sheet, err = parseSheet(file, data); err != nil {
		return nil, err
	}
	for _, step := range []func() error{p.readNames, p.matchNames, p.readTrips, p.findMissing} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	s := &Sites{source: sim.Printable(filepath.Base(file)), names: p.names}
	for a := range p.names {
		s.trips = append(s.trips, make([]time.Duration, len(p.names)))
		for b := range a {
			trip := p.trips[a][b] + p.trips[b][a]
			if p.full {
				trip /= 2
			}
			s.trips[a][b], s.trips[b][a] = trip, trip
		}
	}
	return s, nil
}

// sitesParser has what is known of a file so far.
type sitesParser struct {
	file          string
	sheet         *sheet
	header        sheetRow
	body          []sheetRow
	columns, rows []string // their names
	names         []string // of the sites

	trips [network.MaxSites][network.MaxSites]time.Duration // by the sites of row and column; 0: missing
	full  bool                                              // two sites have values for both directions
}

func (p *sitesParser) fail(line int, format string, args ...any) error {
	return &scenarios.FileError{File: p.file, Line: line, Problem: fmt.Sprintf(format, args...)}
}

// readNames reads the names of columns and rows.
func (p *sitesParser) readNames() (err error) {
	if len(p.sheet.rows) < 2 {
		return p.fail(0, "the file has no table of %d to %d sites: its first row and column must name them, and commas, semicolons or tabs must separate the cells", sitesLeast, network.MaxSites)
	}
	p.header, p.body = p.sheet.rows[0], p.sheet.rows[1:]
	if corner := p.header.cells[0]; corner != "" && strings.EqualFold(corner, p.body[0].cells[0]) {
		p.header.cells = slices.Insert(p.header.cells, 0, "") // the header has no cell above the names of rows
	}
	for _, name := range p.header.cells[1:] {
		if p.columns, err = p.addName(p.columns, name, "column", p.header.line); err != nil {
			return err
		}
	}
	for _, row := range p.body {
		if p.rows, err = p.addName(p.rows, row.cells[0], "row", row.line); err != nil {
			return err
		}
	}
	return nil
}

// addName adds the name of a row or column to those before it.
func (p *sitesParser) addName(names []string, name, of string, line int) ([]string, error) {
	switch {
	case name == "":
		return nil, p.fail(line, "a %s has no name: the first row and the first column must name the sites", of)
	case utf8.RuneCountInString(name) > nameMost:
		return nil, p.fail(line, "the name %.*q... must have at most %d characters", nameMost, name, nameMost)
	case sim.Printable(name) != name:
		return nil, p.fail(line, "the name %q must not have control or invisible characters", name)
	case indexOf(names, name) >= 0:
		return nil, p.fail(line, "two %ss have the name %q: the table must be a matrix, with one row and one column for each site", of, name)
	case len(names) == network.MaxSites:
		return nil, p.fail(line, "%q is %s %d: the table must have %d to %d sites", name, of, len(names)+1, sitesLeast, network.MaxSites)
	}
	return append(names, name), nil
}

func indexOf(names []string, name string) int {
	return slices.IndexFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}

// matchNames finds the sites. Each has a row and a column, but a triangle may lack its empty row and
// its empty column. These are at opposite ends.
func (p *sitesParser) matchNames() error {
	lastRow, lastColumn := len(p.rows)-1, len(p.columns)-1
	lower := indexOf(p.rows, p.columns[0]) < 0 && indexOf(p.columns, p.rows[0]) >= 0 ||
		indexOf(p.columns, p.rows[lastRow]) < 0 && indexOf(p.rows, p.columns[lastColumn]) >= 0
	spareRow, spareColumn := 0, lastColumn
	if lower {
		spareRow, spareColumn = lastRow, 0
	}
	for i, name := range p.rows {
		if indexOf(p.columns, name) < 0 && i != spareRow {
			return p.fail(p.body[i].line, "%q has a row, but no column: the columns are %s", name, strings.Join(p.columns, ", "))
		}
	}
	p.names = slices.Clone(p.rows)
	for i, name := range p.columns {
		switch {
		case indexOf(p.rows, name) >= 0:
		case i != spareColumn:
			return p.fail(p.header.line, "%q has a column, but no row: the rows are %s", name, strings.Join(p.rows, ", "))
		case lower:
			p.names = slices.Insert(p.names, 0, name)
		default:
			p.names = append(p.names, name)
		}
	}
	if n := len(p.names); n < sitesLeast || n > network.MaxSites {
		return p.fail(p.header.line, "%d sites: the table must have %d to %d", n, sitesLeast, network.MaxSites)
	}
	return nil
}

// readTrips reads the cells with values.
func (p *sitesParser) readTrips() error {
	for _, row := range p.body {
		if len(row.cells) > len(p.header.cells) {
			return p.fail(row.line, "%q is behind the last column, %s: each value must be below the name of a site", row.cells[len(row.cells)-1], p.columns[len(p.columns)-1])
		}
		a := indexOf(p.names, row.cells[0])
		for i, column := range p.columns {
			b := indexOf(p.names, column)
			if a == b {
				continue
			}
			trip, problem := parseTrip(row.cell(i+1), p.sheet.separator)
			if problem != "" {
				return p.fail(row.line, "the round trip from %s to %s is %.*q: %s", p.names[a], p.names[b], nameMost, row.cell(i+1), problem)
			}
			if back := p.trips[b][a]; min(trip, back) > 0 && max(trip, back) > 2*min(trip, back)+5*time.Millisecond {
				return p.fail(row.line, "the round trip from %s to %s is %v, but that from %[2]s to %[1]s is %[4]v: both must be about the same", p.names[a], p.names[b], trip, back)
			}
			p.trips[a][b] = trip
			p.full = p.full || trip > 0 && p.trips[b][a] > 0
		}
	}
	return nil
}

// findMissing names the first cell that must have a value and is empty.
func (p *sitesParser) findMissing() error {
	above := 0 // how many more values are above the diagonal than below it
	for a := range p.names {
		for b := range a {
			above += int(min(p.trips[b][a], 1) - min(p.trips[a][b], 1))
		}
	}
	for a, from := range p.names {
		line := p.header.line
		if row := indexOf(p.rows, from); row >= 0 {
			line = p.body[row].line
		}
		for b, to := range p.names {
			inTriangle := (a < b) == (above >= 0)
			if a != b && p.trips[a][b] == 0 && (p.full || inTriangle && p.trips[b][a] == 0) {
				return p.fail(line, "the round trip from %s to %s is missing: the table must have all values, or all of one triangle", from, to)
			}
		}
	}
	return nil
}

var (
	// tripCell matches a number with a decimal point or comma, and a unit.
	tripCell = regexp.MustCompile(`^([-+]?(?:\d+[.,]?\d*|[.,]\d+)(?:e[-+]?\d+)?) ?(ms|msec|s|us|µs|μs)?$`)
	// grouped matches a number whose comma may separate thousands.
	grouped = regexp.MustCompile(`^[1-9]\d{0,2},\d{3}$`)
)

// parseTrip returns the round trip in a cell, or 0 if the cell has no value.
func parseTrip(cell string, separator rune) (trip time.Duration, problem string) {
	cell = strings.ToLower(strings.ReplaceAll(cell, "−", "-"))
	if slices.Contains([]string{"", "-", "--", "–", "—", "x", "na", "n/a", "#n/a", "nan", "null"}, cell) {
		return 0, ""
	}
	m := tripCell.FindStringSubmatch(cell)
	switch {
	case m == nil:
		return 0, "it must be a number of milliseconds, like 20 or 20.5 ms"
	case separator == ',' && grouped.MatchString(m[1]):
		return 0, "the comma may separate thousands or decimals: write a decimal point"
	}
	unit := time.Millisecond
	switch m[2] {
	case "s":
		unit = time.Second
	case "us", "µs", "μs":
		unit = time.Microsecond
	}
	number, _ := strconv.ParseFloat(strings.Replace(m[1], ",", ".", 1), 64) // infinite if it is too large
	switch exact := math.Round(number * float64(unit)); {
	case exact < 0:
		return 0, "it must not be negative"
	case exact == 0:
		return 0, "it must be above 0; the other half of a triangle must be empty"
	case exact < float64(tripLeast) || exact > float64(tripMost):
		return 0, fmt.Sprintf("it must be %v to %v; a number without a unit means milliseconds", tripLeast, tripMost)
	default:
		return time.Duration(exact), ""
	}
}
