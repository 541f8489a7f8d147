package export

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
	"github.com/cespare/xxhash/v2"

	"raftsim/checker"
)

// errNoModel is for a history whose model is not in this program.
var errNoModel = errors.New("the page of Porcupine needs a history of keys, or the seed file of a state machine with a checker.PorcupineModel")

// These verbs add a value to those that a key has.
const toList, toSet = "append", "add"

// access is an operation on a key. Its texts have each value in quotes, and a space after it.
type access struct {
	checker.Attempt
	account *checker.Account
}

// historyOfKey returns the operations on the key of a wrong one. Each operation without a response doubles Porcupine's search. So it
// leaves out those that no response needs, which raftsim's own checker knows.
func historyOfKey(wrong *checker.Account, all []*checker.Account) (*history, error) {
	key, _ := pairOf(wrong.Asked)
	if key == "" || slices.ContainsFunc(all, func(a *checker.Account) bool { return a.IsTransaction() }) {
		return nil, errNoModel
	}
	all = slices.DeleteFunc(slices.Clone(all), func(a *checker.Account) bool {
		other, _ := pairOf(a.Asked)
		return other != key
	})
	collects := ""
	for _, a := range all {
		if a.Verb == toList || a.Verb == toSet {
			collects = a.Verb
		}
	}
	attempts := make([]checker.Attempt, len(all))
	for i, a := range all {
		var err error
		if attempts[i], err = attemptOf(a, collects); err != nil {
			return nil, err
		}
	}
	h := &history{model: keyModel(key), ends: []uint64{wrong.Return, checker.NoReturn}}
	isNeeded := func(int) bool { return false }
	if collects != toSet { // that checker knows no sets
		report, err := checker.CheckAttempts(attempts, searchSteps)
		if err != nil || report.Verdict == checker.Linearizable {
			return new(history), err
		}
		isNeeded = func(i int) bool { return len(report.Order) == 0 || slices.Contains(report.Order, i) }
		if report.Misfit >= 0 {
			h.ends = []uint64{all[report.Misfit].Return}
		}
	}
	for i, a := range all {
		value := attempts[i].Value.Text
		isShown := func(other checker.Attempt) bool {
			return value != "" && (strings.Contains(other.Seen.Text, value) || other.Expect.Text == value)
		}
		if a.Return > 0 || a.Verb != "read" && (isNeeded(i) || slices.ContainsFunc(attempts, isShown)) {
			h.operations = append(h.operations, operationOf(a, &access{attempts[i], a}, true))
		}
	}
	return h, nil
}

// pairOf returns the key and the value in a part of an account. The key is "" if it has none.
func pairOf(part any) (key string, value any) {
	if pair, _ := part.([]any); len(pair) == 2 {
		key, _ = pair[0].(string)
		value = pair[1]
	}
	return key, value
}

// attemptOf returns an operation for the model. collects is toList, toSet or "". A lock is a key whose value is its holder.
func attemptOf(a *checker.Account, collects string) (checker.Attempt, error) {
	content := func(value any) checker.Content {
		values, isMany := value.([]any)
		if !isMany && value != nil {
			values = []any{value}
		}
		var texts []string
		for _, v := range values {
			texts = append(texts, strconv.Quote(fmt.Sprint(v))+" ")
		}
		isOfDelete := collects != "" && !isMany && a.Verb != collects
		return checker.Content{Present: len(values) > 0 && !isOfDelete, Text: joined(texts, collects)}
	}
	_, asked := pairOf(a.Asked)
	_, answer := pairOf(a.Answer)
	t := checker.Attempt{Invoke: int64(a.Call), Return: int64(a.Return), Shown: a.Shown, Seen: content(a.Found)}
	switch swap, _ := asked.([]any); {
	case a.Verb == "read":
		t.Kind, t.Seen = checker.OpGet, content(answer)
	case a.Verb == "write":
		t.Kind, t.Value = checker.OpPut, content(asked)
	case a.Verb == toList, a.Verb == toSet:
		t.Kind, t.Value = checker.OpAppend, content(asked)
	case a.Verb == "cas" && len(swap) == 2:
		t.Kind, t.Expect, t.Value = checker.OpCAS, content(swap[0]), content(swap[1])
	case a.Verb == "acquire":
		t.Kind, t.Value = checker.OpCAS, content(fmt.Sprint("c", a.Client))
	case a.Verb == "release":
		t.Kind, t.Expect = checker.OpCAS, content(fmt.Sprint("c", a.Client))
	default:
		return t, errNoModel
	}
	if a.Refused {
		t.Outcome = checker.OutcomeRefused
	} else if a.Return > 0 {
		t.Outcome = checker.OutcomeDone
	}
	return t, nil
}

func joined(values []string, collects string) string {
	if collects == toSet {
		slices.Sort(values)
	}
	return strings.Join(values, "")
}

// keyModel returns the model of one key. Its input is an *access, and its output is nil without a response.
func keyModel(key string) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return checker.Content{} },
		Step: func(state, input, output any) (bool, any) {
			return input.(*access).step(state.(checker.Content), output != nil)
		},
		Hash:              func(state any) uint64 { return xxhash.Sum64String(state.(checker.Content).Text) },
		DescribeState:     func(state any) string { return shown(state.(checker.Content), 200) },
		DescribeOperation: func(input, output any) string { return input.(*access).words(key, output != nil) },
	}
}

func (a *access) step(now checker.Content, hasResponse bool) (fits bool, next checker.Content) {
	switch {
	case a.Kind == checker.OpGet:
		return !hasResponse || now == a.Seen, now
	case a.Kind == checker.OpAppend && now.Present:
		values := append(strings.SplitAfter(now.Text, `" `), a.Value.Text)
		return true, checker.Content{Present: true, Text: joined(values, a.account.Verb)}
	case a.Kind != checker.OpCAS:
		return true, a.Value
	case hasResponse && a.Outcome == checker.OutcomeRefused:
		return now != a.Expect && (!a.Shown || now == a.Seen), now
	case now != a.Expect:
		return !hasResponse, now
	}
	return true, a.Value
}

// words returns an operation like `read(k0) → "c1#2"`.
func (a *access) words(key string, hasResponse bool) string {
	const most = 40
	arguments, response := key, "ok"
	switch a.account.Verb {
	case "cas":
		arguments += ", " + shown(a.Expect, most) + ", " + shown(a.Value, most)
	case "write", toList, toSet:
		arguments += ", " + shown(a.Value, most)
	}
	switch {
	case !hasResponse:
		response = "?"
	case a.Kind == checker.OpGet:
		response = shown(a.Seen, most)
	case a.Outcome == checker.OutcomeRefused:
		response = "refused"
	}
	return fmt.Sprintf("%s(%s) → %s", a.account.Verb, arguments, response)
}

// shown returns the values of a content. Of a long list, it has about so many bytes at the end.
func shown(c checker.Content, most int) string {
	if c.Text == "" {
		return "nothing"
	}
	tail := c.Text[max(0, len(c.Text)-most):]
	if at := strings.Index(tail, ` "`); at >= 0 && len(tail) < len(c.Text) {
		return "…" + strings.TrimRight(tail[at:], " ")
	}
	return strings.TrimRight(c.Text, " ")
}
