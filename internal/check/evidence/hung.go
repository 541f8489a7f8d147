package evidence

import "strings"

// HungTests returns the Go tests in which a run did not end. Seed files and stores of commit 57fe1b96 and earlier have only a text:
//
//	the run did not end within 5s; it is in TestA, TestB/x, at m.loop (a_test.go:8)
func HungTests(text string) (tests []string) {
	_, rest, _ := strings.Cut(strings.Join(strings.Fields(text), " "), "the run did not end within ")
	_, rest, _ = strings.Cut(rest, "; it is in ")
	for word := range strings.FieldsSeq(rest) {
		if !strings.HasPrefix(word, "Test") && !strings.HasPrefix(word, "Example") && !strings.HasPrefix(word, "Fuzz") {
			break
		}
		if last := len(word) - 1; strings.ContainsAny(word[last:], ",;.") {
			word = word[:last]
		}
		tests = append(tests, word)
	}
	return tests
}
