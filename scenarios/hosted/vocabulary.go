package hosted

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/network"
	"raftsim/sim"
)

const (
	// PurposeOperation chooses an operation of a client, and the pause before it.
	PurposeOperation sim.Purpose = 80
	// PurposeSchedule chooses the order in which the goroutines of a process take turns. Calm is the
	// order in which they became ready.
	PurposeSchedule sim.Purpose = 81
	// PurposeSetting chooses the value of a setting that the program asks for.
	PurposeSetting sim.Purpose = 82
	// PurposeHome chooses the server that a client asks first.
	PurposeHome sim.Purpose = 83
	// PurposeHang makes the disk of the leader hang from the end of the faults on.
	PurposeHang sim.Purpose = 84

	purposeDiskModel sim.Purpose = 193
)

// newVocabulary returns the vocabulary of these runs. It has the faults that any replicated program
// must survive.
func newVocabulary(extra ...sim.Spec) (*sim.Vocabulary, error) {
	specs := network.Specs(packetNames())
	for _, s := range append(faults.Specs(momentNames()), disk.Specs()...) {
		if survived(s.Purpose) {
			specs = append(specs, s)
		}
	}
	for i := range specs {
		switch s := &specs[i]; {
		case network.Owns(s.Purpose):
			s.Words = packetWords
		case s.Purpose == faults.PurposeCrash, s.Purpose == faults.PurposePower:
			s.Words = deathWords
		}
	}
	specs = append(specs,
		diskModelSpec(),
		sim.Spec{Purpose: PurposeOperation, Name: "op", Class: sim.ClassOperation, Doc: "a client chooses its next operation", Fields: sim.FieldA | sim.FieldEpoch, Value: operationFormat{}},
		sim.Spec{Purpose: PurposeSchedule, Name: "schedule", Class: sim.ClassTiming, Words: scheduleWords, Doc: "the goroutines of a process take turns in a random order", Fields: sim.FieldA | sim.FieldEpoch, Value: sim.CountFormat{}},
		sim.Spec{Purpose: PurposeSetting, Name: "setting", Class: sim.ClassSetting, Words: settingWords, Doc: "a setting of the program has another value than its lowest; the number is the way to the highest, in thousandths of a logarithmic scale", Fields: sim.FieldEpoch, Value: sim.CountFormat{}},
		sim.Spec{Purpose: PurposeHome, Name: "home", Class: sim.ClassSetting, Words: homeWords, Doc: "a client asks this server first for each operation, and not the one that answered last; the number is that of the server", Fields: sim.FieldA, Value: sim.CountFormat{}},
		sim.Spec{Purpose: PurposeHang, Name: "hang", Class: sim.ClassFault, Words: hangWords, Doc: "when all other faults end, the disk of the leader hangs for good, and the other servers must do without it", Value: sim.FlagFormat{}},
	)
	return sim.NewVocabulary(stage.ProcNames(), append(specs, extra...)...)
}

func survived(p sim.Purpose) bool {
	switch p {
	case faults.PurposeIsolate, faults.PurposeSplit, faults.PurposeCut, faults.PurposeCrashAt, faults.PurposePowerAt, faults.PurposeBlackout,
		faults.PurposeCrash, faults.PurposePower, faults.PurposePause, faults.PurposeStall,
		faults.PurposeAimIsolate, faults.PurposeAimCrash, faults.PurposeAimPower, faults.PurposeAimPause, faults.PurposeAimStall, faults.PurposeSuspend,
		faults.PurposePartition, faults.PurposeHold, faults.PurposeCrashLoop,
		faults.PurposeMembers, faults.PurposeAimMembers, faults.PurposeTransfer, faults.PurposeAimTransfer, faults.PurposeSnapshot, faults.PurposeAimSnapshot,
		disk.Torn, disk.SlowSync, disk.Names, disk.Landed, disk.NoSpace:
		return true
	}
	return false
}

// operation is a choice of a client: it sets or gets a key.
type operation struct {
	set bool
	key uint64
}

// number packs an operation into a choice, which is above 0.
func (o operation) number() int64 {
	if o.set {
		return 2 + 2*int64(o.key)
	}
	return 1 + 2*int64(o.key)
}

func operationOf(choice int64) operation {
	return operation{set: choice%2 == 0, key: uint64(choice-1) / 2}
}

func (o operation) String() string {
	if o.set {
		return fmt.Sprintf("set k%d", o.key)
	}
	return fmt.Sprintf("get k%d", o.key)
}

// maxKeys bounds the keys of a run.
const maxKeys = 1 << 16

// operationFormat is the text of an operation with the pause before it: "set k1 after 12ms".
type operationFormat struct{}

// Form implements sim.ValueFormat.
func (operationFormat) Form() string {
	return "a set or get of a key and a pause, like: set k1 after 12ms"
}

// Append implements sim.ValueFormat.
func (operationFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	return fmt.Appendf(dst, "%v after %v", operationOf(v.N), time.Duration(v.For))
}

// Parse implements sim.ValueFormat.
func (f operationFormat) Parse(s string) (sim.Value, error) {
	if s == "calm" {
		return sim.Value{}, nil
	}
	words := strings.Fields(s)
	if len(words) == 4 && (words[0] == "set" || words[0] == "get") && strings.HasPrefix(words[1], "k") && words[2] == "after" {
		key, err := strconv.ParseUint(words[1][1:], 10, 32)
		pause, wrong := time.ParseDuration(words[3])
		if err == nil && wrong == nil && key < maxKeys && pause >= 0 {
			return sim.Value{N: operation{words[0] == "set", key}.number(), For: int64(pause)}, nil
		}
	}
	return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", s, f.Form())
}

// checkDisturbance returns an error if the subject of a disturbance does not exist in a run.
func checkDisturbance(v *sim.Vocabulary, d sim.Disturbance, servers, clients, keys int) error {
	s, spec := d.Key.Subject(), v.Spec(d.Key.Purpose())
	isServer := func(id sim.ProcID) bool { return id >= 1 && int(id) <= servers }
	isClient := func(id sim.ProcID) bool { return id > stage.ClientBase && int(id-stage.ClientBase) <= clients }
	for _, part := range [...]struct {
		used sim.Fields
		id   sim.ProcID
	}{{sim.FieldA, s.A}, {sim.FieldB, s.B}} {
		if spec.Fields&part.used != 0 && !isServer(part.id) && !isClient(part.id) {
			return fmt.Errorf("%s does not exist: there are servers n1..n%d and clients c1..c%d", v.AppendProc(nil, part.id), servers, clients)
		}
	}
	switch p := d.Key.Purpose(); {
	case (p == PurposeOperation || p == PurposeHome) && !isClient(s.A):
		return fmt.Errorf("%s is a server: %s is about clients", v.AppendProc(nil, s.A), spec.Name)
	case p == PurposeHome && (d.Value.N < 0 || d.Value.N > int64(servers)):
		return fmt.Errorf("server %d does not exist: there are servers 1 to %d", d.Value.N, servers)
	case p == PurposeOperation:
		if key := operationOf(d.Value.N).key; !d.Value.Calm() && (d.Value.N < 1 || key >= uint64(keys)) {
			return fmt.Errorf("operation about k%d: there are keys k0..k%d", key, keys-1)
		}
	case (p == PurposeSchedule || disk.Owns(p)) && !isServer(s.A):
		return fmt.Errorf("%s is a client: %s is about servers", v.AppendProc(nil, s.A), spec.Name)
	}
	return faults.Check(d, stage.Present(servers, clients))
}
