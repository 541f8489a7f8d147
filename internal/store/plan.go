package store

import (
	"cmp"
	"time"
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
	Hash    string `json:"hash,omitempty"` // of the program, or of the hosted programs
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
	Rate     Fraction `json:"rate,omitzero"` // that the user has accepted
	Callers  string   `json:"callers,omitempty"`
	Scenario string   `json:"scenario,omitempty"`
	Detail   string   `json:"detail,omitempty"`
	With     string   `json:"with,omitempty"`
	Reason   string   `json:"reason,omitempty"`
	Expires  string   `json:"expires,omitempty"` // the last valid day, "2027-03-31"
}

// key returns the part of e that says what it matches. It stays the same when lines move.
func (e Entry) key() Entry {
	e.Place, e.Reason, e.Expires, e.Rate = "", "", "", Fraction{}
	return e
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
