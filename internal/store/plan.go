package store

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"raftsim/internal/check/names"
)

// Plan says which runs the shards of a campaign make. All shards must have equal plans.
type Plan struct {
	Night     string        `json:"night"` // see CheckNight
	Build     Build         `json:"build"`
	Scenarios []string      `json:"scenarios"`
	Set       []string      `json:"set,omitempty"`
	Seeds     string        `json:"seeds"`  // "1-200", "5-"
	Shards    int           `json:"shards"` // at least 1
	Time      time.Duration `json:"time_ns,omitempty"`
	StopAt    []string      `json:"stop_at,omitempty"`
	Known     []Entry       `json:"known,omitempty"`
	// Scopes has the scope of each scenario of real servers or Go tests. Older plans have none.
	Scopes map[string]Scope `json:"scopes,omitempty"`
	// Checks has the checks of the same scenarios. Older plans have none.
	Checks map[string]Checks `json:"checks,omitempty"`
	// Unstarted is the time of a campaign that could not start, in nanoseconds since 1970. Such a plan has no build and no
	// runs, and counts only until a later campaign of its night has started.
	Unstarted int64 `json:"unstarted,omitempty"`
	// Inconclusive is the largest fraction of inconclusive runs in a green night.
	Inconclusive Fraction `json:"inconclusive"`
}

// ID returns the hash that names the plan.
func (p *Plan) ID() string { return checksum(encode(kindPlan, p)) }

// Fraction is Num/Den. The zero value is 0.
type Fraction struct {
	Num uint64 `json:"num"`
	Den uint64 `json:"den"`
}

// Build names the program under test. Two builds are the same if their hashes are equal. Builds
// without a hash are compared by commit, and then by version.
type Build struct {
	Version string `json:"version,omitempty"`
	Commit  string `json:"commit,omitempty"`
	Hash    string `json:"hash,omitempty"` // of the program, or of the programs that it tests
	// Programs is a hash of real servers and what they start with. Unlike Hash, it stays the same with another
	// simulator, workload, fault or excuse in cluster.toml, because these mend no bug.
	Programs string `json:"programs,omitempty"`
	// Servers is like Programs, without the clients. Older plans and those of Go tests have none.
	Servers string `json:"servers,omitempty"`
	// Draws has the flags that change which faults and operations the seeds of real servers draw.
	Draws string `json:"draws,omitempty"`
	// Search is the version of the search of real servers. Older plans have 0.
	Search int `json:"search,omitempty"`
	// Runtime is the runtime in the hashes of real servers and Go tests. Older plans have 0, which is runtime 1.
	Runtime int `json:"runtime,omitempty"`
	// Overlay is behaviour.Overlay for that runtime. Older plans have 0.
	Overlay int `json:"overlay,omitempty"`
	// Architecture is that of real servers and Go tests, unless it is amd64. The same source has another hash and other runs there.
	Architecture string `json:"architecture,omitempty"`
}

func (b Build) key() string { return cmp.Or(b.Hash, b.Commit, b.Version) }

// programs is equal for two builds that have the same bugs.
func (b Build) programs() string { return cmp.Or(b.Programs, b.key()) }

// String returns a name that a person can look up: the commit or the version, and the start of the
// hash. One commit can have several builds.
func (b Build) String() string {
	name := cmp.Or(b.Commit[:min(12, len(b.Commit))], b.Version)
	if name != "" && b.Hash != "" {
		return name + " " + b.Hash[:min(8, len(b.Hash))]
	}
	return cmp.Or(name, b.Hash, "unknown")
}

// Entry is an entry of the list of known violations.
type Entry struct {
	Place    string   `json:"place"` // "known.toml:12"; it names the entry within its plan
	Rule     string   `json:"rule,omitempty"`
	Finding  string   `json:"finding,omitempty"` // an identity; "" for a broad entry
	Exact    bool     `json:"exact,omitempty"`
	Version  int      `json:"version,omitempty"`
	Rate     Fraction `json:"rate,omitzero"`      // that the user has accepted
	Callers  string   `json:"callers,omitempty"`  // checksums
	Symptoms string   `json:"symptoms,omitempty"` // a line for each
	Stacks   string   `json:"stacks,omitempty"`   // the same
	Renamed  string   `json:"renamed,omitempty"`  // what differs from the entry in the file: "main.put is now main.save"
	Scenario string   `json:"scenario,omitempty"`
	Detail   string   `json:"detail,omitempty"`
	With     string   `json:"with,omitempty"`
	Reason   string   `json:"reason,omitempty"`
	Expires  string   `json:"expires,omitempty"` // the last valid day, "2027-03-31"
}

// key returns the part of e that says what it matches. It stays the same when lines move.
func (e Entry) key() Entry {
	e.Place, e.Reason, e.Expires, e.Rate, e.Renamed = "", "", "", Fraction{}, ""
	return e
}

// Named returns the part of the entry that names findings.
func (e Entry) Named() names.Entry {
	limits := names.Limits{Symptoms: names.Lines(e.Symptoms), Callers: names.Lines(e.Stacks)}
	return names.Entry{Rule: e.Rule, Finding: e.Finding, Version: e.Version, Limits: limits, Checksums: e.Callers}
}

// Means reports whether the entry is about only one finding, and that has an identity. An edit can change the name of a finding
// with callers. The entry must have covered the finding.
func (e Entry) Means(identity string) bool { return e.Named().Means(identity) }

// RenameNote says that an entry has followed a renamed function.
func (e Entry) RenameNote() string {
	return fmt.Sprintf("%s has old names: %s. A stored case shows the same finding, so the entry still applies. Replace it by this one:", e.Place, e.Renamed)
}

// Lines returns the entry as a file has it.
func (e Entry) Lines() []string {
	lines := names.EntryLines(e.Finding, e.Named().Limits)
	lines[slices.Index(lines, names.EmptyReason)] = "reason = " + strconv.Quote(e.Reason)
	for _, pair := range [...][2]string{{"scenario", e.Scenario}, {"detail", e.Detail}, {"with", e.With}, {"expires", e.Expires}} {
		if pair[1] != "" {
			lines = append(lines, pair[0]+" = "+strconv.Quote(pair[1]))
		}
	}
	if e.Rate.Num > 0 {
		lines = append(lines, fmt.Sprintf(`rate = "%d/%d"`, e.Rate.Num, e.Rate.Den))
	}
	return lines
}

// Word describes a counter or an exemption for people.
type Word struct {
	Name  string `json:"name"`
	Group string `json:"group"` // of a counter, or GroupExemptions
	Doc   string `json:"doc"`
}

// GroupExemptions is the group of the words for [Tally.Exempt].
const GroupExemptions = "exemptions"

// GroupPermitted is the group of the words that name the counters of faults which a cluster.toml permits.
const GroupPermitted = "permitted"

// GroupLabels is the group of the words whose Doc is the name that texts give to the counter of a fault.
const GroupLabels = "labels"

// GroupTested is the group of the words whose names say what the campaigns of a night have tested.
const GroupTested = "tested"

// GroupFlags is the group of the words whose names are the hashes of builds of real servers. Their Doc has a line FLAG=VALUE for each
// flag that selects these servers.
const GroupFlags = "flags"

// GroupOrigins is the group of the words whose names are the origins of a night's builds, and whose Doc is that night.
// They are not in the plan, so shards of one build stay one campaign after a commit.
const GroupOrigins = "origins"
