package workload

import (
	"strings"
	"testing"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
)

func TestAgreements(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv"})
	n1, n2 := b.Open(1, clientPath), b.Open(2, clientPath)
	says := func(name, subject, value string) messages.Message {
		return messages.Message{Is: "agree", Name: name, Args: []string{subject, value}}
	}
	b.send(n1, says("one leader", "term 1", "n1"))
	b.send(n2, says("one leader", "term 1", "n1"))
	b.send(n2, says("one leader", "term 2", "n2"))
	b.send(n1, says("one vote", "term 2", "n1"))
	if found := b.run.Findings.All(); len(found) > 0 {
		t.Fatalf("values of different subjects and names contradict each other: %v", found)
	}
	n1.Close()
	n1 = b.Open(1, clientPath)
	b.send(n1, says("one leader", "term 2", "n1"))
	b.send(n2, says("one leader", "term 1", "n2"))
	o := b.outcome()
	wantViolation(t, o, "CRASH/assertion-one-leader", `n1 fails the assertion "one leader": for term 2 it has "n1", but n2 had "n2"`)
	if len(o.Violations) != 1 {
		t.Errorf("one name has several violations: %v", o.Violations)
	}
}

func TestAgreementsKeepOnlyTheStartOfALongValue(t *testing.T) {
	b := newBench(t, workplan.Settings{Model: "kv"})
	check, state := &assertionCheck{idleCheck: b.Replicas.idleCheck}, strings.Repeat("\U0001F600", 10_000)
	check.agree(1, "same state", "command 1", state+"a")
	check.agree(2, "same state", "command 1", state+"a")
	if kept := check.agreements.first[topic{"same state", "command 1"}].start; len(kept) > 1000 || check.agreements.broken["same state"] {
		t.Fatalf("%d bytes are kept, and these names are broken: %v", len(kept), check.agreements.broken)
	}
	check.agree(3, "same state", "command 1", state+"b")
	wantViolation(t, b.outcome(), "CRASH/assertion-same-state", `n1 had "`+strings.Repeat("\U0001F600", shownRunes)+`" at step`)
}
