// Package simtest runs seeds of scenarios as Go tests.
//
// A test file registers the flags once and runs scenarios with them:
//
//	var flags = simtest.Register()
//
//	func TestSeeds(t *testing.T) { flags.Seeds(t, catalogue, "mixed") }
//
// Then these flags work:
//
//	go test -run Seeds -sim.seed=0x2a          begins with this seed
//	go test -run Seeds -sim.seed=random        begins with a random seed, which a failure names; go test
//	                                           does not cache the result
//	go test -run Seeds -sim.runs=1000          runs this many seeds of each scenario
//	go test -run Seeds -sim.replay=FILE        runs the case of a seed file instead
//	go test -sim.known=FILE                    does not count the violations that the file lists
//	                                           (campaign.Known)
//	go test -sim.max-inconclusive=1/10         fails only if no judge could decide more than this
//	                                           share of the runs (default 1/100)
//	go test -sim.hang=10s                      fails if a run takes longer (default 1m), and names its
//	                                           seed and the function that does not return
//	go test -sim.shrink=1m                     looks longer for a smaller case of a failure (default 10s;
//	                                           0 does not look)
//	go test -sim.clock=20m                     gives the ticker of a state machine longer to pass through a year, in
//	                                           the check that it ignores the clock (default 5m; 0 does not check)
//
// Each flag can also be set in the environment: SIM_SEED, SIM_RUNS, SIM_REPLAY, SIM_KNOWN,
// SIM_MAX_INCONCLUSIVE, SIM_HANG, SIM_SHRINK, SIM_CLOCK. The flag has priority.
//
// A failure is written as a seed file to the folder in SIM_OUT, or to raftsim-failures in the
// temporary folder of the system. The smallest case that shows the same failure is beside it. With
// the flag -artifacts of go test, both are also in the folder of the test's artifacts.
package simtest

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Flags are the flags that this package adds to a test binary.
type Flags struct{ seed, runs, replay, known, maxInconclusive, hang, shrink, clock *string }

// Register adds the flags to those of the test binary. Call it once, before the flags are parsed:
// in the declaration of a package-level variable in a _test.go file.
func Register() *Flags { return register(flag.CommandLine) }

func register(set *flag.FlagSet) *Flags {
	return &Flags{
		seed:   set.String("sim.seed", "", "first `seed`: decimal, 0x hexadecimal, a commit hash, or random (SIM_SEED)"),
		runs:   set.String("sim.runs", "", "`number` of seeds of each scenario (SIM_RUNS)"),
		replay: set.String("sim.replay", "", "run the case of this seed `file` instead (SIM_REPLAY)"),
		known:  set.String("sim.known", "", "do not count the violations that this `file` lists (SIM_KNOWN)"),
		maxInconclusive: set.String("sim.max-inconclusive", "",
			"`share` of inconclusive runs of a scenario above which its test fails (SIM_MAX_INCONCLUSIVE; default "+defaultShare+")"),
		shrink: set.String("sim.shrink", "", "longest `time` to look for a smaller case of a failure; 0 does not look (SIM_SHRINK; default 10s)"),
		clock:  set.String("sim.clock", "", "longest real `time` for the pauses in the check that a state machine ignores the clock; 0 does not check (SIM_CLOCK; default 5m)"),
		hang:   set.String("sim.hang", "", "longest `time` that a run may take; 0 for no limit (SIM_HANG; default 1m)"),
	}
}

// defaultShare is the fraction of a scenario's runs that may be inconclusive, as in a campaign.
const defaultShare = "1/100"

// settings are the values of the flags.
type settings struct {
	seed   uint64
	runs   uint64 // 0: see withRuns
	replay string
	known  string
	share  sim.Ratio // highest fraction of inconclusive runs
	hang   time.Duration
	shrink time.Duration
	clock  time.Duration
	ticks  int // see clockOrder

	isRandom  bool // the seed was drawn
	isVerbose bool // go test -v
}

func (f *Flags) settings() (settings, error) {
	s := settings{seed: 1, replay: given(f.replay, "SIM_REPLAY"), known: given(f.known, "SIM_KNOWN"), hang: campaign.DefaultHang, shrink: 10 * time.Second, clock: 5 * time.Minute}
	var err error
	if text := given(f.seed, "SIM_SEED"); strings.EqualFold(text, campaign.RandomSeed) {
		s.seed, s.isRandom = campaign.DrawSeed(), true
	} else if text != "" {
		if s.seed, err = scenarios.ParseSeed(text); err != nil {
			return s, fmt.Errorf("-sim.seed or SIM_SEED: %w", err)
		}
	}
	if text := given(f.runs, "SIM_RUNS"); text != "" {
		if s.runs, err = strconv.ParseUint(text, 10, 64); err != nil || s.runs == 0 {
			return s, fmt.Errorf("-sim.runs or SIM_RUNS: %q is not a number above 0", text)
		}
	}
	share := cmp.Or(given(f.maxInconclusive, "SIM_MAX_INCONCLUSIVE"), defaultShare)
	if s.share, err = sim.ParseRatio(share); err != nil {
		return s, fmt.Errorf("-sim.max-inconclusive or SIM_MAX_INCONCLUSIVE: %w", err)
	}
	for _, d := range [...]struct {
		value             *string
		flag, environment string
		duration          *time.Duration
	}{{f.hang, "-sim.hang", "SIM_HANG", &s.hang}, {f.shrink, "-sim.shrink", "SIM_SHRINK", &s.shrink}, {f.clock, "-sim.clock", "SIM_CLOCK", &s.clock}} {
		if text := given(d.value, d.environment); text != "" {
			if *d.duration, err = time.ParseDuration(text); err != nil || *d.duration < 0 {
				return s, fmt.Errorf("%s or %s: %q is not a duration like 10s", d.flag, d.environment, text)
			}
		}
	}
	return s, nil
}

func given(value *string, environment string) string {
	if *value != "" {
		return *value
	}
	return os.Getenv(environment)
}

// outFolder returns the folder for the seed files of failures. Below the root of the module the path is
// absolute, so that the commands of a report work in the folder in which go test was called.
func outFolder() string {
	dir := cmp.Or(os.Getenv("SIM_OUT"), filepath.Join(os.TempDir(), "raftsim-failures"))
	if _, pkg, ok := module(); ok && pkg != "./." {
		if absolute, err := filepath.Abs(dir); err == nil {
			return absolute
		}
	}
	return dir
}

// locate returns the path of a file that is relative to the current folder or to the folder of the
// module. go test runs in the folder of the package, but people often name files relative to the
// module.
func locate(path string) string {
	if _, err := os.Stat(path); err == nil || filepath.IsAbs(path) {
		return path
	}
	if root, _, ok := module(); ok {
		if there := filepath.Join(root, path); exists(there) {
			return there
		}
	}
	return path
}

// module returns the folder of the module, and the package under test relative to it, such as
// "./scenarios".
func module() (root, pkg string, ok bool) {
	here, err := os.Getwd()
	if err != nil {
		return "", "", false
	}
	for dir := here; ; dir = filepath.Dir(dir) {
		if exists(filepath.Join(dir, "go.mod")) {
			rel, err := filepath.Rel(dir, here)
			return dir, "./" + filepath.ToSlash(rel), err == nil
		}
		if dir == filepath.Dir(dir) {
			return "", "", false
		}
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
