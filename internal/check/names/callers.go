package names

// One name can stand for two bugs, if two functions share a helper. So an entry also lists the stacks that led to the call.
//
// A stack with a further function is either the listed one with a new wrapper, or a second path with its own bug. It is the
// second path if the program still has one that is closer to the listed stack. So each listed stack covers only the closest path.

import (
	"fmt"
	"slices"
	"strings"
)

// Stack has the functions outside the standard libraries, the innermost first. "main.serve#2" is the second call of the
// same callee in main.serve, and "main.main.func#2" the second one in the closures of main.main. A closure keeps the number that the
// compiler has given it only if its call is indirect.
type Stack []string

const calledBySign = " < "

// StackOf leaves out the repetitions of a recursion.
func StackOf(frames []Frame, p Program) (s Stack) {
	for _, f := range frames {
		name := nameIn(p, f.Function)
		if !f.IsIndirect && baseOf(name) != name {
			name = baseOf(name) + closureSign
		}
		if f.Call > 1 {
			name += fmt.Sprint("#", f.Call)
		}
		if !slices.Contains(s, name) {
			s = append(s, name)
		}
	}
	return s
}

const closureSign = ".func"

// String returns a text like "main.store < main.put".
func (s Stack) String() string { return strings.Join(s, calledBySign) }

func stacksIn(texts []string) (all []Stack) {
	for _, text := range texts {
		all = append(all, strings.Split(text, calledBySign))
	}
	return all
}

// Program knows the functions of a build.
type Program interface {
	// FunctionNames returns the full names of all functions that contain a word, also of those that are only inlined.
	FunctionNames(word string) []string
	// Callees returns the full names of the functions that one calls directly.
	Callees(function string) []string
}

// splitFunction returns "x.org/" and "a.DB.put" for "x.org/a.(*DB).put".
func splitFunction(full string) (folder, name string) {
	slash := strings.LastIndexByte(strings.Split(full, "[")[0], '/') + 1
	pkg, _, _ := strings.Cut(full[slash:], ".")
	name = Frame{Package: full[:slash] + pkg, Function: full}.name()
	pkg = strings.ReplaceAll(pkg, "-", "_")
	return full[:slash], Listed(pkg + "." + strings.TrimPrefix(name, pkg+"."))
}

// nameIn returns the name of a function with its package. It has the whole import path if another package has the same name.
func nameIn(p Program, full string) string {
	folder, name := splitFunction(full)
	for _, twin := range functionsLike(p, name) {
		if other, _ := splitFunction(twin); other != folder {
			return folder + name
		}
	}
	return name
}

// functionsLike returns the full names of the function in an element of a Stack or in the name of a finding, and of its closures.
func functionsLike(p Program, element string) []string {
	base := baseOf(element)
	return slices.DeleteFunc(p.FunctionNames(lastWord(base)), func(full string) bool {
		folder, name := splitFunction(full)
		_, method, _ := strings.Cut(baseOf(name), ".")
		return !slices.Contains([]string{folder + baseOf(name), baseOf(name), method}, base)
	})
}

// functionOf returns an element of a Stack without the number of its call.
func functionOf(element string) string {
	function, _, _ := strings.Cut(element, "#")
	return function
}

// baseOf returns the function of an element, or the one around its closure.
func baseOf(element string) string {
	function := functionOf(element)
	if around, isClosure := strings.CutSuffix(strings.TrimRight(function, "0123456789"), closureSign); isClosure {
		return around
	}
	return function
}

func lastWord(function string) string { return function[strings.LastIndexByte(function, '.')+1:] }

// OtherPaths returns the paths that a program has beside a stack, and that it could be mistaken for: a caller also calls an
// inner function directly, or has the same call both inside and outside a closure.
func (s Stack) OtherPaths(p Program) (others []Stack) {
	for outer := 1; outer < len(s); outer++ {
		for _, full := range functionsLike(p, s[outer]) {
			for _, callee := range p.Callees(full) {
				inner := slices.IndexFunc(s[:outer], func(element string) bool { return isNamed(element, callee) })
				if inner < 0 {
					continue
				}
				caller := StackOf([]Frame{{Function: full, Call: 1}}, p)
				isOwnCall := inner == outer-1 && caller[0] == functionOf(s[outer])
				if !isOwnCall {
					others = append(others, slices.Concat(s[:inner+1], caller, s[outer+1:]))
				}
			}
		}
	}
	return others
}

func isNamed(element, full string) bool {
	folder, name := splitFunction(full)
	return functionOf(element) == name || functionOf(element) == folder+name
}

// Lookalikes returns the paths that could cover a stack of a deadlock, although they differ between its locks. A deadlock shows
// only its own stacks, so nothing else tells a wrapper there from a second path.
func (s Stack) Lookalikes(deadlock []Stack, p Program) (others []Stack) {
	fork := s.forkIn(deadlock)
	for at := 0; at <= fork && at < len(s); at++ {
		if 0 < at && at < fork {
			others = append(others, slices.Concat(s[:at], s[at+1:]))
		}
		function := functionOf(s[at])
		if isNumbered := function != baseOf(function) && function != baseOf(function)+closureSign; isNumbered {
			for _, sibling := range functionsLike(p, function) {
				others = append(others, slices.Concat(s[:at], Stack{nameIn(p, sibling) + strings.TrimPrefix(s[at], function)}, s[at+1:]))
			}
		}
	}
	return others
}

// forkIn returns the position of the innermost function from which on another stack has the same callers, or the last position.
func (s Stack) forkIn(all []Stack) int {
	shared := 1
	for _, other := range all {
		count := 0
		for count < min(len(s), len(other)) && functionOf(s[len(s)-1-count]) == functionOf(other[len(other)-1-count]) {
			count++
		}
		if !slices.Equal(s, other) {
			shared = max(shared, count)
		}
	}
	return len(s) - shared
}

// These are the costs of the edits that turn a listed stack into another one.
const (
	costOfNumber  = 1 // of a closure
	costOfWrapper = 2
	costOfRemoval = 1000 // of an outermost function
)

// distanceTo returns the cost of the edits that lead to another stack. It returns false if no harmless edits do that.
func (s Stack) distanceTo(other Stack) (cost int, isNear bool) {
	matched, hasWrapper := 0, false
	for _, element := range other {
		switch {
		case matched < len(s) && element == s[matched]:
			matched++
		case matched < len(s) && differInClosure(element, s[matched]):
			matched++
			cost += costOfNumber
		case matched == 0:
			return 0, false
		default:
			hasWrapper = true
			cost += costOfWrapper
		}
	}
	removed := len(s) - matched
	return cost + removed*costOfRemoval, removed == 0 || !hasWrapper
}

// differInClosure reports whether two elements are one function, or closures of it. The name of a closure can begin with a
// function into which it was inlined.
func differInClosure(a, b string) bool {
	areClosures := baseOf(a) != functionOf(a) && baseOf(b) != functionOf(b)
	haveSameCall := strings.TrimPrefix(a, functionOf(a)) == strings.TrimPrefix(b, functionOf(b))
	return haveSameCall && (baseOf(a) == baseOf(b) || areClosures && isInlinedCopy(baseOf(a), baseOf(b)))
}

// isInlinedCopy is true for "a.counted" and "a.Run.counted", in any order.
func isInlinedCopy(a, b string) bool {
	pkgA, restA, _ := strings.Cut(a, ".")
	pkgB, restB, _ := strings.Cut(b, ".")
	return pkgA == pkgB && (restA == lastWord(restB) || restB == lastWord(restA))
}

// closestIn returns the one path that is nearer to a listed stack than all others, or nil.
func (s Stack) closestIn(paths []Stack) (closest Stack) {
	least := -1
	for _, path := range paths {
		switch cost, isNear := s.distanceTo(path); {
		case !isNear:
		case least < 0 || cost < least:
			closest, least = path, cost
		case cost == least:
			closest = nil
		}
	}
	return closest
}

// newCallers returns the seen stacks that no listed one covers. The program also has the other paths.
func newCallers(listed, seen, others []string) []string {
	paths, uncovered := stacksIn(Union(seen, others)), slices.Clone(seen)
	for _, s := range stacksIn(listed) {
		closest := s.closestIn(paths).String()
		uncovered = slices.DeleteFunc(uncovered, func(text string) bool { return text == closest })
	}
	return uncovered
}
