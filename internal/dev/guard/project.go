package guard

import (
	"slices"
	"strings"
)

// Project returns the patterns of raftsim's deterministic packages, and the rules for all its
// packages. Enter a new package here.
func Project() (patterns []string, rules Rules) {
	rules = Rules{
		Imports: []string{
			"bytes", "cmp", "encoding/binary", "encoding/hex", "errors", "fmt", "hash/crc32", "io", "io/fs", "iter",
			"math", "math/bits", "slices", "sort", "strconv", "strings", "time", "unicode/utf8",
			"github.com/cespare/xxhash/v2",
		},
		PackageImports: map[string][]string{
			"sim":                           {noiseGenerator},
			"checker":                       {porcupine, "context"}, // for users' models: a context that never ends
			"raft/client":                   {"crypto/rand"},        // for a start without Config.FirstNumber; the simulator always sets that
			"internal/cores/world":          {porcupine},
			"internal/run/savedtext":        {"golang.org/x/text/encoding/unicode", "golang.org/x/text/transform"},
			"internal/run/tomlfile":         {"github.com/BurntSushi/toml"},
			"scenarios/workload":            {porcupine},
			"internal/crash/panicstack":     {"runtime/debug"},                 // the stack of a caught panic, for people only
			"internal/run/fieldtags":        {"reflect"},                       // of types, whose fields have an order
			"internal/check/modelfault":     {porcupine, "context", "reflect"}, // of a model's values; the order of a map does not count
			"internal/check/wronganswer":    {"reflect"},                       // of answers; it reads no map
			"internal/engine/linux/files":   {"path"},
			"internal/engine/linux/sockets": {"net/netip"},
			"internal/engine/linux/system":  {"net/netip", "path", "testing/fstest"},                                                      // it lists the names of its map in order
			"scenarios":                     {porcupine, "golang.org/x/tools/txtar", "embed", "runtime", "raftsim/internal/run/corename"}, // for comments in seed files
		},
		SingleFileImports: map[string]string{noiseGenerator: "sim/noise.go"},
		Layers:            map[string][]string{},
	}
	var rooms []room
	for _, r := range table {
		for _, r.name = range strings.Fields(r.name) {
			rooms = append(rooms, r)
		}
	}
	for _, r := range rooms {
		rules.Layers[r.name] = nil
		for _, other := range rooms {
			if r.mayImport(other) {
				rules.Layers[r.name] = append(rules.Layers[r.name], other.name)
			}
		}
		if r.deterministic {
			patterns = append(patterns, "./"+r.name)
		}
	}
	return patterns, rules
}

const (
	noiseGenerator = "golang.org/x/exp/rand"
	porcupine      = "github.com/anishathalye/porcupine"
)

// room is a row of the table: a package, and the packages of this module that it may import.
type room struct {
	name          string
	floor         int
	deterministic bool
	below         int      // every package on a floor under this one
	imports       []string // and these; "FOLDER/..." stands for all packages in a folder
	readsRecords  bool     // it works for every system, so it imports none of ofRaft
}

func (r room) mayImport(other room) bool {
	for _, l := range layers {
		if under(l.folder, other.name) && !under(l.folder, r.name) && !matches(l.users, r.name) {
			return false
		}
	}
	isBelow := other.floor < r.below && !(r.readsRecords && slices.Contains(ofRaft, other.name))
	return isBelow || matches(r.imports, other.name)
}

func matches(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		folder, isTree := strings.CutSuffix(pattern, "/...")
		return pattern == name || isTree && under(folder, name)
	})
}

// layers lists the only packages outside a folder that may import it, whatever their rows say. ARCHITECTURE.md has the picture.
var layers = []struct {
	folder string
	users  []string
}{
	{folder: "internal/dev"},
	{folder: "internal/cores", users: []string{"scenarios", "internal/paxos/cluster", "internal/tools/..."}},
	{folder: "internal/cli", users: []string{"cmd/..."}},
	{folder: "internal/past/versions", users: []string{"scenarios", "internal/servers/nemesis"}},
	{folder: "internal/gotest", users: []string{"internal/cli/enginecmd"}},
	{folder: "internal/servers", users: []string{"internal/cli/enginecmd", "internal/dev/...", "scenarios/servers"}},
	{folder: "internal/engine", users: []string{
		"internal/servers/...", "internal/gotest", "internal/cli/enginecmd", "internal/dev/...",
		"internal/bundle", "internal/run/origin", // their rows permit only package program, which is plain data
	}},
}

var ofRaft = []string{"raft", "raft/server", "internal/cores/watch", "internal/cores/watch/facts"}

// testTool is above all other floors: only tests may import such a package.
const testTool = 99

// In table, packages with equal rules share a row. Spaces separate their names.
var table = []room{
	{name: "sim", floor: 0, deterministic: true},
	{name: "raft/quorum raft/vfs raft/statemachine raft/statemachine/lock raft/client", floor: 0, deterministic: true},
	{name: "checker", floor: 0, deterministic: true, imports: []string{"internal/crash/fingerprint", "internal/run/kind", "internal/check/wronganswer"}},
	{name: "internal/check/wronganswer internal/check/evidence internal/check/watches internal/check/positions internal/check/txn", floor: 0, deterministic: true},
	{name: "internal/run/corename internal/check/fisher internal/report/wrap", floor: 0},
	{name: "internal/run/fieldtags internal/run/kind internal/run/savedtext internal/run/tomlfile internal/run/seedflags", floor: 0, deterministic: true},
	{name: "internal/crash/fingerprint internal/crash/panicstack", floor: 0, deterministic: true},

	{name: "raft", floor: 1, deterministic: true, imports: []string{"raft/quorum"}},
	{name: "raft/front", floor: 1, deterministic: true, imports: []string{"raft/client"}},
	{name: "internal/check/leases", floor: 2, deterministic: true, imports: []string{"sim", "internal/run/localclock"}},
	{name: "internal/run/localclock network faults", floor: 1, deterministic: true, imports: []string{"sim"}},
	{name: "internal/past/webassembly", floor: 0, deterministic: true},
	{name: "internal/past/versions", floor: 1, deterministic: true, imports: []string{"sim", "internal/run/seedflags"}},
	{name: "internal/run/disk", floor: 1, deterministic: true, imports: []string{"sim", "raft/vfs"}},
	{name: "scenarios/record", floor: 1, deterministic: true, imports: []string{"sim", "checker", "internal/run/kind"}},
	{name: "internal/run/machinecopy", floor: 4, imports: []string{"sim", "scenarios/record", "internal/run/kind"}},
	{name: "internal/run/variables", floor: 4, imports: []string{"sim", "scenarios/record", "internal/run/contract", "internal/run/kind", "internal/run/machinecopy"}},
	{name: "internal/check/names", floor: 1, imports: []string{"sim", "checker", "internal/crash/panicstack"}},
	{name: "internal/check/modelfault", floor: 1, deterministic: true, imports: []string{"checker"}},
	{name: "internal/report/faultname", floor: 1, imports: []string{"sim"}},

	{name: "raft/storage", floor: 2, deterministic: true, imports: []string{"raft", "raft/vfs"}},

	{name: "raft/server", floor: 3, deterministic: true, imports: []string{
		"raft", "raft/quorum", "raft/vfs", "raft/statemachine", "raft/client", "raft/storage",
	}},

	// This is another protocol. Of Raft it may import only the interface of file systems.
	{name: "internal/register/abd", floor: 1, deterministic: true, imports: []string{"raft/vfs"}},
	{name: "internal/run/stage", floor: 2, deterministic: true, imports: []string{"sim", "internal/run/disk", "network", "faults", "checker", "scenarios/record", "internal/run/kind"}},
	{name: "internal/run/eventtext", floor: 2, deterministic: true, imports: []string{"sim", "internal/run/stage"}},
	{name: "internal/register", floor: 2, deterministic: true, imports: []string{
		"sim", "internal/run/disk", "network", "faults", "checker", "scenarios/record", "internal/run/kind", "internal/crash/panicstack", "internal/run/stage", "internal/register/abd", "internal/run/eventtext",
	}},

	// This judge reads the bytes on disks, and must not use the package that wrote them.
	{name: "internal/cores/ledger", floor: 4, deterministic: true, imports: []string{"raft", "checker"}},
	{name: "internal/check/reported", floor: 4, below: 4},
	{name: "internal/report/sentences", floor: 4, deterministic: true, below: 4},
	// Clients do not depend on the world, which hosts them.
	{name: "scenarios/workload", floor: 4, deterministic: true, below: 4},
	// All systems report through these two.
	{name: "internal/run/counters", floor: 4, deterministic: true, imports: []string{"network", "faults", "internal/run/disk", "raft/client", "scenarios/workload"}},
	{name: "internal/run/contract", floor: 4, deterministic: true, imports: []string{
		"sim", "network", "faults", "checker", "raft/client", "scenarios/record", "scenarios/workload", "internal/check/evidence", "internal/crash/fingerprint",
		"internal/check/names", "internal/run/counters", "internal/run/disk", "internal/run/stage",
	}},
	{name: "internal/cores/story", floor: 4, deterministic: true, below: 4, imports: []string{"scenarios/workload", "internal/run/contract", "internal/run/counters"}},
	// Watchers see hosts through an interface. The world reports events to package watch, which passes them on. The watchers below it share only the facts.
	{name: "internal/cores/watch/facts", floor: 4, deterministic: true, below: 4, imports: []string{"scenarios/workload", "internal/cores/ledger", "internal/cores/story", "internal/run/contract", "internal/run/counters"}},
	{
		name: "internal/cores/watch/accounts internal/cores/watch/beliefs internal/cores/watch/disks internal/cores/watch/progress internal/cores/watch/situations", floor: 4, deterministic: true, below: 4,
		imports: []string{"scenarios/workload", "internal/cores/ledger", "internal/cores/watch/facts", "internal/run/counters"},
	},
	{name: "internal/cores/watch/facts/factstest", floor: testTool, below: 5},
	{name: "internal/cores/watch", floor: 4, deterministic: true, below: 4, imports: []string{"scenarios/workload", "internal/cores/watch/accounts", "internal/cores/watch/beliefs", "internal/cores/watch/disks", "internal/cores/watch/facts",
		"internal/cores/watch/progress", "internal/cores/watch/situations", "internal/cores/story", "internal/run/contract", "internal/run/counters"}},
	{name: "internal/cores/world", floor: 4, deterministic: true, below: 4, imports: []string{"scenarios/workload", "internal/cores/ledger", "internal/cores/watch", "internal/cores/watch/facts", "internal/run/contract", "internal/run/counters"}},

	// These are two more protocols. Of Raft they use only the clients, the map and the file system.
	{name: "internal/paxos", floor: 1, deterministic: true, imports: []string{"raft/statemachine"}},
	{name: "internal/paxos/epaxos", floor: 2, deterministic: true, imports: []string{"internal/paxos"}},
	{name: "internal/paxos/sdpaxos", floor: 2, deterministic: true, imports: []string{"internal/paxos", "raft/statemachine"}},
	{name: "internal/paxos/server", floor: 2, deterministic: true, imports: []string{"internal/paxos", "raft/client", "raft/vfs"}},
	{name: "internal/paxos/cluster", floor: 4, deterministic: true, below: 4, imports: []string{"scenarios/workload", "internal/cores/watch", "internal/cores/story", "internal/cores/world", "internal/report/sentences", "internal/run/contract", "internal/run/counters"}},

	{name: "scenarios", floor: 5, deterministic: true, below: 5},

	{name: "checker/recorded", floor: 6, imports: []string{"sim", "checker", "internal/check/txn", "internal/run/savedtext"}},
	{name: "internal/tools/campaign", floor: 6, below: 6, imports: []string{"internal/tools/shrink", "internal/run/further", "internal/run/abandon", "internal/run/recordfile", "internal/store/plaindata", "internal/past/oldnames"}},
	{name: "internal/report/nightreport", floor: 6, below: 6, imports: []string{"internal/store", "internal/tools/campaign", "internal/tools/shrink"}},
	{name: "internal/cli/subject", floor: 6, imports: []string{"sim", "internal/bundle", "internal/check/evidence", "internal/report/status", "internal/report/summary", "internal/run/further", "internal/run/redact", "internal/run/variables", "scenarios", "internal/tools/campaign", "scenarios/record"}},
	{name: "internal/run/recordfile internal/tools/measure internal/tools/shrink internal/tools/likelihood", floor: 6, below: 6},
	{name: "internal/cli/cifiles", floor: 6, imports: []string{"internal/run/variables", "internal/cli/subject", "internal/tools/campaign"}},
	{name: "internal/store", floor: 6, imports: []string{"internal/run/seedflags", "internal/check/evidence", "internal/check/fisher", "internal/check/names", "internal/crash/fingerprint", "internal/past/oldnames", "internal/past/webassembly"}},
	{name: "internal/past/oldnames", floor: 6, imports: []string{"checker", "internal/check/names"}}, // only the readers of files import it
	{name: "internal/store/plaindata", floor: 6},
	{name: "internal/store/night", floor: 6, below: 6, imports: []string{"internal/store", "internal/tools/campaign", "internal/tools/explain", "internal/tools/shrink", "internal/past/oldnames"}},
	{name: "internal/tools/explain", floor: 6, below: 6, readsRecords: true, imports: []string{"internal/tools/campaign", "internal/crash/logs"}},
	{name: "internal/check/machinecheck internal/run/testcache", floor: 5, imports: []string{"raft/statemachine"}},
	{name: "internal/tools/application", floor: 5, imports: []string{"sim", "checker", "scenarios", "scenarios/workload", "internal/check/machinecheck", "internal/check/modelfault", "internal/cores/world"}},
	{name: "internal/report/status", floor: 5, imports: []string{"sim"}},
	{name: "internal/run/further", floor: 5, imports: []string{"sim", "internal/run/contract"}},
	{name: "internal/run/abandon internal/run/realfile internal/run/redact internal/run/tether", floor: 5},
	{name: "internal/run/origin", floor: 5, imports: []string{"internal/engine/program", "sim", "scenarios"}},
	{name: "internal/report/summary", floor: 5, imports: []string{"sim", "checker", "internal/check/evidence", "internal/check/names", "internal/report/wrap", "internal/run/stage"}},
	{name: "internal/tools/bisect", floor: 6, below: 6, imports: []string{"internal/tools/shrink"}},
	{name: "scenarios/casegen", floor: 6, below: 6, imports: []string{"internal/tools/campaign"}},
	{name: "internal/tools/export internal/report/bugreport", floor: 6, below: 6, readsRecords: true, imports: []string{"internal/tools/campaign", "internal/tools/explain"}},
	{name: "internal/tools/view/guest", floor: 6, below: 6, readsRecords: true, imports: []string{"internal/tools/explain", "internal/tools/campaign", "internal/run/recordfile"}},
	{name: "internal/tools/view", floor: 6, below: 6, readsRecords: true, imports: []string{"internal/tools/view/guest"}},
	{name: "scenarios/simtest", floor: 6, below: 6, imports: []string{"internal/tools/campaign", "internal/tools/shrink", "internal/run/further"}},

	// These are real files. The package is above the deterministic ones, so that none of them can
	// import it.
	{name: "raft/vfs/osfs", floor: 6, imports: []string{"raft/vfs"}},

	{name: "internal/crash/dump", floor: 6, imports: []string{"internal/crash/panicstack"}},
	{name: "internal/crash/logs", floor: 6, imports: []string{"internal/crash/dump", "internal/crash/panicstack"}},
	{name: "internal/bundle", floor: 6, imports: []string{"internal/run/origin", "internal/run/realfile", "internal/run/variables", "internal/engine/program", "sim"}},

	// The engine runs programs on the simulated Linux. Package native never builds one.
	{name: "internal/engine/linux internal/engine/linux/system", floor: 5, deterministic: true},
	{name: "internal/engine/linux/files", floor: 5, deterministic: true, imports: []string{"internal/engine/linux", "raft/vfs", "internal/run/disk"}},
	{name: "internal/engine/linux/sockets", floor: 5, deterministic: true, below: 4, imports: []string{"internal/engine/linux", "internal/report/sentences"}},
	{name: "internal/engine/program internal/engine/coverage internal/engine/abi", floor: 5},
	{name: "internal/engine/cache", floor: 5, imports: []string{"internal/run/realfile"}},
	{name: "internal/engine/toolchain", floor: 5, imports: []string{"internal/engine/cache"}},
	{name: "internal/engine/symbols internal/engine/overlay", floor: 5, imports: []string{"internal/engine/abi"}},
	{name: "internal/engine/cpuid", floor: 5, imports: []string{"internal/engine/overlay"}},
	{name: "internal/engine/image", floor: 5, imports: []string{"internal/engine/linux", "internal/engine/linux/system"}},
	{name: "internal/engine/build", floor: 5, imports: []string{
		"internal/engine/cache", "internal/engine/overlay", "internal/engine/program", "internal/engine/toolchain",
		"internal/engine/cpuid", "internal/engine/image", "internal/engine/linux", "internal/run/realfile", "internal/run/redact", "internal/run/tether",
	}},
	{name: "internal/engine/native", floor: 5, below: 4, imports: []string{
		"internal/engine/cpuid", "internal/engine/coverage", "internal/engine/linux/...", "internal/engine/abi", "internal/engine/overlay",
		"internal/engine/program", "internal/engine/symbols", "internal/engine/image", "internal/run/machinecopy",
	}},

	// These are the two systems on the engine.
	{name: "internal/servers/requests", floor: 6},
	{name: "internal/servers/workplan", floor: 6, below: 5, imports: []string{"internal/servers/requests"}},
	{name: "internal/servers/messages", floor: 6, imports: []string{"sim", "internal/servers/requests"}},
	{name: "internal/servers/history", floor: 6, below: 5, imports: []string{"internal/servers/requests", "internal/servers/workplan", "internal/servers/messages", "checker/recorded"}},
	{name: "internal/servers/judge internal/servers/support", floor: 6, below: 5, imports: []string{
		"internal/servers/requests", "internal/servers/workplan", "internal/servers/messages", "internal/servers/history", "checker/recorded",
	}},
	{name: "internal/servers/bulk", floor: 6, below: 5, imports: []string{
		"internal/servers/requests", "internal/servers/workplan", "internal/servers/messages", "internal/servers/history", "internal/servers/judge",
	}},
	{name: "internal/servers/workload", floor: 6, below: 5, imports: []string{
		"internal/engine/linux", "internal/crash/logs", "internal/servers/requests", "internal/servers/workplan", "internal/servers/messages",
		"internal/servers/history", "internal/servers/journal", "internal/servers/judge", "internal/servers/support", "internal/servers/bulk",
	}},
	{name: "internal/servers/grpcclient", floor: 6, imports: []string{"internal/engine/build", "internal/run/tether", "internal/servers/requests", "sim"}},
	{name: "internal/servers/clusterfile", floor: 6, below: 6, imports: []string{"internal/servers/grpcclient", "internal/servers/requests", "internal/servers/workplan", "internal/servers/messages", "internal/servers/bulk", "internal/crash/logs"}},
	{name: "internal/servers/nemesis", floor: 6, below: 5, imports: []string{
		"internal/servers/clusterfile", "internal/servers/workload", "internal/servers/workplan", "internal/servers/bulk", "internal/servers/messages", "internal/engine/linux/...", "internal/engine/native", "scenarios",
	}},
	{name: "internal/servers/journal", floor: 6, below: 5, imports: []string{"internal/engine/build", "internal/engine/linux/...", "internal/engine/native", "internal/run/origin"}},
	{name: "internal/servers/output", floor: 6, below: 5, imports: []string{"internal/crash/...", "internal/engine/native", "internal/servers/journal", "internal/servers/requests"}},
	{name: "internal/servers/leaders", floor: 6, below: 5, imports: []string{"internal/servers/journal", "internal/servers/clusterfile"}},
	{name: "internal/servers/holds", floor: 6, below: 5, imports: []string{"internal/servers/journal", "internal/servers/output", "internal/servers/nemesis", "internal/engine/native"}},
	{name: "internal/servers/losses", floor: 6, below: 5, imports: []string{"internal/crash/...", "internal/engine/linux/files", "internal/engine/native", "internal/servers/history"}},
	{name: "internal/servers/exits", floor: 6, below: 5, imports: []string{
		"internal/crash/...", "internal/engine/linux/...", "internal/engine/native",
		"internal/servers/clusterfile", "internal/servers/journal", "internal/servers/losses", "internal/servers/output",
	}},
	{name: "internal/servers/firstdisk", floor: 6, imports: []string{
		"sim", "internal/run/variables", "internal/engine/cache", "internal/engine/linux/...", "internal/engine/native", "internal/servers/clusterfile", "internal/servers/exits", "internal/servers/output",
	}},
	{name: "internal/servers/unreached", floor: 6, imports: []string{"internal/check/evidence", "internal/engine/native", "internal/engine/program", "internal/servers/clusterfile"}},
	{name: "internal/servers/defects", floor: 6, imports: []string{"checker", "internal/check/names", "internal/engine/build", "internal/engine/program"}},
	{name: "internal/servers/experiments", floor: 6, below: 5, imports: []string{
		"internal/engine/linux/files", "internal/engine/native", "internal/servers/exits", "internal/servers/holds", "internal/servers/nemesis", "internal/servers/judge",
	}},
	{name: "internal/servers/programs", floor: 6, below: 6, imports: []string{
		"internal/bundle", "internal/servers/clusterfile", "internal/servers/defects", "internal/servers/grpcclient", "internal/servers/nemesis", "internal/servers/requests",
		"internal/servers/bulk",
	}},
	{name: "internal/servers/scope", floor: 6, below: 6, imports: []string{
		"internal/servers/clusterfile", "internal/servers/exits", "internal/servers/nemesis", "internal/servers/programs", "internal/servers/requests", "internal/servers/workplan",
	}},
	{name: "internal/servers/advice", floor: 6, below: 6, imports: []string{"internal/servers/clusterfile", "internal/servers/exits", "internal/servers/programs"}},
	{name: "internal/servers/cluster", floor: 6, below: 6, imports: []string{"internal/servers/...", "internal/crash/...", "internal/bundle", "internal/store/plaindata"}},
	{name: "internal/gotest", floor: 6, below: 6, imports: []string{"internal/crash/...", "internal/bundle"}},

	// These are the parts of the command line: what all commands share, the texts that several print, and the commands.
	{name: "internal/cli/exit internal/cli/layout internal/cli/interrupt", floor: 7, below: 7},
	{name: "internal/cli/document", floor: 8, below: 8},
	{name: "internal/cli/console", floor: 9, below: 9},
	{name: "internal/cli/target internal/cli/usage internal/cli/progress internal/cli/runtext internal/cli/knowntext", floor: 10, below: 10},
	{name: "internal/cli/runcmd internal/cli/showcmd internal/cli/storecmd internal/cli/listcmd internal/cli/checkcmd internal/cli/builtincmd", floor: 11, below: 11},
	{name: "internal/cli/campaigncmd", floor: 11, below: 11, imports: []string{"internal/cli/showcmd"}},
	{name: "internal/cli/help", floor: 11, below: 11, imports: []string{"internal/cli/listcmd"}},
	{name: "cmd/simrun/cli", floor: 12, below: 12},
	{name: "cmd/simrun", floor: 12, below: 7, imports: []string{"cmd/simrun/cli", "internal/cli/enginecmd"}},
	{name: "internal/cli/enginecmd internal/dev/knownbugs", floor: 12, below: 7, imports: []string{"cmd/simrun/cli"}},
	{name: "scenarios/servers", floor: 12, imports: []string{"scenarios", "internal/run/testcache", "internal/run/variables", "internal/servers/cluster", "internal/servers/clusterfile", "internal/servers/programs"}},
	// The example of docs/raft/your-own-raft.md is copied out of this module.
	{name: "scenarios/naive", floor: 12, imports: []string{"raft", "raft/server", "scenarios", "cmd/simrun/cli"}},

	{name: "internal/dev/guard internal/dev/testlevel internal/dev/browsertest internal/dev/grid internal/dev/speed internal/dev/speed/examples", floor: testTool},
	{name: "internal/dev/fixedseed internal/dev/pagetest", floor: testTool, imports: []string{"internal/dev/testlevel"}},
	{name: "internal/dev/conformance", floor: testTool, below: 7, imports: []string{"cmd/simrun/cli"}},
	{name: "internal/dev/requirements", floor: testTool, imports: []string{"checker", "scenarios", "internal/tools/campaign"}},
	{name: "internal/dev/mutants", floor: testTool, imports: []string{"checker", "internal/dev/requirements", "internal/run/tether", "internal/tools/campaign"}},
	{name: "internal/dev/mutants/runs", floor: testTool, imports: []string{"scenarios"}}, // each bug compiles all that it imports
	{name: "internal/dev/vfstest", floor: testTool, imports: []string{"raft/vfs"}},
	{name: "internal/dev/powerloss/logtest", floor: testTool, deterministic: true, imports: []string{"raft", "raft/vfs", "raft/storage"}},
	{name: "internal/dev/storagetest internal/dev/powerloss", floor: testTool, imports: []string{"raft/vfs", "internal/dev/powerloss/logtest"}},
	{name: "raft/server/servertest", floor: testTool, imports: []string{"raft", "raft/server"}},
	{name: "raft/statemachine/statemachinetest", floor: testTool, imports: []string{"raft/statemachine", "internal/check/machinecheck", "internal/run/testcache"}},
}
