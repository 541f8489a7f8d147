package nemesis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// Specs declares all lines of a case except settings. A case may name a fault that the system is not
// meant to survive.
func Specs(operations ...sim.Spec) []sim.Spec {
	all := slices.Concat(sockets.Specs(), tcpSpecs(), processSpecs(), operations, switchSpecs(), []sim.Spec{scheduleSpec()})
	for _, own := range ownFaults() {
		all = append(all, own.spec)
	}
	for _, s := range slices.Concat(faults.Specs(momentNames()), disk.Specs(), disk.WriteBackSpecs()) {
		if FamilyOf(s.Purpose) == "" {
			continue
		}
		switch s.Purpose {
		case faults.PurposeCrash:
			s.Words = momentWords("is killed")
		case faults.PurposeCrashAt:
			s.Words = func(_ *sim.Vocabulary, d sim.Disturbance) string {
				return fmt.Sprintf("%s is killed, and is back after %s", stage.NameOf(d.Key.Subject().A), lengthOf(d))
			}
		case faults.PurposePower:
			s.Words = momentWords("loses power")
		case faults.PurposeDamage:
			s.Words = damageWords
		}
		s.Doc = strings.Replace(s.Doc, "crashes", "is killed", 1)
		all = append(all, s)
	}
	for i := range all {
		all[i].Label = labelOf(all[i])
	}
	return all
}

func scheduleSpec() sim.Spec {
	return sim.Spec{
		Purpose: PurposeSchedule, Name: "schedule", Class: sim.ClassTiming, Fields: ofLife, Value: sim.CountFormat{},
		Doc:   "the goroutines of a process take turns in another order, and it gets other random numbers",
		Words: lifeWords("does its concurrent work in a random order"),
	}
}

// ofLife has the fields of a line about one process of a machine.
const ofLife = sim.FieldA | sim.FieldEpoch

// Check returns an error if a run of so many servers cannot have the value of a line.
func Check(d sim.Disturbance, servers int) error {
	return cmp.Or(checkTCP(d), checkSide(d, servers), checkMinority(d, servers))
}

// OnlyForServers reports whether a fault of a purpose cannot name a client. Package faults checks its own.
func OnlyForServers(p sim.Purpose) bool {
	return disk.Owns(p) || p > PurposeSetting && FamilyOf(p) != "" || p == purposeSameID || p == purposeInterrupt
}

func lengthOf(d sim.Disturbance) string { return sentences.Roughly(time.Duration(d.Value.For)) }

func lifeWords(does string) func(*sim.Vocabulary, sim.Disturbance) string {
	return func(_ *sim.Vocabulary, d sim.Disturbance) string {
		s := d.Key.Subject()
		return fmt.Sprintf("after its start number %d, %s %s", s.Epoch, stage.NameOf(s.A), does)
	}
}

// damageWords leaves the file to an event of the run, because the case has only its number.
func damageWords(_ *sim.Vocabulary, d sim.Disturbance) string {
	server := stage.NameOf(d.Key.Subject().A)
	if d.Value.For > 0 {
		return fmt.Sprintf("%s loses power, and is back with a corrupted disk after %s", server, lengthOf(d))
	}
	return fmt.Sprintf("the disk of %s is corrupted", server)
}

// ServerIDs returns the first servers.
func ServerIDs(count int) (ids []sim.ProcID) {
	for i := range count {
		ids = append(ids, sim.ProcID(i+1))
	}
	return ids
}
