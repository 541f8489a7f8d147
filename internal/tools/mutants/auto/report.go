package auto

import "time"

// Report is the result of a test.
type Report struct {
	Mutants   int           `json:"mutants"`  // in the packages
	Left      int           `json:"left_out"` // because they do not compile
	Results   []Result      `json:"results"`
	Untried   int           `json:"untried"`           // because of an interrupt
	Unmatched []Harmless    `json:"unmatched"`         // entries of the list of harmless mutants that match none
	Time      time.Duration `json:"budget_ns"`         // CPU time of each mutant whose runs differ
	Runs      uint64        `json:"runs"`              // compared with the original
	File      string        `json:"file"`              // with the results
	Program   string        `json:"program,omitempty"` // with Config.Keep
}

// Count returns the number of results of a class in a package; "": in all packages. Harmless
// mutants that no judge saw do not count.
func (r *Report) Count(pkg string, class Class) (n int) {
	for i := range r.Results {
		if one := &r.Results[i]; one.Class == class && (pkg == "" || one.Package == pkg) && !one.Excused() {
			n++
		}
	}
	return n
}

// CountExcused returns the number of harmless mutants that no judge saw.
func (r *Report) CountExcused(pkg string) (n int) {
	for i := range r.Results {
		if one := &r.Results[i]; one.Excused() && (pkg == "" || one.Package == pkg) {
			n++
		}
	}
	return n
}

// Excused reports whether no judge saw the mutant, and the list of harmless mutants says why.
func (r *Result) Excused() bool { return r.Harmless != "" && (r.Class == NotSeen || r.Class == Failed) }

// OK reports whether judges saw all mutants that change runs, except for harmless ones.
func (r *Report) OK() bool {
	return r.Count("", NotSeen) == 0 && r.Count("", Failed) == 0
}
