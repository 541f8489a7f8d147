package enginecmd

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"raftsim/internal/engine/build"
)

// raftLibrary has the key leads for some releases of a library.
type raftLibrary struct {
	modules []string
	since   string // the first release with these log lines
	leads   string
}

var (
	hashicorpModules  = []string{"github.com/hashicorp/raft"}
	dragonboatModules = []string{"github.com/lni/dragonboat/v3", "github.com/lni/dragonboat/v4"}
	etcdModules       = []string{
		"go.etcd.io/raft/v3", "go.etcd.io/etcd/raft/v3", "go.etcd.io/etcd", "github.com/coreos/etcd",
	}
)

// raftLibraries has newer releases first. The texts match logs in text and in JSON.
var raftLibraries = []raftLibrary{
	{
		modules: hashicorpModules, since: "v1.3.10",
		leads: `log = "entering leader state", term = "election won${any}term${any}${term}", until = "entering follower state"`,
	}, {
		modules: hashicorpModules, since: "v1.1.2",
		leads: `log = "entering leader state", term = "entering candidate state${any}term${any}${term}", ` +
			`until = "entering follower state"`,
	}, {
		modules: hashicorpModules, since: "v1.0.0",
		leads: `log = "entering Leader state", term = "entering Candidate state in term ${term}", until = "entering Follower state"`,
	},
	{modules: hashicorpModules, since: "v0.0.0", leads: `log = "entering Leader state", until = "entering Follower state"`},
	{modules: dragonboatModules, since: "v3.2.0", leads: `log = ",a:${any}] [${group}:${any}] t${term} became leader"`},
	{modules: dragonboatModules, since: "v3.0.0", leads: `log = ",applied:${any}] [${group}:${any}] term ${term} became the leader"`},
	{modules: etcdModules, since: "v0.0.0", leads: `log = "became leader at term ${term}", until = "became follower at term"`},
}

const unknownLeads = `# leads = { log = "became leader in term ${term}" } # each term may then have only one leader`

var requirement = regexp.MustCompile(`(?m)^\s*(?:require\s+)?(\S+)[ \t]+(v\d\S*)[ \t]*(// indirect)?(=>)?`)

// leadsLines returns the lines of cluster.toml about the key leads, for the module that has a folder.
func leadsLines(folder string) string {
	for _, above := range foldersAbove(filepath.Join(folder, "go.mod")) {
		if text, err := os.ReadFile(filepath.Join(above, "go.mod")); err == nil {
			return leadsLinesOf(string(text))
		}
	}
	return unknownLeads
}

// leadsLinesOf takes the text of a go.mod. The server may not use an indirect dependency, so that gives only a comment.
func leadsLinesOf(goMod string) string {
	lines, required := unknownLeads, requirement.FindAllStringSubmatch(goMod, -1)
	for _, library := range raftLibraries {
		for _, match := range required {
			module, release := match[1], build.ReleaseOf(match[2])
			isIndirect, isReplacement := match[3] != "", match[4] != ""
			if isReplacement || !slices.Contains(library.modules, module) || release.Before(build.ReleaseOf(library.since)) {
				continue
			}
			comment := "# " + module + " logs this at the level info. With several Raft groups, ${term} needs ${group}.\n"
			key := "leads = { " + library.leads + " }"
			if !isIndirect {
				return comment + key
			}
			if lines == unknownLeads {
				lines = comment + "# " + key
			}
		}
	}
	return lines
}
