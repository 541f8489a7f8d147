package nemesis

// Stored cases with random faults draw their profile anew. This file has the shares of those cases, and must not change.

import "raftsim/internal/servers/clusterfile"

func (k knobs) olderProfile(f *clusterfile.File, way Way) Profile {
	switch {
	case way.Snapshots && k.hasLongHistory(f, way.Behaviour):
		return longHistory
	case way.Elections && k.elects(f):
		return elections
	case way.Sweep && way.BroadSweep:
		return sweep
	case way.Sweep:
		narrow := sweep
		narrow.needsOne = []string{"power"}
		return narrow
	case way.Snapshots && k.hasSnapshots() && k.onceIn("one round", 3):
		return oneRoundOfSnapshots()
	case way.Snapshots && k.hasSnapshots():
		return snapshots
	case way.Snapshots && k.hasForwards(f):
		return forwards
	case way.Triggers && k.between("storm of requests", 0, 99) < 30:
		return requests
	}
	return pick([]share{
		{2, plain.with(shape{length: 1, density: 1, breadth: 30})},
		{1, plain.with(shape{length: 1, density: 1, breadth: 55})},
		{1, plain.with(shape{length: 1, density: 1, breadth: 100})},
		{1, plain.with(shape{length: 2, density: 1, breadth: 30})},
		{1, plain.with(shape{length: 2, density: 1, breadth: 55})},
		{1, dense.with(shape{length: 1, density: 2, breadth: 30})},
		{1, dense.with(shape{length: 2, density: 2, breadth: 30})},
		{2, places.with(shape{length: 3, density: 1, breadth: 10})},
		{1, places.with(shape{length: 2, density: 1, breadth: 10})},
		{1, logLines.with(shape{length: 3, density: 1, breadth: 10})},
		{1, logLines.with(shape{length: 2, density: 1, breadth: 10})},
		{3, leader},
		{2, majorities.with(shape{length: 3, density: 1, breadth: 10})},
		{2, majorities.with(shape{length: 2, density: 1, breadth: 10})},
	}, k.between("storm", 0, 19))
}

func (k knobs) elects(f *clusterfile.File) bool {
	return elections.fits(f) && k.between("elections", 0, 99) < 30
}

func (k knobs) hasSnapshots() bool { return k%5 == 3 }

func (k knobs) hasForwards(f *clusterfile.File) bool {
	return forwards.fits(f) && k.between("storm of requests", 0, 99) < 16
}
