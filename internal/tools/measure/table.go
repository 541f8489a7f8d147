package measure

import (
	"fmt"
	"time"
)

// Unit is the unit of a column's numbers.
type Unit string

const (
	Nanoseconds Unit = "ns" // of virtual time, printed in milliseconds
	PerSecond   Unit = "per_second"
	Count       Unit = "count"
	Hundredths  Unit = "hundredths" // hundredths of one, printed with two decimals
)

// Column is one figure of all rows.
type Column struct {
	Name    string `json:"name"`
	Heading string `json:"-"` // instead of Name in the text; "" for Name
	Unit    Unit   `json:"unit"`
	Bar     bool   `json:"-"` // the text has a bar for each value
	Below   bool   `json:"-"` // in the text, this column and the next ones stand below the earlier ones
}

// Row has the figures of one variant. -1 means that a figure is missing.
type Row struct {
	Name   string  `json:"name"`
	Values []int64 `json:"values"`
}

// Table has the results of a measurement. Model describes the simulated world, which the figures
// depend on.
type Table struct {
	Name    string   `json:"name"`
	Seed    uint64   `json:"seed"`
	Title   string   `json:"title"`
	Model   []string `json:"model"`
	Columns []Column `json:"columns"`
	Rows    []Row    `json:"rows"`
	Notes   []string `json:"notes,omitempty"`
}

// Value returns the figure with these names of row and column. It panics if it does not exist.
func (t *Table) Value(row, column string) int64 {
	for _, r := range t.Rows {
		for i, c := range t.Columns {
			if r.Name == row && c.Name == column {
				return r.Values[i]
			}
		}
	}
	panic(fmt.Sprintf("measure: table %s has no %q in column %q", t.Name, row, column))
}

// text formats a number of this unit.
func (u Unit) text(v int64) string {
	switch {
	case v < 0:
		return "-"
	case u == Nanoseconds:
		tenth := (v + int64(5*time.Microsecond)) / int64(10*time.Microsecond)
		return fmt.Sprintf("%d.%02d", tenth/100, tenth%100)
	case u == Hundredths:
		return fmt.Sprintf("%d.%02d", v/100, v%100)
	}
	return fmt.Sprint(v)
}
