package nemesis

// A replicated system must serve while a minority of its servers is out. Other faults end too soon to show that. So the profile
// minority has one setup for each server, and a last one for the leader. Package cluster plays them, and checks the responses.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

// These setups take a minority out. Each belongs to the family of its fault, so they do not need the family aimed.
const (
	PurposeMinorityKill sim.Purpose = 200 + iota
	PurposeMinorityPower
	PurposeMinorityCut
)

// RuleNoFailover is the rule of liveness that these setups check.
const RuleNoFailover = "no-failover"

// minorityWay is one of these setups.
type minorityWay struct {
	setup, fault sim.Purpose
	name, words  string
}

func minorityWays() []minorityWay {
	return []minorityWay{
		{setup: PurposeMinorityKill, fault: faults.PurposeCrashAt, name: "minority-kill", words: "is killed"},
		{setup: PurposeMinorityPower, fault: faults.PurposePowerAt, name: "minority-power", words: "loses power"},
		{setup: PurposeMinorityCut, fault: PurposeRepartition, name: "minority-cut", words: "is cut off"},
	}
}

// IsMinority reports whether a purpose is that of such a setup.
func IsMinority(p sim.Purpose) bool { return PurposeMinorityKill <= p && p <= PurposeMinorityCut }

// FaultOfMinority returns the purpose of the fault that such a setup injects.
func FaultOfMinority(p sim.Purpose) sim.Purpose { return minorityWays()[p-PurposeMinorityKill].fault }

// MinorityPeriod is the number of successive seeds of which one has the profile minority.
const MinorityPeriod = 10

const firstMinority = 4

var minority = Profile{
	Name: "minority", doc: "one minority after the other is down or cut off, and the other servers must respond",
	shape: shape{length: 1, density: 1},
	needs: needs{needsOne: []string{"kill", "power", "partition"}, suits: func(f *clusterfile.File) bool { return len(lineupsWithFailover(f)) > 0 }},
	focus: focusOnMinorities(),
}

func focusOnMinorities() focus {
	f := focusOnSetups((*planner).planMinorities)
	f.noLoneFault, f.noTakeHolders = true, true
	f.shapeLoad = func(_ *Nemesis, load *workload.Config) { load.Plain = true }
	f.countServers = func(d *Draw) int { return d.serversOf(lineupsWithFailover(d.file)) }
	return f
}

func (k knobs) hasMinorities(f *clusterfile.File) bool {
	return k%MinorityPeriod == firstMinority && minority.fits(f)
}

// TriesMinorities reports whether some seeds of a file have that profile.
func TriesMinorities(f *clusterfile.File) bool { return minority.fits(f) }

func lineupsWithFailover(f *clusterfile.File) [][]*clusterfile.Role {
	return slices.DeleteFunc(slices.Clone(f.Lineups), func(lineup []*clusterfile.Role) bool {
		return !slices.ContainsFunc(lineup, func(r *clusterfile.Role) bool { return r.OwesFailover(lineup) })
	})
}

// planMinorities lets the lines take turns with the faults. The leader comes last, because it may have moved away before each turn.
func (p *planner) planMinorities(now int64) {
	lineup := p.file.Lineup(len(p.servers))
	turn := p.words.Below(uint64(len(minorityWays())))
	add := func(server sim.ProcID, spared []string) {
		ways := slices.DeleteFunc(minorityWays(), func(way minorityWay) bool {
			return !Permits(p.file, way.setup) || slices.Contains(spared, FamilyOf(way.setup))
		})
		if len(ways) > 0 {
			turn++
			p.planLine(ways[turn%uint64(len(ways))].setup, sim.Value{At: now, N: int64(server) + 1})
		}
	}
	first := int(p.anyServer())
	for i := range lineup {
		at := (first + i) % len(lineup)
		if lineup[at].OwesFailover(lineup) {
			add(p.servers[at], lineup[at].Except)
		}
	}
	if p.file.FindsLeader() {
		add(0, nil)
	}
}

// FirstOfMinority returns the server that such a line names, or 0 for the leader.
func FirstOfMinority(v sim.Value) sim.ProcID { return sim.ProcID(v.N - 1) }

func minorityFaults() (all []ownFault) {
	for _, way := range minorityWays() {
		all = append(all, ownFault{spec: sim.Spec{
			Purpose: way.setup, Name: way.name, Fault: true, Timed: true, Fields: sim.FieldOrdinal, Value: minorityFormat{},
			Doc: "a minority of the servers " + way.words + " until the others have responded to a read and a write",
			Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
				first := "the leader"
				if server := FirstOfMinority(d.Value); server != 0 {
					first = stage.NameOf(server)
				}
				return planWords + fmt.Sprintf("a minority with %s %s, and stays out until the others respond", first, way.words)
			},
		}})
	}
	return all
}

func checkMinority(d sim.Disturbance, servers int) error {
	if first := FirstOfMinority(d.Value); IsMinority(d.Key.Purpose()) && !d.Value.Calm() && int(first) > servers {
		return fmt.Errorf("%s does not exist: there are servers n1..n%d", stage.NameOf(first), servers)
	}
	return nil
}

// minorityFormat is "at 1.2s with n1". It implements sim.ValueFormat.
type minorityFormat struct{}

func (minorityFormat) Form() string { return "at 1.2s with n1, or at 1.2s with leader" }

func (minorityFormat) Append(dst []byte, v sim.Value) []byte {
	if v.Calm() {
		return append(dst, "calm"...)
	}
	first := "leader"
	if server := FirstOfMinority(v); server != 0 {
		first = stage.NameOf(server)
	}
	return fmt.Appendf(dst, "at %v with %s", time.Duration(v.At), first)
}

func (f minorityFormat) Parse(text string) (sim.Value, error) {
	if text == "calm" {
		return sim.Value{}, nil
	}
	wrong := fmt.Errorf("value %q: must be like %s; or calm", text, f.Form())
	words := strings.Fields(text)
	if len(words) != 4 || words[0] != "at" || words[2] != "with" {
		return sim.Value{}, wrong
	}
	at, err := time.ParseDuration(words[1])
	if err != nil || at < 0 {
		return sim.Value{}, wrong
	}
	if words[3] == "leader" {
		return sim.Value{At: int64(at), N: 1}, nil
	}
	side, err := faults.ParseSide(words[3])
	if err != nil || side.Len() != 1 || stage.NameOf(side.First()) != words[3] || side.First() > stage.ClientBase {
		return sim.Value{}, wrong
	}
	return sim.Value{At: int64(at), N: int64(side.First()) + 1}, nil
}
