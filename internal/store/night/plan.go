package night

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/run/origin"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/store"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// planOf returns the plan of a campaign, without its night and its seeds.
func planOf(c *campaign.Config, o *Options) (store.Plan, error) {
	if c.Shard.Count > store.MaxShards {
		return store.Plan{}, fmt.Errorf("--shard %s: a store takes at most %d shards", c.Shard, store.MaxShards)
	}
	if err := store.CheckNight(o.Night); o.Night != "" && err != nil {
		return store.Plan{}, fmt.Errorf("--night %w", err)
	}
	build, err := buildOf(c.Catalogue, o)
	p := store.Plan{
		Build: build, Scenarios: c.Scenarios, Set: c.Set, Shards: int(max(c.Shard.Count, 1)), Time: c.Time, StopAt: c.StopAt,
		Inconclusive: store.Fraction{Num: o.Inconclusive.Num, Den: max(o.Inconclusive.Den, 1)},
	}
	for _, e := range c.Known.Entries() {
		p.Known = append(p.Known, EntryOf(e))
	}
	return p, err
}

// EntryOf returns a known entry as a store has it.
func EntryOf(e campaign.KnownEntry) store.Entry {
	entry := store.Entry{
		Place: e.Place, Rule: e.Rule, Finding: e.Finding, Scenario: e.Scenario, Detail: e.Detail, With: e.With, Reason: e.Reason,
		Callers: e.Callers, Symptoms: e.Symptoms, Stacks: e.Stacks,
		Exact: e.Exact, Version: e.Version, Rate: store.Fraction{Num: e.Rate.Num, Den: e.Rate.Den},
	}
	if !e.Expires.IsZero() {
		entry.Expires = e.Expires.AddDate(0, 0, -1).Format(time.DateOnly)
	}
	return entry
}

// configured is a protocol of real servers.
type configured interface {
	// Configuration returns a hash of all that its cluster.toml and its flags say.
	Configuration() string
	// Programs returns a hash of its programs with their arguments, which only a fix must change.
	Programs() string
	// Permits reports whether they let seeds draw a fault.
	Permits(sim.Purpose) bool
}

// served is a protocol with servers and clients.
type served interface {
	// Servers is configured.Programs without the clients.
	Servers() string
}

// narrowed is a protocol whose flags can change what seeds draw.
type narrowed interface {
	// Draws returns store.Build.Draws.
	Draws() string
	// SearchVersion returns store.Build.Search.
	SearchVersion() int
	// Arguments returns the flags of store.GroupFlags.
	Arguments() []string
}

// selfChecking is a protocol in which code of the user checks the runs.
type selfChecking interface {
	// Checks returns a store.Checks. With an error, it is incomplete but not nil.
	Checks() (map[string]string, error)
	// Programs is configured.Programs.
	Programs() string
}

// addScopes sets the scopes and the checks of the plan.
func (s *Shard) addScopes() {
	s.plan.Scopes, s.plan.Checks = make(map[string]store.Scope), make(map[string]store.Checks)
	for _, scenario := range s.config.Catalogue.Scenarios() {
		if !slices.Contains(s.plan.Scenarios, scenario.Name) {
			continue
		}
		if scope := store.ScopeOf(scenario.Tested("")); len(scope) > 0 {
			s.plan.Scopes[scenario.Name] = scope
		}
		system, ok := scenario.Protocol.(selfChecking)
		if !ok {
			continue
		}
		checks, err := system.Checks()
		if err != nil {
			store.Checks(checks).MarkIncomplete(system.Programs())
			s.omit(PartChecks, scenario.Name, err)
		}
		s.plan.Checks[scenario.Name] = checks
	}
}

// flagWords returns the word of store.GroupFlags, if the catalogue has real servers.
func flagWords(cat *scenarios.Catalogue, b store.Build) []store.Word {
	for _, s := range cat.Scenarios() {
		if cluster, ok := s.Protocol.(narrowed); ok {
			return []store.Word{{Name: b.Hash, Group: store.GroupFlags, Doc: strings.Join(cluster.Arguments(), "\n")}}
		}
	}
	return nil
}

// programsOf returns the build of real servers without the hash of their cluster.toml.
func programsOf(build string) string {
	programs, _, _ := strings.Cut(build, "+")
	return programs
}

// simulator returns store.Tally.Simulator. A raftsim from a folder has no version, so the digest of a built-in run stands for its search.
var simulator = sync.OnceValue(func() string {
	own := campaign.ReadBuild()
	name := fmt.Sprintf("%s, behaviour %d", cmp.Or(own.Raftsim, own.Module), seedflags.NewestBehaviour)
	cat, _ := scenarios.NewCatalogue(scenarios.Builtin()...) // only the scenarios of a user can be wrong
	c, _ := cat.Case("mixed", 1)
	if res, err := scenarios.Run(c); err == nil {
		name += ", " + scenarios.FormatDigest(res.Digest)
	}
	return name
})

// buildOf names the system under test by a hash of this program, of the programs that it hosts, and of
// their settings. A commit would not do: it may be unknown, and it misses local changes, replaced modules
// and flags of the compiler.
func buildOf(cat *scenarios.Catalogue, o *Options) (store.Build, error) {
	b, hash := store.Build{Version: o.Build}, xxhash.New()
	if o.Build == "" {
		own := campaign.ReadBuild()
		b.Version, b.Commit = own.Module, own.Commit
		if err := copyProgram(hash); err != nil {
			return b, fmt.Errorf("cannot read this program to name its build: %w: name it with --build", err)
		}
	}
	named := fmt.Sprintf("%q []", o.Build) // the hashes in older stores have these brackets
	programs := named
	var hosted, files, servers, withoutClients []string
	for _, s := range cat.Scenarios() {
		if build := programsOf(cat.Build(s.Name)); build != "" && !slices.Contains(hosted, build) {
			hosted = append(hosted, build)
			programs += fmt.Sprintf(" %q", build)
		}
		if cluster, ok := s.Protocol.(configured); ok {
			files, servers = append(files, cluster.Configuration()), append(servers, cluster.Programs())
			b.Runtime, b.Overlay = seedflags.LastRuntime, seedflags.Overlay
		}
		if cluster, ok := s.Protocol.(served); ok {
			withoutClients = append(withoutClients, cluster.Servers())
		}
		if cluster, ok := s.Protocol.(narrowed); ok {
			b.Draws, b.Search = cluster.Draws(), cluster.SearchVersion()
		}
	}
	if len(files) > 0 && runtime.GOARCH != store.PlainArchitecture {
		b.Architecture = runtime.GOARCH
	}
	fmt.Fprint(hash, programs)
	switch len(files) {
	case 0:
	case len(cat.Scenarios()): // this program has no part of the system under test
		b.Programs = fmt.Sprintf("%016x", xxhash.Sum64String(fmt.Sprintf("%s %q", named, servers)))
	default:
		b.Programs = fmt.Sprintf("%016x", hash.Sum64())
	}
	if len(withoutClients) == len(cat.Scenarios()) {
		b.Servers = fmt.Sprintf("%016x", xxhash.Sum64String(fmt.Sprintf("%s %q", named, withoutClients)))
	}
	fmt.Fprint(hash, strings.Join(files, " "))
	if len(hosted) > 0 && o.Build == "" {
		b.Version, b.Commit = "program", "" // these were of the simulator
	}
	b.Hash = fmt.Sprintf("%016x", hash.Sum64())
	return b, nil
}

func copyProgram(w io.Writer) error {
	f, err := os.Open("/proc/self/exe") // still the running program after a new build has taken its name
	if err != nil {
		var path string
		if path, err = os.Executable(); err == nil {
			f, err = os.Open(path)
		}
	}
	if err != nil {
		return err
	}
	defer f.Close()
	return origin.CopyUnstamped(w, f)
}

// HasPaths reports whether this program contains the folder in which it was compiled. Then the same
// source is another build if it is compiled in another folder.
func HasPaths() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && !slices.Contains(info.Settings, debug.BuildSetting{Key: "-trimpath", Value: "true"})
}

// drawn returns as many seeds as r has, from a first seed below 2^40, as campaign.DrawSeed has.
func drawn(r campaign.Range, night string, b store.Build) campaign.Range {
	first := xxhash.Sum64String(night+"\n"+b.Hash) >> 24
	if r.Last == math.MaxUint64 {
		return campaign.Range{First: first, Last: r.Last}
	}
	return campaign.Range{First: first, Last: first + r.Last - r.First}
}
