package gotest

// The process does not report the sleeps of a goroutine that a test starts. The stacks before and after a pause show them.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"time"

	"raftsim/internal/engine/native"
)

// sleepsBesideTest returns the ends of such sleeps before a failure. It leaves out a goroutine that calls the tested code
// afterwards, because a longer sleep would also hide a race with that call.
func (t *trace) sleepsBesideTest(s *System, failure time.Duration) (wakes []passage) {
	previous, isCertain := map[uint64]passage{}, map[*native.Place]bool{}
	for _, p := range t.passages {
		if p.At > failure+turn {
			break
		}
		before := previous[p.Goroutine]
		previous[p.Goroutine] = p
		if p.At-before.resumes() > margin && !p.isOfTest() {
			place, sleep := p.Stack.SleepSince(before.Stack)
			if _, isKnown := isCertain[place]; !isKnown && place != nil {
				isCertain[place] = s.alwaysMakes(sleep.Calls())
			}
			if isCertain[place] {
				wake := p.Passage
				wake.Place = place
				wakes = append(wakes, passage{Passage: wake})
			}
		}
		isOwn := func(wake passage) bool { return wake.Goroutine == p.Goroutine }
		if slices.ContainsFunc(wakes, isOwn) && slices.ContainsFunc(p.Stack.Calls(), s.isTested) {
			wakes = slices.DeleteFunc(wakes, isOwn)
		}
	}
	return wakes
}

// alwaysMakes reports whether test code has all the calls, outside the branches and loops of their functions.
func (s *System) alwaysMakes(calls []native.Call) bool {
	for _, c := range calls {
		if s.isTested(c) || isConditional(s.module.fileOf(c.File), c.Line) {
			return false
		}
	}
	return len(calls) > 0
}

// isConditional reports whether a line may be in a branch or loop of its function.
func isConditional(source []byte, line int) (is bool) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", string(source), parser.SkipObjectResolution)
	if err != nil {
		return true
	}
	for node := range ast.Preorder(file) {
		first, last := files.Position(node.Pos()).Line, files.Position(node.End()).Line
		switch node.(type) {
		case *ast.FuncLit:
			is = is && (line <= first || line >= last)
		case *ast.IfStmt, *ast.CaseClause, *ast.CommClause, *ast.ForStmt, *ast.RangeStmt:
			is = is || first <= line && line <= last
		}
	}
	return is
}
