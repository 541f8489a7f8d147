package requests

import "strings"

// Multi returns the commands of a request like "MULTI; GET a; SET b c; EXEC", or nil for a single command of Redis.
func (r Request) Multi() (commands [][]string) {
	if len(r.Words) < 2 || !strings.EqualFold(strings.TrimSuffix(r.Words[0], ";"), "MULTI") {
		return nil
	}
	var words []string
	for i, text := range r.Words {
		if text != ";" {
			words = append(words, strings.TrimSuffix(text, ";"))
		}
		ends := strings.HasSuffix(text, ";") || i == len(r.Words)-1
		if ends && words != nil {
			commands = append(commands, words)
			words = nil
		}
	}
	return commands
}

// sendMulti stops at the first error, since the later commands could run outside the transaction.
// The value of a transaction is the result of its first command.
func (r Request) sendMulti(send func(Request) (answer, error)) (a answer, err error) {
	for _, words := range r.Multi() {
		a, err = send(Request{Words: words})
		if err != nil || a.failed {
			return a, err
		}
	}
	if a.null { // this is an abort, and not a missing key
		return answer{text: "EXEC returned nil", failed: true}, nil
	}
	if r.Result == Value {
		a.text, _, _ = strings.Cut(a.text, "\n")
	}
	return a, nil
}
