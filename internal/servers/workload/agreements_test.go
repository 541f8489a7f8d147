package workload

import "testing"

func TestAgreements(t *testing.T) {
	b := newBench(t, Settings{Model: "kv"})
	n1, n2 := b.Open(1, clientPath), b.Open(2, clientPath)
	says := func(name, subject, value string) message {
		return message{Is: "agree", Name: name, Args: []string{subject, value}}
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
