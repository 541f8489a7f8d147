package recorded

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Options say how to read a file that can be read in more than one way. A key is the name of a
// [Choice]. For a choice that is missing, the reader takes the way that fits the file.
type Options map[string]string

// Choice is a question that a file may leave open. The command has a flag for each.
type Choice struct {
	Name     string
	Question string
	Ways     []string // nil if the answer is a value of JSON or EDN
}

// The names of the choices, and their ways.
const (
	initialChoice = "initial"

	compareChoice, asEDN, asJSON, asText                   = "compare", "edn", "json", "text"
	orderChoice, byLines, byTimes                          = "order", "lines", "times"
	keysChoice, inPairs, noKeys                            = "keys", "pairs", "none"
	failedChoice, skipped, judged, unknown                 = "failed", "skip", "judge", "unknown"
	errorsChoice, ignored                                  = "errors", "ignore"
	writtenChoice, ofCompletion, ofInvocation              = "written", "completion", "invocation"
	emptyChoice, asMissing, asValue                        = "empty", "missing", "value"
	nilReadsChoice, asAny                                  = "nil-reads", "any"
	releaseChoice, byHolder, byHolderOrSuccessor, byAnyone = "release", "holder", "successor", "anyone"
)

// Choices returns all choices.
func Choices() []Choice {
	return []Choice{
		{initialChoice, "the `value` of each key at the beginning, or the holder of a lock", nil},
		{compareChoice, "which values are equal", []string{asEDN, asJSON, asText}},
		{orderChoice, "what orders the events", []string{byLines, byTimes}},
		{keysChoice, "whether [a b] is a key and a value", []string{inPairs, noKeys}},
		{failedChoice, "what the type fail means", []string{skipped, judged, unknown}},
		{errorsChoice, "what a response with an error means", []string{unknown, ignored}},
		{writtenChoice, "which event has the value of a write", []string{ofCompletion, ofInvocation}},
		{emptyChoice, `what "" and [] mean`, []string{asMissing, asValue}},
		{nilReadsChoice, "what a read of nil saw", []string{asMissing, asAny}},
		{releaseChoice, "which client may release a lock", []string{byHolder, byHolderOrSuccessor, byAnyone}},
	}
}

// meanings has a sentence for each choice and way.
var meanings = map[[2]string]string{
	{compareChoice, asEDN}:               "values are equal only if they have the same type, as in EDN",
	{compareChoice, asJSON}:              "all numbers have one type and texts have another, as in JSON",
	{compareChoice, asText}:              "values are compared as texts",
	{orderChoice, byLines}:               "the order of the lines counts, as in Knossos",
	{orderChoice, byTimes}:               "the times count, and operations with equal times overlap",
	{keysChoice, inPairs}:                "a list of two items is a key and a value",
	{keysChoice, noKeys}:                 "a list of two items is one value",
	{failedChoice, skipped}:              "a failed operation has no effect and is not checked, as in Knossos",
	{failedChoice, judged}:               "a failure is a response: the cas found another value, the lock was held, or the key was missing",
	{failedChoice, unknown}:              "a failed operation may have taken effect",
	{errorsChoice, unknown}:              "the outcome of an operation with an error is unknown",
	{errorsChoice, ignored}:              "the response counts in spite of the error",
	{writtenChoice, ofCompletion}:        "the completion counts",
	{writtenChoice, ofInvocation}:        "the invocation counts",
	{emptyChoice, asMissing}:             "an empty value is the same as a missing one",
	{emptyChoice, asValue}:               "an empty value differs from a missing one",
	{nilReadsChoice, asMissing}:          "such a read saw that there is no value",
	{nilReadsChoice, asAny}:              "such a read fits every value, as in Knossos",
	{releaseChoice, byHolder}:            "only the same client that acquired the lock may release it",
	{releaseChoice, byHolderOrSuccessor}: "only the holder may release the lock, or a new client that may continue it after an unknown outcome",
	{releaseChoice, byAnyone}:            "any client may release the lock, as in the mutex of Knossos",
}

func (o Options) validate() error {
	choices := Choices()
	for _, name := range slices.Sorted(maps.Keys(o)) {
		at := slices.IndexFunc(choices, func(c Choice) bool { return c.Name == name })
		if at < 0 {
			return fmt.Errorf("there is no choice %q", name)
		}
		if ways := choices[at].Ways; ways != nil && !slices.Contains(ways, o[name]) {
			return fmt.Errorf("--%s %q: must be one of %s", name, o[name], strings.Join(ways, ", "))
		}
	}
	return nil
}

// way returns the way that the user chose, or else the usual one.
func (o Options) way(choice, usual string) string {
	if way, ok := o[choice]; ok {
		return way
	}
	return usual
}

// Reading says how a part of the file was read that can be read in another way, or that was not
// judged.
type Reading struct {
	Line   int    `json:"line,omitempty"`   // the first such place; 0 for the whole file
	Places int    `json:"places,omitempty"` // how many there are
	Text   string `json:"text"`
	Taken  string `json:"taken,omitempty"` // the flag for the way that was taken, like "--failed skip"
	Other  string `json:"other,omitempty"` // the flag for the other way

	onlyIfRefused bool // the other way can only turn a violation into a pass
}

// readings collects one Reading for each topic.
type readings struct {
	list    []Reading
	byTopic map[[2]string]int
}

// again counts one more place of a topic. It reports false if the topic is new: then the caller
// must append its Reading.
func (r *readings) again(topic [2]string) bool {
	at, known := r.byTopic[topic]
	if known {
		r.list[at].Places++
	} else {
		r.byTopic[topic] = len(r.list)
	}
	return known
}

// remark records a fact for which there is no flag. The format is its topic.
func (r *readings) remark(line int, format string, args ...any) {
	if !r.again([2]string{format}) {
		r.list = append(r.list, Reading{Line: line, Places: min(line, 1), Text: fmt.Sprintf(format, args...)})
	}
}

// chose records that a line can be read in two ways. The way taken is usually one of them. The
// format describes the line.
func (r *readings) chose(line int, choice, taken string, ways [2]string, format string, args ...any) *Reading {
	topic := [2]string{format, taken}
	if !r.again(topic) {
		other := ways[0]
		if other == taken {
			other = ways[1]
		}
		meaning := meanings[[2]string{choice, taken}]
		reading := Reading{Line: line, Places: 1, Taken: "--" + choice + " " + taken, Other: "--" + choice + " " + other}
		reading.Text = fmt.Sprintf("%s. %s%s. With %s, %s.", fmt.Sprintf(format, args...),
			strings.ToUpper(meaning[:1]), meaning[1:], reading.Other, meanings[[2]string{choice, other}])
		r.list = append(r.list, reading)
	}
	return &r.list[r.byTopic[topic]]
}
