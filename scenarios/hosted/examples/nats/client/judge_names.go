package main

import (
	"fmt"
	"slices"
	"strings"
)

// name describes the stream and its life: "stream c1-1 (3 replicas, interest, memory; purge, update)".
func (l *ledger) name() string {
	p := l.policies[0]
	kind, traits := "stream", fmt.Sprint(p.Replicas, " replicas")
	if p.Bucket {
		kind = "bucket"
	} else if p.Messages+p.Bytes+p.PerSubject > 0 || p.Age > 0 || p.TTLs {
		traits += ", limited"
	}
	if p.Retention != limits {
		traits += ", " + string(p.Retention)
	}
	if p.Memory {
		traits += ", memory"
	} else if p.Compressed {
		traits += ", compressed"
	}
	if life := l.life(); len(life) > 0 {
		traits += "; " + strings.Join(life, ", ")
	}
	return fmt.Sprintf("%s %s (%s)", kind, l.id, traits)
}

// Two words of a life that are not actions.
const (
	scales     = "scale"
	purgesKeep = "purge-keep"
)

// life returns what clients have tried to do to the stream, in the order of the alphabet.
func (l *ledger) life() (words []string) {
	first := l.policies[0]
	for _, c := range l.changes {
		switch c := c.is; {
		case c.Does == updates:
			p := *c.Policy
			if p.Replicas != first.Replicas {
				words = append(words, scales)
			}
			if p.Replicas = first.Replicas; p != first {
				words = append(words, string(updates))
			}
		case c.Does == purges && c.Keep > 0 && !first.Bucket:
			words = append(words, purgesKeep)
		case c.Does != creates && c.Does != movesLeader && c.Consumer == "":
			words = append(words, string(c.Does))
		}
	}
	if l.serverRemoved {
		words = append(words, string(removesServer))
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// circumstance returns the end of the name of a violation, or "". A campaign keeps one case for each name, so a frequent
// finding would otherwise hide the rare ones with the same symptom. It is a fact of the history, and need not be the cause.
func (l *ledger) circumstance(promise string) string {
	life := l.life()
	had := func(words ...action) bool {
		return slices.ContainsFunc(words, func(w action) bool { return slices.Contains(life, string(w)) })
	}
	content := promise == "replicas-differ" || promise == "removed-message-returned" || strings.Contains(promise, "lost")
	p := l.policies[0]
	switch {
	case content && had(purgesKeep):
		return "-after-purge-with-keep"
	case content && had(updates):
		return "-after-new-limits"
	case content && p.PerSubject > 0 && p.Messages+p.Bytes > 0 && !p.DiscardNew:
		return "-with-two-limits"
	case promise == "delivered-after-confirmed-ack" && slices.ContainsFunc(l.policies, func(p policy) bool { return p.Replicas == 1 }):
		return "-with-one-replica"
	case promise == string(unremoved) && slices.ContainsFunc(l.changes, func(c event[change]) bool { return c.is.Does == addsConsumer && !c.is.Done }):
		return "-with-unconfirmed-consumer"
	case strings.HasSuffix(promise, "-stuck") && p.Compressed && !p.Memory:
		return "-with-compression"
	case (promise == "consumer-stuck" || promise == "consumer-disappeared") && l.struck("sigterm", "upgrade"):
		return "-after-sigterm"
	case l.struck("full-disk", "failed-sync", "read-error"):
		return "-after-disk-error"
	case had(scales, movesPeer, removesPeer, removesServer):
		return "-after-new-peers"
	}
	return ""
}
