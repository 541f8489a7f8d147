package checker

import (
	"regexp"
	"slices"
	"testing"
)

func TestTableOfRules(t *testing.T) {
	name := regexp.MustCompile(`^[a-z]+(-[a-z]+)*(-\*)?$`)
	doc := regexp.MustCompile(`^[A-Z][^;]+; [^;]+\.$`)
	all := Rules()
	for i, r := range all {
		if !name.MatchString(r.Name) || !doc.MatchString(r.Doc) {
			t.Errorf("%s: want a name of small letters, and a sentence with the promise, a semicolon and what happened: %q", r.Signature(), r.Doc)
		}
		if found, ok := RuleOf(r.Signature()); !ok || found != r {
			t.Errorf("%s is not found by its signature, but %v", r.Signature(), found)
		}
		if i > 0 && r.Property < all[i-1].Property {
			t.Errorf("%s stands after %s: rules are in the order of their properties", r.Signature(), all[i-1].Signature())
		}
	}
	for p := ElectionSafety; p < Test; p++ { // Go tests bring their own rules
		if !slices.ContainsFunc(all, func(r Rule) bool { return r.Property == p }) {
			t.Errorf("%v has no rule", p)
		}
	}
	if all[0].Name = "changed"; Rules()[0].Name == "changed" {
		t.Error("a caller can change the table")
	}
}

func TestRuleOf(t *testing.T) {
	for signature, want := range map[string]string{
		"ES/two-leaders-in-term":              "ES/two-leaders-in-term",
		"DUR/server-halted":                   "DUR/server-halted",
		"CRASH/server-halted":                 "CRASH/server-halted",
		"CRASH/panic-raft-would-truncate":     "CRASH/panic-*",
		"CRASH/panic-of-replica":              "CRASH/panic-of-replica",
		"LIN/answers-differ-from-model":       "LIN/not-linearizable",
		"LM/entry-of-no-leader":               "LM/entry-not-of-leader",
		"ES/two-leaders":                      "",
		"LC/two-leaders-in-term":              "",
		"ES":                                  "",
		"two-leaders-in-term":                 "",
		"":                                    "",
		"PAXOS/a-rule-that-somebody-else-has": "",
	} {
		r, ok := RuleOf(signature)
		if ok != (want != "") || ok && r.Signature() != want {
			t.Errorf("%q: found %v, %v, want %q", signature, r, ok, want)
		}
	}
}

// Every decision has a rule that judges it, and a rule names a decision of the list.
func TestDecisionsHaveRules(t *testing.T) {
	judged := make(map[string]int)
	for _, r := range Rules() {
		judged[r.Decision()]++
	}
	for _, d := range Decisions() {
		if judged[d] == 0 {
			t.Errorf("no rule judges when %s", d)
		}
		delete(judged, d)
	}
	delete(judged, "")
	for d := range judged {
		t.Errorf("rules judge when %s, which is not a decision of the list", d)
	}
	if d := (Rule{ElectionSafety, "a-rule-of-another-judge", "An unkeyed literal."}).Decision(); d != "" {
		t.Errorf("a rule that is not in the table judges when %s", d)
	}
}

func TestConditionsBelongToRules(t *testing.T) {
	for signature, want := range conditions() {
		if r, _ := RuleOf(signature); r.Conditions() != want {
			t.Errorf("%s has conditions, but is not a rule", signature)
		}
	}
}
