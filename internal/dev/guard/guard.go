// Package guard checks that the deterministic packages of a module stay deterministic: their
// results follow from their inputs, on any machine and with any GOMAXPROCS. It is for tests only,
// and runs the go command.
//
// A package passes if its files, apart from tests,
//
//   - import only packages of an allow-list, so that a new source of chance needs a decision,
//   - do not read a clock, start a goroutine, use a channel or select,
//   - do not loop over a map,
//   - do not compute with floats, which some compilers round differently because they fuse a
//     multiplication with an addition,
//   - keep no state in package-level variables, which one run would pass on to the next,
//   - do not print addresses,
//   - do not depend on the width of a machine word through a function or constant made for that
//     width,
//   - exist on all platforms.
//
// The guard reads source text and types. It judges a dependency by the allow-list and not by its
// source. It does not notice a result that depends on the order of equal elements after sorting, on
// allocation, or on the depth of recursion.
package guard

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
)

// These are the names of the rules, as in Finding.Rule.
const (
	RuleImport     = "import"      // an import outside the allow-list
	RuleLayer      = "layer"       // an import of a package of this module that the table does not allow
	RuleRoom       = "room"        // a package of this module that is not in the table
	RuleSingleFile = "single-file" // an import reserved for one file, in another
	RuleBuild      = "build"       // a file that is not compiled everywhere
	RuleClock      = "clock"       // the time of day, timers, sleeping
	RuleGoroutine  = "goroutine"
	RuleSelect     = "select"
	RuleChannel    = "channel"
	RuleMapRange   = "map-range"
	RuleFloat      = "float"
	RuleGlobal     = "global"   // a package-level variable that can change
	RuleFunction   = "function" // a function of an allowed package that is not deterministic
	RuleWidth      = "width"    // a value that differs between 32 and 64 bits by design
	RuleAddress    = "address"  // text that contains a memory address
)

// Rules says what is allowed. Package names are relative to the module: "raft/quorum", or "." for
// the module's root. The zero value allows no imports.
type Rules struct {
	// Imports are the packages that every checked package may import. Packages of the module itself
	// belong into Layers.
	Imports []string

	// PackageImports are further imports that a single package may use.
	PackageImports map[string][]string

	// SingleFileImports maps an import path to the only file under dir that may import it
	// (slash-separated, relative to dir). The rule includes tests and nested modules, but not
	// folders called testdata. The import must also be in one of the lists above.
	SingleFileImports map[string]string

	// Layers has, for every package of the module, the packages of the module that its non-test
	// files may import. A package without an entry is a finding. If Layers is nil, layers are not
	// checked.
	Layers map[string][]string
}

// Finding is one place that breaks a rule.
type Finding struct {
	Pos    token.Position // Filename is slash-separated and relative to the checked directory
	Rule   string
	Detail string
}

// String returns "file:line: rule: detail".
func (f Finding) String() string {
	return fmt.Sprintf("%s:%d: %s: %s", f.Pos.Filename, f.Pos.Line, f.Rule, f.Detail)
}

// Check loads the packages of the module at dir that match the patterns ("./sim", "./raft/..."). It
// returns the findings in their non-test files, ordered by file and line, with at most one per
// line, rule and detail. It checks Layers and SingleFileImports in the whole tree under dir, for
// all patterns.
//
// It returns an error if a package does not exist or does not compile. It runs "go list -export"
// once, which compiles the packages that are not cached, and type-checks each matched package once.
func Check(dir string, patterns []string, rules Rules) ([]Finding, error) {
	packages, err := load(dir, patterns)
	if err != nil {
		return nil, err
	}
	var out report
	for _, p := range packages {
		checkBuild(p, &out)
		checkImports(p, rules, &out)
		checkSource(p, &out)
		checkGlobals(p, &out)
		checkAddresses(p, &out)
	}
	if err := checkTree(dir, rules, &out); err != nil {
		return nil, err
	}
	return out.sorted(), nil
}

// report collects findings.
type report struct{ findings []Finding }

func (r *report) add(pos token.Position, rule, format string, args ...any) {
	r.findings = append(r.findings, Finding{Pos: pos, Rule: rule, Detail: fmt.Sprintf(format, args...)})
}

// sorted orders the findings and removes repetitions on the same line.
func (r *report) sorted() []Finding {
	slices.SortStableFunc(r.findings, func(a, b Finding) int {
		return cmp.Or(
			cmp.Compare(a.Pos.Filename, b.Pos.Filename),
			cmp.Compare(a.Pos.Line, b.Pos.Line),
			cmp.Compare(a.Rule, b.Rule),
			cmp.Compare(a.Detail, b.Detail),
		)
	})
	return slices.CompactFunc(r.findings, func(a, b Finding) bool { return a.String() == b.String() })
}
