package requests

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

const maxAnswerBytes = 16 << 20

// OwnError is a limit of this client, or a request that it cannot make. It says nothing about the server.
type OwnError struct{ Cause error }

func (e OwnError) Error() string { return e.Cause.Error() }

var errTooLong error = OwnError{errors.New("the answer is longer than 16 MiB")}

// answer is what a server has sent.
type answer struct {
	status   int          // as Rule.Status; 0 for Redis
	location *url.URL     // of HTTP, or nil
	header   *http.Header // nil without HTTP
	host     string       // with location: the header Host for it
	failed   bool         // the protocol calls it an error
	null     bool         // of Redis
	text     string       // the elements of an array of Redis are lines
	wire     string       // see Reply.Wire
	notOK    bool         // see Reply.NotOK
}

func (a answer) String() string {
	switch {
	case a.null:
		return "nil"
	case a.code() != "":
		return fmt.Sprintf("%s: %.140s", a.code(), cmp.Or(a.wire, a.text))
	case a.status == 0, a.failed && strings.HasPrefix(a.text, fmt.Sprint(a.status, " ")):
		return fmt.Sprintf("%.140s", a.text)
	}
	return strings.TrimSpace(fmt.Sprintf("%d %.140s", a.status, a.text))
}

// isError is failed without the redirects of HTTP, which can follow a success.
func (a answer) isError() bool { return a.failed && a.location == nil }

// meaning returns what the rules or the protocol say about an answer, or "". A part of text wins over a status. The field
// of a success wins over the status of missing or refused, because some servers leave out a field that is empty or false.
func (r Request) meaning(a answer) Meaning {
	var byStatus Meaning
	for _, rule := range r.Rules {
		switch {
		case rule.Means == Missing && r.Result == Nothing:
		case rule.Part != "" && strings.Contains(a.text, rule.Part) && !a.onlyNamesDefault(rule):
			return rule.Means
		case rule.Part != "" || rule.Status != a.status, rule.Means == Success && a.notOK:
		case byStatus == "", byStatus == Missing && rule.Means == Refused:
			byStatus = rule.Means
		}
	}
	switch byEnum := r.meaningOfEnum(a); {
	case byEnum != "":
		return byEnum
	case (byStatus == Missing || byStatus == Refused) && r.hasField(a):
		return Success
	case byStatus != "":
		return byStatus
	case a.isOfCluster():
		return Redirect
	case a.null && r.Result != Nothing:
		return Missing
	case a.status == http.StatusAccepted && !r.mayEndLater: // it may take effect later, or never (RFC 9110, 15.3.3)
		return ""
	case a.null, a.failed, slices.ContainsFunc(r.Rules, func(rule Rule) bool { return rule.Means == Success }):
		return ""
	}
	return Success
}

// asPreparation returns a request that sets something up. No history has it, so a server need only accept it.
func (r Request) asPreparation() Request {
	r.mayEndLater = true
	return r
}

// hasField reports whether an answer is not an error, and has the field of the request.
func (r Request) hasField(a answer) bool {
	if r.Field == "" || a.failed {
		return false
	}
	_, found := valuesAt(a.text, r.Field)
	return found
}

// succeeds reports whether an answer says that a request without a result is done.
func (r Request) succeeds(a answer) bool {
	_, advice := r.result(a, Success)
	return r.meaning(a) == Success && advice == ""
}

// result returns the answer for the model. means is Success, Missing or Refused. advice is not "" if the answer lacks the result.
func (r Request) result(a answer, means Meaning) (result any, advice string) {
	values, found := r.values(a)
	text := strings.Join(values, "\n")
	holds := values != nil && text != "0" && !strings.EqualFold(text, "false")
	switch {
	case r.Result == Nothing, r.Result == Removal:
		if r.Field != "" && means == Success && !holds {
			advice = fmt.Sprintf("The JSON field %s is false or missing. Correct the key json, or add %s if it means that the request has failed"+mayFollowWrite, r.Field, a.asRule(Failure, a.text))
		}
		return nil, advice
	case means == Refused:
		return false, ""
	case means == Missing && !r.hasField(a):
		values, text, holds = nil, "", false
	case !found && r.Result == Truth:
		return nil, fmt.Sprintf("The answer has no JSON field %s. Correct the key json, or add %s if it means that the operation was refused", r.Field, a.asRule(Refused, ""))
	case !found:
		return nil, fmt.Sprintf("The answer has no JSON field %s. Correct the key json, or add %s if it means that the key has no value", r.Field, a.asRule(Missing, ""))
	}
	switch r.Result {
	case List:
		return values, ""
	case Truth:
		return holds, ""
	}
	return text, ""
}

// values returns the decoded texts of the field of an answer, or of its body.
func (r Request) values(a answer) (texts []string, found bool) {
	texts, found = []string{a.text}, true
	if r.Field != "" {
		texts, found = valuesAt(a.text, r.Field)
	} else if r.Result == List {
		texts = strings.FieldsFunc(a.text, func(c rune) bool { return c == '\n' || c == '\r' })
	}
	for i := range texts {
		if plain, err := base64.StdEncoding.DecodeString(texts[i]); r.Base64 && err == nil {
			texts[i] = string(plain)
		}
	}
	return texts, found
}

// PartsOf splits a path in JSON into names, positions, and filters such as the one in members[name=n1].id.
// A dot after a backslash is a part of a name.
func PartsOf(path string) (parts []string) {
	const plainDot = "\x00"
	for rest := strings.ReplaceAll(strings.TrimPrefix(path, "$."), `\.`, plainDot); rest != ""; {
		end := strings.IndexAny(rest+".", ".[]")
		if inner, _, _ := strings.Cut(rest, "]"); rest[0] == '[' && strings.Contains(inner, "=") {
			rest, end = rest[1:], len(inner)-1
		}
		if end > 0 {
			parts = append(parts, strings.ReplaceAll(rest[:end], plainDot, "."))
		}
		rest = rest[max(end, 1):]
	}
	return parts
}

// fillPath replaces the placeholders of a path that Check has seen. A setting may give several parts, and any other value only one.
func (op operation) fillPath(path string) string {
	values := map[string]string{}
	for name, value := range op.values {
		values[name] = strings.ReplaceAll(value, ".", `\.`)
	}
	op.values = values
	path, _ = op.fill(path, asItIs)
	return path
}

// valuesAt returns the texts at a path in a document of JSON: none for null, and one for each element of an array.
func valuesAt(document, path string) (texts []string, found bool) {
	at := json.RawMessage(document)
	if !json.Valid(at) {
		return nil, false
	}
	for _, name := range PartsOf(path) {
		var object map[string]json.RawMessage
		var array []json.RawMessage
		position, err := strconv.Atoi(name)
		switch {
		case json.Unmarshal(at, &object) == nil && object[name] != nil:
			at = object[name]
		case json.Unmarshal(at, &array) == nil && err == nil && position >= 0 && position < len(array):
			at = array[position]
		case strings.Contains(name, "="):
			field, wanted, _ := strings.Cut(name, "=")
			position = slices.IndexFunc(array, func(element json.RawMessage) bool {
				values, _ := valuesAt(string(element), field)
				return slices.Contains(values, wanted)
			})
			if position < 0 {
				return nil, false
			}
			at = array[position]
		default:
			return nil, false
		}
	}
	var elements []json.RawMessage
	if json.Unmarshal(at, &elements) != nil {
		elements = []json.RawMessage{at}
	}
	for _, element := range elements {
		text := string(element)
		_ = json.Unmarshal(element, &text) // what is not a string stays as it is
		texts = append(texts, text)
	}
	return texts, true
}
