package requests

import (
	"encoding/json"
	"strings"
)

// FieldOf returns a field of an answer: at a path in JSON, or else after the name and a ':' or '=' in a line, as in INFO of Redis.
// The name "." stands for the whole answer. Only the simulator calls it, so Source lacks this file.
func FieldOf(answer, name string) (text string, found bool) {
	if values, found := valuesAt(answer, name); found {
		return strings.Join(values, " "), true
	}
	if _, rest, has := strings.Cut("\n"+answer, "\n{"); has { // a command may log before and after its result
		var document json.RawMessage
		_ = json.NewDecoder(strings.NewReader("{" + rest)).Decode(&document) // or else it has no field
		if values, found := valuesAt(string(document), name); found && name != "." {
			return strings.Join(values, " "), true
		}
	}
	for line := range strings.Lines(answer) {
		if at := strings.IndexAny(line, ":="); at >= 0 && strings.TrimSpace(line[:at]) == name {
			return strings.TrimSpace(line[at+1:]), true
		}
	}
	return answer, name == "."
}
