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
// same callee in main.serve.
type Stack []string

const calledBySign = " < "

// StackOf leaves out the repetitions of a recursion.
func StackOf(frames []Frame) (s Stack) {
	for _, f := range frames {
		name := Listed(f.name())
		if f.EarlierCalls > 0 {
			name += fmt.Sprint("#", f.EarlierCalls+1)
		}
		if !slices.Contains(s, name) {
			s = append(s, name)
		}
	}
	return s
}

// StackOfFunctions is StackOf for the full names in a traceback.
func StackOfFunctions(functions []string) Stack {
	var frames []Frame
	for _, full := range functions {
		frames = append(frames, frameOf(full))
	}
	return StackOf(frames)
}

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

// functionsLike returns the full names of the function in an element of a Stack, or of the one around it, and of its closures.
func functionsLike(p Program, element string) []string {
	base := baseOf(element)
	return slices.DeleteFunc(p.FunctionNames(lastWord(base)), func(full string) bool { return baseOf(shortName(full)) != base })
}

func shortName(full string) string { return Listed(frameOf(full).name()) }

func frameOf(full string) Frame {
	slash := strings.LastIndexByte(strings.Split(full, "[")[0], '/') + 1
	dot := max(0, strings.IndexByte(full[slash:], '.'))
	return Frame{Package: full[:slash+dot], Function: full}
}

// functionOf returns an element of a Stack without the number of its call.
func functionOf(element string) string {
	function, _, _ := strings.Cut(element, "#")
	return function
}

// baseOf returns the function of an element, or the one around its closure.
func baseOf(element string) string {
	function := functionOf(element)
	if around, isClosure := strings.CutSuffix(strings.TrimRight(function, "0123456789"), ".func"); isClosure {
		return around
	}
	return function
}

func lastWord(function string) string { return function[strings.LastIndexByte(function, '.')+1:] }

// OtherPaths returns the paths that a program has beside a stack, and that it could be mistaken for: a caller also calls an
// inner function directly, or another closure has the same call.
func (s Stack) OtherPaths(p Program) (others []Stack) {
	for outer := 1; outer < len(s); outer++ {
		for _, full := range functionsLike(p, s[outer]) {
			caller := shortName(full)
			isSame := caller == functionOf(s[outer])
			for _, callee := range p.Callees(full) {
				inner := slices.IndexFunc(s[:outer], func(element string) bool { return functionOf(element) == shortName(callee) })
				isOwnCall := isSame && inner == outer-1
				if inner >= 0 && !isOwnCall {
					others = append(others, slices.Concat(s[:inner+1], Stack{caller}, s[outer+1:]))
				}
			}
		}
	}
	return others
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

// differInClosure reports whether two elements differ only in the names that the compiler has given to their closures. Such a
// name has a number, and can begin with a function into which the closure was inlined.
func differInClosure(a, b string) bool {
	areClosures := baseOf(a) != functionOf(a) && baseOf(b) != functionOf(b)
	haveSameCall := strings.TrimPrefix(a, functionOf(a)) == strings.TrimPrefix(b, functionOf(b))
	return areClosures && haveSameCall && lastWord(baseOf(a)) == lastWord(baseOf(b))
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
