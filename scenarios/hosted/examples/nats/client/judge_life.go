package main

import (
	"fmt"
	"slices"

	"raftsim/scenarios/hosted/simclient"
)

// mayForget says why the stream has no promise to keep its messages, or returns "".
func (l *ledger) mayForget() string {
	if l.lostPeers() {
		return "a stream that may have lost a majority of its replicas to the removal of a server, or to damage"
	}
	if l.policies[0].Memory && l.struck("kill", "power", "sigterm", "upgrade", "full-disk", "failed-sync", "read-error", "rot") {
		return "the messages of a stream in memory, after a fault that can restart a server"
	}
	return ""
}

func (l *ledger) lostPeers() bool {
	few := slices.ContainsFunc(l.policies, func(p policy) bool { return p.Replicas < 3 })
	return few && (l.serverRemoved || l.struck("rot")) || l.serverRemoved && l.first(removesPeer, "") != nil
}

// checkExistence checks that a stream or a consumer exists and answers after the faults, unless it was deleted.
func (l *ledger) checkExistence() {
	if l.lostPeers() {
		return
	}
	for _, e := range l.endings {
		kind, name, deletion := "stream", "it", l.first(deletes, "")
		if e.is.Consumer != "" {
			if deletion != nil {
				continue
			}
			kind, name, deletion = "consumer", "its consumer "+e.is.Consumer, l.first(deletesConsumer, e.is.Consumer)
		}
		switch proof := l.proofOfLife(e.is.Consumer); {
		case e.is.Is == absent && *servers == 1 && l.struck("read-error"):
			l.verdict.leaveOut("a stream or consumer that a single server may have failed to read at its start")
		case e.is.Is == absent && deletion == nil && proof != nil:
			l.breaks(kind+"-disappeared", name+" does not exist after the faults, and no client has deleted it", e.Record, proof)
		case e.is.Is == present && deletion != nil && deletion.is.Done:
			l.breaks("deleted-"+kind+"-returned", name+" exists after the faults, although it was deleted", e.Record, deletion.Record)
		case e.is.Is == stuck && (kind == "stream" || l.mayForget() == ""):
			l.breaks(kind+"-stuck", fmt.Sprintf("%s does not work for %v after the faults: %s", name, patience, e.is.Detail), e.Record, proof)
		}
	}
}

// proofOfLife returns an operation which shows that the stream or a consumer has existed, or nil.
func (l *ledger) proofOfLife(consumer string) *simclient.Record {
	for _, c := range l.changes {
		if c.is.Done && c.is.Consumer == consumer && (c.is.Does == creates || c.is.Does == addsConsumer) {
			return c.Record
		}
	}
	for _, w := range l.writes {
		if w.is.Seq > 0 && consumer == "" {
			return w.Record
		}
	}
	return nil
}
