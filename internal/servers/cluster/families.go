package cluster

import (
	"slices"

	"raftsim/faults"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
	"raftsim/sim/disk"
)

// family is a group of faults, which a system survives or not. Package draw has the chance of each.
type family struct {
	name     string // in cluster.toml
	purposes []sim.Purpose
}

// families returns all faults. Packets have no purposes here, because late packets are no fault.
func families() []family {
	return []family{
		{"messages", nil},
		{"partition", []sim.Purpose{faults.PurposeIsolate, faults.PurposeAimIsolate, faults.PurposeSplit, faults.PurposeCut, faults.PurposePartition, faults.PurposeHold}},
		{"reset", []sim.Purpose{purposeReset}},
		{"clock", []sim.Purpose{faults.PurposeClock, faults.PurposeClockStep, faults.PurposeClockRate, purposeWallStep}},
		{"suspend", []sim.Purpose{faults.PurposeSuspend}},
		{"pause", []sim.Purpose{faults.PurposePause, faults.PurposeAimPause}},
		{"goroutine", []sim.Purpose{purposeGoroutine}},
		{"aimed", []sim.Purpose{purposeAimed, purposeAtSend}},
		{"sigterm", []sim.Purpose{purposeTermAt, purposeTerm}},
		{"kill", []sim.Purpose{faults.PurposeCrashAt, faults.PurposeAimCrash, faults.PurposeCrash, faults.PurposeCrashLoop}},
		{"power", []sim.Purpose{faults.PurposePowerAt, faults.PurposeAimPower, faults.PurposePower, faults.PurposeBlackout}},
		{"torn", []sim.Purpose{disk.Torn, disk.Names, disk.Landed, disk.EarlySize, disk.EarlyPages}},
		{"slow-disk", []sim.Purpose{disk.SlowSync, faults.PurposeStall, faults.PurposeAimStall}},
		{"full-disk", []sim.Purpose{disk.NoSpace}},
		{"failed-sync", []sim.Purpose{disk.SyncFails}},
		{"read-error", []sim.Purpose{faults.PurposeReadErrors}},
		{"rot", []sim.Purpose{faults.PurposeDamage}},
		{"upgrade", []sim.Purpose{purposeUpgrade}},
	}
}

// FaultNames returns the faults that cluster.toml and --faults can name.
func FaultNames() (names []string) {
	for _, f := range families() {
		names = append(names, f.name)
	}
	return names
}

// permits reports whether the system is meant to survive the faults of a purpose.
func permits(f *clusterfile.File, p sim.Purpose) bool {
	return slices.ContainsFunc(allFamilies[:], func(of family) bool { return slices.Contains(of.purposes, p) && slices.Contains(f.Survives, of.name) })
}
