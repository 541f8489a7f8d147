// Package auto tests the judges with mutants that package derive makes from the syntax tree.
//
// One program contains all mutants. First, the program makes the runs of the original, and notes
// which mutants each run could have changed. Then a process of its own tests each mutant in those
// runs, until a judge speaks or the budget is used up. The result is one of six classes ([Class]).
//
// Each result is a line in a file. A second start reads it, and tests only the other mutants.
package auto
