package requests

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
)

// ErrUnclosed is an error of Expand.
var ErrUnclosed = errors.New("a ${ has no }")

// Expand replaces each ${WORD REST} in a text by what lookUp returns. It gets the word in lower case, up to a colon. $${ is a plain ${.
func Expand(text string, lookUp func(word, rest string) (string, error)) (string, error) {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, "${")
		out.WriteString(before)
		if !found {
			return out.String(), nil
		}
		if strings.HasSuffix(before, "$") {
			out.WriteByte('{')
			text = after
			continue
		}
		end := closingBrace(after)
		if end < 0 {
			return "", ErrUnclosed
		}
		word, rest, _ := strings.Cut(strings.TrimSpace(after[:end]), " ")
		lower, _, _ := strings.Cut(word, ":")
		value, err := lookUp(strings.ToLower(lower)+word[len(lower):], strings.TrimSpace(rest))
		if err != nil {
			return "", err
		}
		out.WriteString(value)
		text = after[end+1:]
	}
}

// closingBrace returns the position of the first } that has no { before it, or -1.
func closingBrace(text string) int {
	open := 0
	for i, c := range text {
		switch {
		case c == '{':
			open++
		case c == '}' && open == 0:
			return i
		case c == '}':
			open--
		}
	}
	return -1
}

// Words splits a command at the spaces outside of braces.
func Words(command string) []string {
	var words []string
	start, open := 0, 0
	for i, c := range command + " " {
		switch {
		case c == '{':
			open++
		case c == '}':
			open--
		case unicode.IsSpace(c) && open <= 0, i == len(command):
			if word := strings.TrimSpace(command[start:i]); word != "" {
				words = append(words, word)
			}
			start = i
		}
	}
	return words
}

// operation is what the simulator asks for. Package simclient describes its fields.
type operation struct {
	Client, Name, Server, Key, Value, Old string
	Number                                int
	Final                                 bool

	settings, values map[string]string
	version          string // of Old
	inputs           Inputs
	stream           *stream   // of a watch
	delivery         *delivery // of an ack
}

func (op operation) isRead() bool { return op.Name == "get" || op.Name == "read" }

const placeholders = "${key}, ${value}, ${old}, ${version}, ${client}, ${sequence}, ${setting NAME}, ${captured NAME}, ${env:NAME} and ${base64 TEXT}"

// fill replaces the placeholders of a request. escape makes their values plain text at that place.
func (op operation) fill(text string, escape func(string) string) (string, error) {
	values := map[string]string{"key": op.Key, "value": op.Value, "old": op.Old, "client": op.Client, "sequence": strconv.Itoa(op.Number), "version": op.version}
	return Expand(text, func(word, rest string) (string, error) {
		if value, known := op.values[strings.TrimSpace(word+" "+rest)]; known {
			return escape(value), nil
		}
		if value, known := values[word]; known && rest == "" {
			return escape(value), nil
		}
		if value, known := op.settings[strings.ToLower(rest)]; known && word == "setting" {
			return escape(value), nil
		}
		if word == Receipt && op.delivery != nil {
			value, err := op.delivery.field(rest)
			return escape(value), err
		}
		if word == "base64" {
			plain, err := op.fill(rest, asItIs)
			return escape(base64.StdEncoding.EncodeToString([]byte(plain))), err
		}
		return "", fmt.Errorf("${%s} is unknown: a request can have %s", strings.TrimSpace(word+" "+rest), placeholders)
	})
}

func asItIs(text string) string { return text }
