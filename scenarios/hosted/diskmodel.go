package hosted

// The disk model says what a power loss may take. A new case names it in a line.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/linux/files"
	"raftsim/scenarios"
	"raftsim/sim"
)

// diskModels has the names of the values of files.Model.
func diskModels() []string {
	return []string{files.POSIX: "posix", files.Ext4: "ext4", files.Lenient: "lenient"}
}

// wantedModel returns the variable SIM_DISK in the environment of the program, or "".
func (p *Program) wantedModel() string {
	for _, variable := range p.Env {
		name, ok := strings.CutPrefix(variable, "SIM_DISK=")
		name = strings.TrimSpace(name)
		if ok && name != "" {
			return strings.ToLower(name)
		}
	}
	return ""
}

// withDiskModel adds the line to the cases of a scenario.
func (p *Program) withDiskModel(makeCase func(seed uint64) *scenarios.Case) func(seed uint64) *scenarios.Case {
	return func(seed uint64) *scenarios.Case {
		c := makeCase(seed)
		if v, err := (modelFormat{}).Parse(cmp.Or(p.wantedModel(), "posix")); err == nil { // or else the run reports it
			c.Overrides = append(c.Overrides, sim.Disturbance{Key: sim.MakeKey(purposeDiskModel, sim.Subject{}), Value: v})
		}
		return c
	}
}

// diskModel returns the model of a run. A case without the line has that of SIM_DISK, or else the model lenient.
func (w *World) diskModel() (files.Model, error) {
	name := cmp.Or(w.program.wantedModel(), "lenient")
	v, err := modelFormat{}.Parse(name)
	if err != nil || v.Calm() {
		return 0, fmt.Errorf("SIM_DISK is %q in the environment of the program: it must be posix, ext4 or lenient", name)
	}
	if line := w.stage.Fates.Ask(sim.MakeKey(purposeDiskModel, sim.Subject{}), 0, 0); !line.Calm() {
		v = line
	}
	return modelOf(v), nil
}

// modelOf takes a value whose N is one more than a model.
func modelOf(v sim.Value) files.Model { return files.Model(uint64(v.N-1) % uint64(len(diskModels()))) }

func diskModelSpec() sim.Spec {
	return sim.Spec{
		Purpose: purposeDiskModel, Name: "disk-model", Class: sim.ClassSetting, Value: modelFormat{}, Doc: "what a power loss may take from the disks",
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			return "the disks have the model " + diskModels()[modelOf(d.Value)]
		},
	}
}

// modelFormat implements sim.ValueFormat.
type modelFormat struct{}

func (modelFormat) Form() string { return strings.Join(diskModels(), "|") }

func (modelFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	return append(dst, diskModels()[modelOf(v)]...)
}

func (modelFormat) Parse(text string) (sim.Value, error) {
	at := slices.Index(diskModels(), text)
	if at < 0 && text != "calm" {
		return sim.Value{}, fmt.Errorf("value %q: must be posix, ext4, lenient or calm", text)
	}
	return sim.Value{N: int64(at + 1)}, nil
}
