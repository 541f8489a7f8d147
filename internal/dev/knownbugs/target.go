package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

const (
	scenario = "mixed"
	today    = "default" // the version that the go.mod of the example has
	hang     = 10 * time.Minute
)

// hints are for the commands in seed files. They need no flags, because the files remember those.
var hints = campaign.Hints{Program: "simrun"}

// target is a version of a system with the flags of its campaigns.
type target struct {
	system  *system
	version string   // "" for that of a seed file
	flags   []string // of simrun, as FLAG=VALUE or as two words
}

var notInNames = regexp.MustCompile(`[^\w.]+`)

// name can be that of a folder.
func (t target) name() string {
	return notInNames.ReplaceAllString(strings.Join(append([]string{t.system.name, t.version}, t.flags...), "-"), "-")
}

// bugs returns the rows that a campaign on the target is for.
func (t target) bugs() []*bug {
	return slices.DeleteFunc(slices.Clone(t.system.bugs), func(b *bug) bool { return b.target(t.system).name() != t.name() })
}

// subject is a target with its programs.
type subject struct {
	catalogue *scenarios.Catalogue
	version   string // that the build has
	runner    *scenarios.Runner
	system    *cluster.System
}

// open returns the subject of the target, and a seed file, unless that is nil. Only runs need compile.
func (t target) open(seedFile *string, compile bool) (*subject, *scenarios.SeedFile, error) {
	var flags []string
	if seedFile != nil {
		flags = flagsIn(filepath.Join(t.system.dir, *seedFile))
	}
	if t.version != "" {
		_, flags = programs.TakeFlag(flags, programs.FlagServerArg) // the target has its own
		flags = append(flags, clusterfile.FlagVersion+"="+t.version)
	}
	for i := 0; i < len(t.flags); i++ {
		flag := t.flags[i]
		if !strings.Contains(flag, "=") && i+1 < len(t.flags) {
			i++
			flag += "=" + t.flags[i]
		}
		flags = append(flags, flag)
	}
	file := clusterfile.FileName
	others, flags := programs.TakeFlag(flags, programs.FlagCluster)
	if len(others) > 0 {
		file = filepath.Base(others[0])
	}
	file = filepath.Join(t.system.dir, file)
	set, err := programs.Open(file, flags)
	if err != nil {
		return nil, nil, err
	}
	system := cluster.NewSystem(set)
	if compile {
		if seedFile != nil {
			system.PreferProgramsOf(textIn(filepath.Join(t.system.dir, *seedFile)))
		}
		if err := system.Compile(context.Background()); err != nil {
			return nil, nil, err
		}
	}
	system.RememberPath(file)
	s := &subject{system: system, version: system.Version()}
	if s.catalogue, err = scenarios.NewCatalogue(system.Scenarios()...); err != nil || seedFile == nil {
		return s, nil, err
	}
	f, err := campaign.Read(s.catalogue, filepath.Join(t.system.dir, *seedFile))
	return s, f, err
}

// flagsIn returns the flags that a seed file remembers. It leaves the errors of the file to campaign.Read.
func flagsIn(name string) []string { return seedflags.Read(textIn(name)) }

func textIn(name string) string {
	data, _ := os.ReadFile(name)
	text, _ := scenarios.DecodeText(name, data)
	return text
}

// trial is a run that has been made.
type trial struct {
	*subject
	made         *scenarios.Case
	digest       uint64
	inconclusive bool
	violations   []checker.Violation
	result       *scenarios.Result // nil for a run that was recorded at once
	servers      int
	record       *record.Record  // after recordEvents
	events       []string        // its events, as signs see them
	listed       *scenarios.Case // see withFaultsBefore
}

func (s *subject) run(c *scenarios.Case, o scenarios.RunOptions) (*trial, error) {
	if s.runner == nil {
		s.runner = scenarios.NewRunner(s.catalogue)
	}
	o.NoCauses = true // signs describe symptoms
	result, err := campaign.GuardedBy(s.runner, c, o, hang)
	if err != nil {
		s.runner = nil
		return nil, err
	}
	return &trial{subject: s, made: c, digest: result.Digest, inconclusive: result.Verdict == scenarios.Inconclusive, violations: result.Violations, result: result, servers: c.Options.Cluster.Nodes}, nil
}

// runSeed makes a run. If many runs need their events, it is cheaper to record all.
func (s *subject) runSeed(seed uint64, recorded bool) (*trial, error) {
	c, err := s.catalogue.Case(scenario, seed)
	if err != nil {
		return nil, err
	}
	if !recorded {
		return s.run(c, scenarios.RunOptions{})
	}
	return s.runRecorded(c)
}

func (s *subject) runRecorded(c *scenarios.Case) (*trial, error) {
	rec, err := campaign.GuardedRecord(s.catalogue, c, nil, hang)
	if err != nil {
		return nil, err
	}
	r := trialOf(rec)
	r.subject, r.made = s, c
	return r, nil
}

// recordEvents provides the record and the events. It makes the run again if it was not recorded.
func (r *trial) recordEvents() error {
	if r.record == nil {
		rec, err := campaign.GuardedRecord(r.catalogue, r.made, nil, hang)
		if err != nil {
			return err
		} else if rec.Digest != r.digest {
			return r.differs()
		}
		r.record = rec
	}
	for i := len(r.events); i < len(r.record.Events); i++ {
		r.events = append(r.events, eventLine(&r.record.Events[i]))
	}
	return nil
}

// violationsOf returns those with an identity.
func (r *trial) violationsOf(identity string) []checker.Violation {
	return slices.DeleteFunc(slices.Clone(r.violations), func(v checker.Violation) bool { return !v.HasIdentity(identity) })
}

func (r *trial) differs() error {
	return fmt.Errorf("the seed %d gives another run when it is recorded", r.made.Seed)
}

// trialOf returns what signs without a cause need of a run.
func trialOf(rec *record.Record) *trial {
	r := &trial{digest: rec.Digest, inconclusive: rec.Verdict == scenarios.Inconclusive.String(), servers: rec.Servers, record: rec}
	for _, f := range rec.Findings {
		if !f.MissingSync.InTrial {
			r.violations = append(r.violations, f.Violation)
		}
	}
	return r
}

// withFaultsBefore makes the run again without the faults from a time on. Call recordEvents before.
func (r *trial) withFaultsBefore(until sim.Time) (*trial, error) {
	v, err := r.catalogue.Vocabulary(r.made.Scenario)
	if err != nil {
		return nil, err
	}
	if r.listed == nil {
		again, err := r.run(r.made, scenarios.RunOptions{Record: true, RecordCalm: true})
		if err != nil {
			return nil, err
		}
		r.listed = r.catalogue.ExplicitOperations(r.made, again.result.Recorded)
	}
	earlier := r.faultsBefore(v, until)
	cut := *r.listed
	cut.Overrides = slices.DeleteFunc(slices.Clone(cut.Overrides), func(d sim.Disturbance) bool { return v.Class(d) == sim.ClassFault && !earlier[d.Key] })
	return r.run(&cut, scenarios.RunOptions{})
}

// faultsBefore returns the faults that have struck before a time. Call recordEvents before.
func (r *trial) faultsBefore(v *sim.Vocabulary, until sim.Time) map[sim.Key]bool {
	earlier := make(map[sim.Key]bool)
	for i := range r.record.Events {
		if e := &r.record.Events[i]; e.Kind == kind.Fault && e.At < until {
			if d, err := v.ParseLine(e.Str("line")); err == nil {
				earlier[d.Key] = true
			}
		}
	}
	return earlier
}

// save writes the seed file of the run, about one of its findings.
func (r *trial) save(name, identity string) error {
	if r.result == nil || r.result.Recorded == nil { // the file counts the recorded faults
		again, err := r.run(r.made, scenarios.RunOptions{Record: true})
		if err != nil {
			return err
		} else if again.digest != r.digest {
			return r.differs()
		}
		r.result = again.result
	}
	text, err := campaign.TextOf(r.catalogue, r.made, r.result, identity, name, hints)
	if err != nil {
		return err
	}
	return campaign.WriteFile(name, text, true)
}
