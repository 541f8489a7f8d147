package recorded

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"pgregory.net/rapid"

	"raftsim/checker"
	_ "raftsim/internal/dev/fixedseed" // fixes the draws of rapid
)

// pool has different values, in EDN and in JSON. The first one is no value.
var pool = [][2]string{
	{"nil", "null"}, {"12", "12"}, {`"12"`, `"12"`}, {`"nil"`, `"nil"`}, {`""`, `""`}, {"[1 2]", "[1, 2]"}, {"[1 [2]]", "[1, [2]]"}, {"[]", "[]"},
	{`{"a" 1, "b" 2}`, `{"b": 2, "a": 1}`}, {"false", "false"}, {`"a\t :ok :read {"`, `"a\t :ok :read {"`}, {"1.5", "15e-1"},
}

// call is an operation of a drawn history. Values are positions in the pool.
type call struct {
	process, key, old, value int
	verb, ending             string // ending is "" without a completion
	begun, ended             int
}

// drawCalls lets a correct store answer, and changes some answers.
func drawCalls(t *rapid.T, keys int) (calls []*call, events []*call) {
	values := rapid.SampledFrom(rapid.SliceOfN(rapid.IntRange(0, len(pool)-1), 2, 4).Draw(t, "values"))
	store, process, busy := make([]int, keys), []int{0, 1, 2}, make([]*call, 3)
	for _, client := range rapid.SliceOfN(rapid.IntRange(0, 2), 6, 24).Draw(t, "clients") {
		c := busy[client]
		if c == nil {
			c = &call{process: process[client], key: rapid.IntRange(0, keys-1).Draw(t, "key"), old: values.Draw(t, "old"), value: values.Draw(t, "value"), begun: len(events)}
			c.verb = rapid.SampledFrom([]string{"read", "write", "cas"}).Draw(t, "verb")
			calls, events, busy[client] = append(calls, c), append(events, c), c
			continue
		}
		c.ending, c.ended = rapid.SampledFrom([]string{"ok", "ok", "ok", "fail", "info"}).Draw(t, "ending"), len(events)
		switch wrong := rapid.IntRange(0, 4).Draw(t, "wrong") == 0; {
		case wrong || c.ending == "fail":
		case c.verb == "read":
			c.value = store[c.key]
		case c.verb == "cas" && c.old != store[c.key]:
			c.ending = "fail"
		default:
			store[c.key] = c.value
		}
		if events, busy[client] = append(events, c), nil; c.ending == "info" {
			process[client] += 3
		}
	}
	return calls, events
}

// verdictOf asks Porcupine.
func verdictOf(calls []*call) checker.Verdict {
	var ops []porcupine.Operation
	for _, c := range calls {
		if c.ending == "ok" {
			ops = append(ops, porcupine.Operation{Input: c, Call: int64(c.begun), Return: int64(c.ended)})
		} else if c.ending != "fail" {
			ops = append(ops, porcupine.Operation{Input: c, Call: int64(c.begun), Return: math.MaxInt64})
		}
	}
	step := func(state, input, _ any) (bool, any) {
		store, c := state.([2]int), input.(*call)
		fits := c.verb == "write" || c.verb == "cas" && store[c.key] == c.old || c.verb == "read" && store[c.key] == c.value
		if fits {
			store[c.key] = c.value
		}
		return fits || c.ending != "ok", store
	}
	switch {
	case !slices.ContainsFunc(calls, func(c *call) bool { return c.ending == "ok" }):
		return checker.Inconclusive
	case porcupine.CheckOperations(porcupine.Model{Init: func() any { return [2]int{} }, Step: step}, ops):
		return yes
	}
	return no
}

// form is a way to write events. Its layout has the process, type, verb, value, time and key.
type form struct {
	json                   int // 1 for JSON
	begin, layout, end     string
	keyField, nemesisEvent string
}

var forms = []form{
	{0, "", "{:process %d, :type :%s, :f :%s, :value %s, :time %d%s}\n", "", "", "{:process :nemesis :type :info :f :start :value #{1}}\n"},
	{0, "(", "#jepsen.history.Op{:value %[4]s :f :%[3]s\r\n :type :%[2]s :process %[1]d #_%[5]d%[6]s} ; x\r\n", ")", " :key %d", ""},
	{1, "[", `{"process":%d,"type":%q,"f":%q,"value":%s,"time":%d%s},`, `{"process":"nemesis","type":"info"}]`, "", ""},
	{1, "\ufeff", `{"process": %d, "type": %q, "f": %q, "value": %s, "index": %d%s}` + "\n", "", `, "key": %d`, ""},
	{0, "", "%d\t:%s\t:%s\t%s%[6]s\n", "", "", ":nemesis\t:info\t:stop\tnil\n"},
	{
		0, "2026-01-02 03:04:05,000{GMT}\tINFO\t[main] jepsen.core: Running test:\n{:name \"x\"\n :nodes [\"n1\"]}\n",
		"2026-01-02 03:04:05,%03[5]d{GMT}\tINFO\t[jepsen worker 0] jepsen.util: %[1]d\t:%[2]s\t:%[3]s\t%[4]s%[6]s\n",
		"INFO  jepsen.core - Analyzing\n{:op {:process 0, :type :ok, :f :read}}\n0\t:invoke\t:read\t12\n", "", "",
	},
}

func (f *form) write(events []*call, keyed bool, tick int) string {
	pair := func(a, b any) string { return fmt.Sprintf("[%v, %v]", a, b) }
	text := f.begin
	for position, c := range events {
		kind, value, key := c.ending, pool[c.value][f.json], ""
		if position == c.begun {
			kind = "invoke"
		}
		if c.verb == "cas" {
			value = pair(pool[c.old][f.json], value)
		} else if c.verb == "read" && kind != "ok" {
			value = pool[0][f.json]
		}
		if keyed && f.keyField != "" {
			key = fmt.Sprintf(f.keyField, c.key)
		} else if keyed {
			value = pair(c.key, value)
		}
		text += fmt.Sprintf(f.layout, c.process, kind, c.verb, value, position/tick, key) + f.nemesisEvent
	}
	return text + f.end
}

// wholeLines writes JSON lines, the last operation first.
func wholeLines(calls []*call, keyed bool) (text string) {
	for _, c := range calls {
		line := fmt.Sprintf(`{"client": %d, "op": %q, "value": %s, "start": %d`, c.process, c.verb, pool[c.value][1], c.begun)
		for field, has := range map[string]bool{
			fmt.Sprint(`"key": `, c.key): keyed, `"old": ` + pool[c.old][1]: c.verb == "cas",
			fmt.Sprint(`"end": `, c.ended): c.ending != "", `"error": "timeout"`: c.ending == "info",
		} {
			if has {
				line += ", " + field
			}
		}
		if c.ending != "fail" {
			text = line + "}\n" + text
		}
	}
	return text
}

// TestOneVerdictInAllForms writes a history in each form, also with a coarse clock. Porcupine judges
// the history itself.
func TestOneVerdictInAllForms(t *testing.T) {
	verdicts := map[checker.Verdict]int{}
	rapid.Check(t, func(t *rapid.T) {
		keys := rapid.IntRange(1, 2).Draw(t, "keys")
		calls, events := drawCalls(t, keys)
		want, tick := verdictOf(calls), rapid.IntRange(1, 4).Draw(t, "tick")
		verdicts[want]++
		texts := []string{wholeLines(calls, keys > 1)}
		for i := range forms {
			texts = append(texts, forms[i].write(events, keys > 1, tick))
		}
		for _, text := range texts {
			for _, model := range Models()[:keys] {
				if text == "" {
					continue // all operations failed
				}
				j := judgement(t, text, model)
				if keys == 1 && slices.ContainsFunc(j.Readings, func(r Reading) bool { return r.Other == "--keys none" }) {
					j = judgement(t, text, model, "--keys none") // all values are pairs, and look like keys
				}
				if j.Verdict != want {
					t.Fatalf("%s: %v, but Porcupine says %v:\n%s\n%+v", model, j.Verdict, want, text, j.Readings)
				}
			}
		}
	})
	if verdicts[yes] == 0 || verdicts[no] == 0 {
		t.Errorf("only one verdict occurred: %v", verdicts)
	}
}
