package cluster

import (
	"fmt"
	"strings"

	"raftsim/faults"
	"raftsim/internal/paxos"
	"raftsim/internal/paxos/server"
	"raftsim/internal/report/sentences"
	"raftsim/network"
	"raftsim/sim"
)

// addWords gives the disturbances words in which an epoch is what it is here: a command, a view, or the life of a
// process. plain has the same purposes with the usual words, which speak of terms and of operations of clients.
func addWords(specs []sim.Spec, plain *sim.Vocabulary) {
	for i := range specs {
		switch p := specs[i].Purpose; {
		case network.Owns(p):
			specs[i].Words = func(_ *sim.Vocabulary, d sim.Disturbance) string { return messageWords(plain, d) }
		case p == faults.PurposeCrash || p == faults.PurposePower:
			specs[i].Words = func(_ *sim.Vocabulary, d sim.Disturbance) string { return momentWords(plain, d) }
		}
	}
}

func messageWords(plain *sim.Vocabulary, d sim.Disturbance) string {
	text, s := sentences.Of(plain, d), d.Key.Subject()
	coordinator, number := sim.UnpairedEpoch(s.Epoch)
	switch {
	case s.Kind >= kindRequest:
		return text
	case coordinator > 0:
		return strings.Replace(text, fmt.Sprintf(" c%d#%d ", coordinator, number), fmt.Sprintf(" for n%d.%d ", coordinator, number), 1)
	case s.Epoch == 0:
		return strings.Replace(text, " in term 0", "", 1)
	}
	if s.Kind == uint8(paxos.Vote) {
		text = strings.Replace(text, sentences.Message("vote"), "vote", 1)
	}
	return strings.Replace(text, " in term ", " in view ", 1)
}

func momentWords(plain *sim.Vocabulary, d sim.Disturbance) string {
	text := strings.Replace(sentences.Of(plain, d), " in term ", " after its start number ", 1)
	if d.Key.Subject().Kind == uint8(server.MomentRecovered) {
		text = strings.Replace(text, "it is at the moment recovered", "it has committed a command in a recovery, and has told no other server", 1)
	}
	return text
}
