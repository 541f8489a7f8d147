package measure

import (
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode"

	"raftsim/scenarios"
)

// sheet has the cells of a file that a spreadsheet has saved.
type sheet struct {
	separator rune
	rows      []sheetRow
}

// sheetRow is a row that is not empty. Its last cell is not empty either.
type sheetRow struct {
	line  int
	cells []string
}

// cell returns the text of a cell, or "" behind the last one.
func (r sheetRow) cell(i int) string {
	if i < len(r.cells) {
		return r.cells[i]
	}
	return ""
}

// filled returns the number of cells that are not empty.
func (r sheetRow) filled() int {
	return len(slices.DeleteFunc(slices.Clone(r.cells), func(c string) bool { return c == "" }))
}

// parseSheet splits a file into cells. It leaves out empty rows and columns, lines that begin with #,
// and titles above the table. Errors are *scenarios.FileError.
func parseSheet(file string, data []byte) (*sheet, error) {
	if head := string(data[:min(len(data), 4)]); head == "PK\x03\x04" || head == "\xd0\xcf\x11\xe0" {
		return nil, &scenarios.FileError{File: file, Problem: "the file is a workbook or an archive: save the table as CSV"}
	}
	text, err := scenarios.DecodeText(file, data)
	if err != nil {
		return nil, err
	}
	// A program that writes CR LF through a text stream of Windows ends its lines with two CRs.
	text = strings.ReplaceAll(text, "\r", "")
	s := &sheet{separator: separatorOf(text)}
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.Comment, r.FieldsPerRecord, r.LazyQuotes = s.separator, '#', -1, true
	r.TrimLeadingSpace = s.separator != '\t' // it would take the tabs of empty cells for space
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, &scenarios.FileError{File: file, Problem: err.Error()}
		}
		row := sheetRow{cells: cells}
		row.line, _ = r.FieldPos(0)
		for i, cell := range cells {
			if strings.Contains(cell, "\n") && strings.ContainsRune(cell, s.separator) {
				return nil, &scenarios.FileError{File: file, Line: row.line, Problem: "a cell in quotes must end with a quote, right before the next cell"}
			}
			cells[i] = strings.Join(strings.FieldsFunc(cell, blank), " ")
		}
		for len(row.cells) > 0 && row.cells[len(row.cells)-1] == "" {
			row.cells = row.cells[:len(row.cells)-1]
		}
		if filled := row.filled(); filled > 1 || filled == 1 && len(s.rows) > 0 {
			s.rows = append(s.rows, row)
		}
	}
	s.dropEmptyColumns()
	return s, nil
}

// blank reports whether a character is a space or invisible.
func blank(r rune) bool { return unicode.IsSpace(r) || r == '\u200b' || r == '\ufeff' }

// separatorOf returns the first separator that at least half of the lines have. A comma comes last,
// because it can also be a decimal mark.
func separatorOf(text string) rune {
	for _, separator := range "\t;|" {
		with, all := 0, 0
		for line := range strings.Lines(text) {
			if strings.TrimSpace(line) != "" && line[0] != '#' {
				all++
				if strings.ContainsRune(line, separator) && (separator != '\t' || !padded(line)) {
					with++
				}
			}
		}
		if with > 0 && 2*with >= all {
			return separator
		}
	}
	return ','
}

// padded reports whether tabs only align the cells of a line that has another separator.
func padded(line string) bool { return strings.Contains(line, ",\t") || strings.Contains(line, ";\t") }

// dropEmptyColumns removes the columns that are empty in all rows.
func (s *sheet) dropEmptyColumns() {
	used := map[int]bool{}
	for _, row := range s.rows {
		for i, cell := range row.cells {
			if cell != "" {
				used[i] = true
			}
		}
	}
	for n, row := range s.rows {
		var kept []string
		for i, cell := range row.cells {
			if used[i] {
				kept = append(kept, cell)
			}
		}
		s.rows[n].cells = kept
	}
}
