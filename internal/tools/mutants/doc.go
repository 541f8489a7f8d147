// Package mutants tests the judges. It plants a known bug in a copy of the program, lets the copy
// run scenarios, and reports whether a judge noticed the bug, and after how much work.
//
// A mutant is a patch file: a unified diff of this source tree, as git diff writes it. A header
// before the diff may say what the bug breaks ([Header]). The changed files are in a temporary
// folder, and the compiler reads them in place of the originals (the -overlay flag of go build).
// Nothing in the tree changes, and no flag or build tag of the program can switch on a bug. Tests
// may read the source, so a Go test that must show a bug runs in a changed copy of the whole tree.
// The test must pass in a copy without the bug.
//
// A mutant is caught if a run breaks a property or rule that its header or the Config names. Other
// broken rules are reported and do not count: a judge that only notices later damage has not found
// the bug. The program without a bug runs too, and must break no rule.
//
// The table scenarios/REQUIREMENTS.md says what users of Raft ask of it. Each row names a scenario,
// counters, a judge and a mutant ([ReadRequirements]). A test runs the scenarios and looks at the
// counters. With Config.Requirements, each mutant must be caught by the judge of its row.
package mutants
