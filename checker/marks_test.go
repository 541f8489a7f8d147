package checker

import (
	"reflect"
	"testing"

	"github.com/anishathalye/porcupine"
)

func TestMarkOfAWrongAnswer(t *testing.T) {
	type reply struct {
		Name  string
		Count uint8
		Found bool
	}
	for _, c := range []struct {
		right, given any
		want         string
	}{
		{5, 6, "too much"}, {60, -1, "too little"}, {uint64(0), uint64(3), "too much"}, {1, 1 << 20, "wrongly"},
		{true, false, "false"}, {false, true, "true"},
		{"a", "", "nothing"}, {"", "a", "something in place of nothing"}, {"a", "b", "wrongly"}, {[]int{1}, []int{}, "nothing"},
		{reply{Count: 3}, reply{Count: 2}, "too little in Count"}, {&reply{Found: true}, &reply{}, "false in Found"},
		{reply{Name: "a"}, reply{Name: "b"}, "wrongly"}, {&reply{}, (*reply)(nil), "nothing"},
	} {
		model := PorcupineModel("constant", porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, _, output any) (bool, any) { return reflect.DeepEqual(output, c.right), state },
		}).(Explainer)
		history := []GenericOperation{{Client: 1, Seq: 1, Output: c.right, Invoke: 1, Return: 2}, {Client: 1, Seq: 2, Output: c.given, Invoke: 3, Return: 4}}
		m, found, err := model.Misfit(history, []int{0, 1})
		if got := m.Mark(model, history, []int{0, 1}); !found || err != nil || got != "answered "+c.want {
			t.Errorf("%#v for %#v: %q, want %q (%v)", c.given, c.right, got, c.want, err)
		}
	}
}

func TestMarkOfAKey(t *testing.T) {
	for text, want := range map[string]string{
		"c1#1 put 1 a; c1#1 ok; c1#2 put 1 b; c1#2 ok; c2#1 get 1; c2#1 saw a": "get missed a write",
		"c1#1 put 1 a; c1#1 ok; c1#2 get 1; c1#2 saw never":                    "get missed a write",
		"c1#1 put 1 a; c1#1 ok; c1#2 cas 1 never>b; c1#2 swapped":              "cas missed a write",
		"c1#1 cas 1 never>a; c1#1 saw never":                                   "cas refused the expected value",
		"c1#1 append 1 a; c1#1 ok; c2#1 get 1; c2#1 saw a.a":                   "get saw an append twice",
		"c1#1 put 1 a; c1#1 ok; c2#1 get 2; c2#1 saw a":                        "get saw a value that no client wrote",
	} {
		var h History
		script(t, &h, text)
		if r := Check(&h, nil, DefaultBudget); len(r.Violations) != 1 || r.Violations[0].Identity() != "LIN/not-linearizable: "+want {
			t.Errorf("%s: %+v, want %q", text, r.Violations, want)
		}
	}
}
