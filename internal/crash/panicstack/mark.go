package panicstack

import (
	"iter"
	"slices"
	"strings"
)

// Mark names the first two functions of a stack, for the mark of a violation: "in log.term, called by Raft.step".
// It leaves out all that an unrelated edit can change: files, lines, folders, and the numbers of closures.
// lines is in the format of Lines. Mark skips package runtime, and the lines for which skip is true.
func Mark(lines []string, skip func(line string) bool) string {
	var names []string
	for name := range Functions(lines, skip) {
		if len(names) < 2 && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "in " + strings.Join(names, ", called by ")
}

// Functions yields each function of a stack that Mark does not skip: its name, and its closure, like ".func1", or "".
func Functions(lines []string, skip func(line string) bool) iter.Seq2[string, string] {
	return func(yield func(name, closure string) bool) {
		for lines := lines; len(lines) > 1 && lines[0] != "" && !strings.HasPrefix(lines[0], "created by "); lines = lines[2:] {
			if strings.HasPrefix(lines[0], "runtime.") || strings.HasPrefix(lines[0], "internal/") || strings.HasPrefix(lines[0], "panic(") || skip != nil && skip(lines[0]) {
				continue
			}
			if name, closure := functionName(lines[0]); name != "" && !yield(name, closure) {
				return
			}
		}
	}
}

// NameWithClosure returns the name of a function as Functions does. It keeps the number of a closure, because the handlers of a
// server are often closures of one function.
func NameWithClosure(function string) string {
	for name, closure := range Functions([]string{function + "()", ""}, nil) {
		if strings.HasPrefix(closure, ".func") {
			return name + closure
		}
		return name
	}
	return function
}

// functionName returns "Raft.step" and ".func1" for "a/raft.(*Raft).step.func1(0x1)", and "raft.open" for a function without a receiver.
func functionName(line string) (name, closure string) {
	name = line[:max(strings.LastIndexByte(line, '('), 0)]
	name = strings.NewReplacer("[...]", "", "(*", "", ")", "").Replace(name[strings.LastIndexByte(name, '/')+1:])
	parts := strings.Split(name, ".")
	for i := range parts {
		parts[i], _, _ = strings.Cut(parts[i], "-") // the body of a loop over a function
		if word := strings.TrimRight(parts[i], "0123456789"); i > 0 && word != parts[i] && (word == "func" || word == "gowrap" || word == "deferwrap" || word == "") {
			parts, closure = parts[:i], "."+parts[i]
			break
		}
	}
	// The name of an inlined closure begins with the functions that it was inlined into.
	return strings.Join(parts[max(len(parts)-2, 0):], "."), closure
}

// gistWords is the most words of a gist.
const gistWords = 8

// Gist returns the first words of the first line of a message without its values: words with digits or other
// signs, and text in quotes or brackets.
func Gist(message string) string {
	message, _, _ = strings.Cut(strings.TrimSpace(OneWording(message)), "\n")
	var words []string
	closing := ""
	for word := range strings.FieldsSeq(message) {
		word = strings.TrimRight(word, ":,;.!")
		if at := strings.IndexAny(word, `"[{(`); closing == "" && at >= 0 {
			closing, word = map[byte]string{'"': `"`, '[': "]", '{': "}", '(': ")"}[word[at]], word[at+1:]
		}
		if closing != "" {
			if strings.Contains(word, closing) {
				closing = ""
			}
			continue
		}
		plain := !strings.ContainsFunc(word, func(r rune) bool { return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && r != '-' && r != '\'' })
		if plain && strings.Trim(word, "-'") != "" && len(word) <= 24 && len(words) < gistWords {
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}

// WithoutFolders returns a function with the last element of its import path. A major version keeps its module: "badger/v4.Open".
func WithoutFolders(function string) string {
	beforeTypes, _, _ := strings.Cut(function, "[")
	start := strings.LastIndexByte(beforeTypes, '/') + 1
	pkg, _, _ := strings.Cut(function[start:], ".")
	isVersion := len(pkg) > 1 && strings.TrimRight(pkg, "0123456789") == "v"
	if isVersion && start > 0 {
		start = strings.LastIndexByte(function[:start-1], '/') + 1
	}
	return function[start:]
}
