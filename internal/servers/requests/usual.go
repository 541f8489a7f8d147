package requests

import (
	"regexp"
	"strings"
)

// The words in this file never lead to a pass. A read without its result is a wrong value, or makes its run inconclusive.

// usualFields has the fields of JSON that good answers to reads have had. Such a field is not an error, whatever its name.
type usualFields map[string]bool

var (
	// jsonField matches a name and its value, also in a document that is cut off. Of a nested value it has only an empty one.
	jsonField  = regexp.MustCompile(`"([^"\\]*)"\s*:\s*("(?:[^"\\]|\\.)*"|\[\s*\]|\{\s*\}|[\w.+-]*)`)
	emptyValue = regexp.MustCompile(`^(""|null|false|0|\[\s*\])$`)
	hasDigit   = regexp.MustCompile(`\w*\d\w*`)
	saysError  = regexp.MustCompile(`Err|(?i:(\b|_)err|error|fail|lead|time\W?d?[\W_]?out|unavailable)`)
)

// learn takes a good answer.
func (u usualFields) learn(text string) {
	for _, field := range jsonField.FindAllString(text, -1) {
		u[formOf(field)] = true
	}
}

// namesError reports whether an answer names an error outside of the usual fields.
func (u usualFields) namesError(text string) bool {
	return saysError.MatchString(jsonField.ReplaceAllStringFunc(text, func(field string) string {
		if form := formOf(field); form == "" || u[form] {
			return ""
		}
		return field
	}))
}

// formOf returns a field without the parts that change between good answers: the leader, and the ids in a text. So
// "error":"busy" differs from "error":"none", and "leader":"" from "leader":"n1". It returns "" for a field such as "error":null.
func formOf(field string) string {
	parts := jsonField.FindStringSubmatch(field)
	name, value := parts[1], parts[2]
	isEmpty, aboutLeader := emptyValue.MatchString(value), strings.Contains(strings.ToLower(name), "lead")
	switch {
	case isEmpty && !aboutLeader:
		return ""
	case !isEmpty && aboutLeader:
		return name
	case strings.HasPrefix(value, `"`):
		value = hasDigit.ReplaceAllString(value, "#")
	}
	return name + ":" + value
}
