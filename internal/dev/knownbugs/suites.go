package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
)

// benchData has the files of the benchmark.
const benchData = "internal/dev/knownbugs/testdata"

// noBug is the name of the server of a suite without a planted bug.
const noBug = "none"

// suite is a server with planted bugs. Its flag -bug switches one on.
type suite struct {
	name         string
	file         string            // in benchData
	otherFiles   map[string]string // by bug, in place of file
	bugs         []string
	isLibrary    bool // its bugs are edits of hashicorp/raft; see library.go
	hasDefects   bool // it uses hashicorp/raft, so a seed can fail without a planted bug; library.go fixes one defect
	inspects     bool // also without --inspect
	withoutLeads bool
	states       bool // the classic server reports its state
}

func allSuites() []suite { return slices.Concat(raftSuites(), applicationSuites()) }

// applicationSuites have their mistakes in the code around a Raft library.
func applicationSuites() []suite {
	hkv := []string{noBug, "clock", "livesnap", "lostrefused", "memstable", "merge", "nobarrier", "precheck", "retry", "wipeboot"}
	ekv := []string{noBug, "confstate", "deadline", "indexfirst", "msglimit", "noreport", "readnowait", "reuseid", "sendfirst", "votesync"}
	return []suite{
		{name: "hkv", file: "hkv/cluster.toml", bugs: hkv, hasDefects: true},
		{name: "ekv", file: "ekv/cluster.toml", bugs: ekv},
		{name: "hkv-advised", file: "hkv/advised.toml", bugs: slices.Clone(hkv), hasDefects: true, inspects: true},
		{name: "ekv-advised", file: "ekv/advised.toml", bugs: slices.Clone(ekv), inspects: true},
		{name: "queue", file: "classic/queue.toml", bugs: []string{noBug, "inflight", "lastid", "quickack", "release"}},
	}
}

// raftSuites have their bugs in Raft itself.
func raftSuites() []suite {
	return []suite{
		{name: "classic", file: "classic/cluster.toml", bugs: []string{
			noBug, "cas", "earlyack", "ignore", "index", "localread", "longlog", "merge", "noop", "noprev",
			"oldsnap", "oldterm", "overcommit", "rename", "staleack", "stalevote", "term", "truncate", "vote",
		}},
		{name: "members", file: "classic/members.toml", bugs: []string{noBug, "bootstrap", "earlychange", "half", "snapmembers"}},
		{
			name: "reported", file: "classic/cluster.toml",
			bugs:       []string{noBug, "ackend", "emptyvote", "leaseread", "notrunc", "selfcount"},
			otherFiles: map[string]string{"leaseread": "classic/leases.toml"}, // a fault of a clock would also break a correct lease
		},
		{name: "leases", file: "classic/leases.toml", bugs: []string{noBug}},
		{name: "races", file: "classic/stops.toml", bugs: []string{noBug, "close", "office"}},
		{name: "lab", file: "lab/cluster.toml", bugs: []string{noBug, "batch", "follow", "grant", "install", "save", "send", "snapindex", "start", "win"}},
		{name: "library", file: "library.toml", bugs: libraryBugs(), isLibrary: true, hasDefects: true},
	}
}

// selectSuites returns the suites with only the bugs that words name: SUITE, SUITE/BUG, or BUG of the first suite that has it.
func selectSuites(words []string) ([]suite, error) {
	all := allSuites()
	if len(words) == 0 {
		return all, nil
	}
	named := make(map[string][]string)
	for _, word := range words {
		at := slices.IndexFunc(all, func(s suite) bool { return s.bugsNamed(word) != nil })
		if at < 0 {
			return nil, fmt.Errorf("%q must name a suite or a planted bug, like classic, vote or members/none", word)
		}
		named[all[at].name] = append(named[all[at].name], all[at].bugsNamed(word)...)
	}
	for i, s := range all {
		all[i].bugs = slices.DeleteFunc(s.bugs, func(bug string) bool { return !slices.Contains(named[s.name], bug) })
	}
	return slices.DeleteFunc(all, func(s suite) bool { return len(s.bugs) == 0 }), nil
}

func (s suite) bugsNamed(word string) []string {
	if word == s.name {
		return s.bugs
	}
	if bug := strings.TrimPrefix(word, s.name+"/"); slices.Contains(s.bugs, bug) {
		return []string{bug}
	}
	return nil
}

// open builds the server, and switches a bug on.
func (s suite) open(ctx context.Context, bug string) (*subject, error) {
	file, err := s.load(ctx, bug)
	if err != nil {
		return nil, err
	}
	if s.withoutLeads {
		for _, r := range file.Servers {
			r.LeadsLog, r.LeadsTerm, r.LeadsUntil = "", "", ""
		}
	}
	if s.states {
		for _, r := range file.Servers {
			r.Builds[0].Tags = []string{"states"}
		}
	}
	return buildSubject(ctx, file, "-bug="+bug)
}

func (s suite) fileOf(bug string) string {
	return filepath.Join(benchData, cmp.Or(s.otherFiles[bug], s.file))
}

func (s suite) load(ctx context.Context, bug string) (*clusterfile.File, error) {
	file, err := programs.LoadFile(s.fileOf(bug))
	if err != nil || !s.hasDefects {
		return file, err
	}
	var edited string
	if s.isLibrary {
		edited, err = editLibrary(ctx)
	} else {
		edited, err = fixApplication(ctx, filepath.Dir(s.fileOf(bug)))
	}
	if err != nil {
		return nil, err
	}
	return file, file.Choose(clusterfile.Choices{clusterfile.FlagCheckout: edited})
}

func buildSubject(ctx context.Context, file *clusterfile.File, serverArgs ...string) (*subject, error) {
	set, err := programs.New(file, serverArgs...)
	if err != nil {
		return nil, err
	}
	system := cluster.NewSystem(set)
	if err := system.Compile(ctx); err != nil {
		return nil, err
	}
	system.RememberPath(file.Path)
	catalogue, err := scenarios.NewCatalogue(system.Scenarios()...)
	return &subject{system: system, catalogue: catalogue}, err
}

// hunt returns the campaign for a bug, before its first run.
func (s suite) hunt(store, bug string) *hunt {
	h := &hunt{dir: filepath.Join(store, s.name+"-"+bug)}
	h.forget()
	return h
}
