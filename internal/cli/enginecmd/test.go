package enginecmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/bundle"
	"raftsim/internal/cli/subject"
	"raftsim/internal/gotest"
	"raftsim/internal/report/status"
	"raftsim/internal/run/further"
	"raftsim/internal/run/variables"
	"raftsim/internal/tools/campaign"
)

// testCommand is the command test with its flags.
type testCommand struct {
	flags         gotest.Flags
	verbose, json bool
	seeds         string // as typed
	seed, runs    uint64
	campaign      subject.Campaign
	runCampaign   func(subject.Campaign) error

	bundle    *bundle.Flag
	cmd       *cobra.Command
	out       io.Writer
	status    *status.Board
	endStatus func()
}

const testHelp = `Sleeps cost nothing. A seed decides the order in which goroutines take turns, and
delays some of them at locks, channels, go statements and system calls. Each failure gets a class and a seed file, which is shrunk
to the delays that it needs. Flags may have one dash, as those of go test do, and all words after -args go to the tests.
A deadlock is a failure, and with -race so is a data race.
After a panic, a hang or an exit, the other tests still run. The exit code is 3 if no package runs a test, if a test cannot run,
or if TestMain exits before the tests, unless --may-skip declares that.

The tests run on the simulated Linux of real servers, which needs Linux on amd64 or arm64.`

const usualShrink, usualPutLast = 20 * time.Second, 5 * time.Second

const usualExperiments = further.Limit(time.Minute)

const (
	forCoverage   = "for coverage, run go test"
	forBenchmarks = "time is virtual, so run benchmarks with go test"
	forProfiles   = "time is virtual and files stay on the simulated disk, so measure with go test"
	forFuzzing    = "only the seed inputs of fuzz tests run, so fuzz with go test"
)

// refusedFlags are flags of go test, each with the reason.
var refusedFlags = map[string]string{
	"cover": forCoverage, "coverprofile": forCoverage, "covermode": forCoverage, "coverpkg": forCoverage,
	"bench": forBenchmarks, "benchtime": forBenchmarks, "benchmem": forBenchmarks, "fuzz": forFuzzing, "fuzztime": forFuzzing,
	"ldflags": "the command sets the flags of the linker itself", "gcflags": "the command sets the flags of the compiler itself",
	"cpuprofile": forProfiles, "memprofile": forProfiles, "trace": forProfiles,
	"list": "the names need no simulator, so run go test -list",
}

// idleFlags are flags of go test that may only ask for what the command does anyway.
var idleFlags = [...]struct {
	name, why string
	values    []string
}{
	{name: "vet", values: []string{"off"}, why: "the command never runs vet, so run go vet"},
	{name: "mod", values: []string{"readonly", "vendor"}, why: "the command never changes go.mod, and uses the folder vendor if the module has one"},
}

// newTest returns the command test. root has the command campaign.
func newTest(root *cobra.Command, s *source, run func(subject.Campaign) error) *cobra.Command {
	t := &testCommand{runCampaign: run, bundle: s.bundle}
	t.cmd = &cobra.Command{
		Use:     "test [PACKAGES]",
		Short:   "Run Go tests in virtual time, and find those that are flaky",
		Long:    testHelp,
		GroupID: subject.GroupOwnCode,
		// RunE parses the flags, after it has translated Go's spelling.
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := t.parse(args); err != nil {
				return err
			}
			if help, _ := cmd.Flags().GetBool("help"); help {
				return cmd.Help()
			}
			t.out = cmd.OutOrStdout()
			t.flags.Env = s.env
			return t.run()
		},
	}
	flags := t.cmd.Flags()
	flags.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		long := map[string]string{"v": "verbose", "h": "help", "count": "runs", "p": "workers", "seeds": "seed"} // Go's flags take --v too
		return pflag.NormalizedName(cmp.Or(long[name], name))
	})
	flags.StringArrayVar(&t.flags.MaySkip, "may-skip", nil,
		"let the TestMain of `PKG[=TEXT]` exit before its tests: silently, or with TEXT in its last line; repeatable")
	flags.StringVar(&t.seeds, "seed", "1", "the first `seed`: a number, a commit hash, or random; or a range A-B; --seeds is the same")
	flags.Uint64Var(&t.runs, "runs", 1, "number of seeds; -count is the same")
	flags.BoolVarP(&t.verbose, "verbose", "v", false, "print the whole output of each run")
	t.flags.Add(flags)
	flags.DurationVar(&t.campaign.Time, "time", 0, "search for this long; apart from the build, end within a tenth more and the runs that have begun, at least one seed of each package; without --runs, only this ends the command")
	flags.DurationVar(&t.campaign.Shrink, "shrink", usualShrink, "search this long for a smaller case of each failure; 0 for no search")
	t.campaign.Experiments = usualExperiments
	flags.Var(&t.campaign.Experiments, "experiments", "look this long for the class of each failure; off, or all for no limit")
	flags.DurationVar(&t.campaign.Hang, "hang", 0, "give up a run that takes longer, and go on with the other tests (exit code 70); 0 for no limit")
	flags.DurationVar(&t.campaign.PutLast, "put-last", usualPutLast, "if a test takes more CPU time, seeds first run without it, and it gets half of the time; 0 keeps the order")
	flags.BoolVar(&t.json, "json", false, "print the events of go test -json")
	for _, idle := range idleFlags {
		flags.String(idle.name, idle.values[0], "")
		flags.Lookup(idle.name).Hidden = true
	}
	for _, name := range [...]string{"fullpath", "paniconexit0"} { // editors pass these; no verdict depends on them
		flags.Bool(name, false, "")
		flags.Lookup(name).Hidden = true
	}
	ofCampaign, _, _ := root.Find([]string{"campaign"})
	for _, name := range [...]string{"workers", "out", "shard", "known", "store", "night", "build", "checkpoint"} {
		flags.AddFlag(ofCampaign.Flag(name))
	}
	return t.cmd
}

// parse lets flags have one dash and the prefix "test.", as those of go test do.
func (t *testCommand) parse(args []string) error {
	var words []string
	isValue := false
	for i, word := range args {
		bare := strings.TrimPrefix(strings.TrimLeft(word, "-"), "test.")
		name, _, joined := strings.Cut(bare, "=")
		isFlag := !isValue && strings.HasPrefix(word, "-") && name != ""
		if isFlag && name == "args" {
			t.flags.Args = args[i+1:]
			break
		}
		if why, isRefused := refusedFlags[name]; isFlag && isRefused {
			return fmt.Errorf("%s does not support -%s: %s", t.cmd.CommandPath(), name, why)
		}
		if isFlag {
			word = "--" + bare
		}
		if isFlag && bare == "v=test2json" {
			word = "--v"
		}
		flag := t.cmd.Flag(name)
		isValue = isFlag && !joined && flag != nil && flag.NoOptDefVal == ""
		words = append(words, word)
	}
	t.cmd.DisableFlagParsing = false
	err := t.cmd.ParseFlags(words)
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok && unknown.GetSpecifiedName() != "q" { // other commands have -q
		return fmt.Errorf("%w; flags of your tests go after -args", t.cmd.FlagErrorFunc()(t.cmd, err))
	}
	if err != nil {
		return t.cmd.FlagErrorFunc()(t.cmd, err)
	}
	return nil
}

// checkArgs refuses benchmarks and fuzzing after -args.
func (t *testCommand) checkArgs() error {
	for _, word := range t.flags.Args {
		name, pattern, joined := strings.Cut(strings.TrimLeft(word, "-"), "=")
		selectsNothing := joined && (pattern == "" || pattern == "^$")
		if strings.HasPrefix(word, "-") && (name == "test.bench" || name == "test.fuzz") && !selectsNothing {
			return fmt.Errorf("%s does not support -%s: %s", t.cmd.CommandPath(), name, refusedFlags[strings.TrimPrefix(name, "test.")])
		}
	}
	return nil
}

// run runs the tests of the packages that the command line names.
func (t *testCommand) run() error {
	if err := cmp.Or(refuseInherited(t.cmd, t.cmd.CommandPath(), "env", "format", "race", "bundle"), t.flags.Check(), variables.Check(t.flags.Variables()...)); err != nil {
		return err
	}
	for _, idle := range idleFlags {
		if value := t.cmd.Flag(idle.name).Value.String(); !slices.Contains(idle.values, value) {
			return fmt.Errorf("--%s %q: must be %s: %s", idle.name, value, strings.Join(idle.values, " or "), idle.why)
		}
	}
	if err := t.readSeeds(); err != nil {
		return err
	}
	t.showStatus()
	err := t.runNative()
	t.endStatus()
	return t.buildFailed(err)
}

// readSeeds sets the first seed, the number of runs, and the seeds of the campaign.
func (t *testCommand) readSeeds() error {
	changed, c := t.cmd.Flags().Changed, &t.campaign
	c.Random = strings.EqualFold(t.seeds, campaign.RandomSeed)
	draws := c.Random && !changed("store")
	given, err := campaign.ParseRange(t.seeds)
	hasLast := err == nil && strings.Contains(strings.TrimSuffix(t.seeds, "-"), "-")
	switch number, notNumber := strconv.ParseUint(t.seeds, 0, 64); {
	case notNumber == nil: // in each spelling of Go
		t.seed = number
	case draws && changed("shard"):
		return errors.New("--seed random: each shard would choose other seeds: give all shards the same number, or --store and --night")
	case c.Random:
		t.seed = campaign.DrawSeed() // a store replaces it
	case err != nil:
		return fmt.Errorf("--seed %q: must be a number below 2^64, a commit hash, random, or a range like 1-100", t.seeds)
	case hasLast && changed("runs") && t.runs != given.Last-given.First+1:
		return fmt.Errorf("--seed %s and --runs %d give different numbers of seeds: leave one out", t.seeds, t.runs)
	case changed("runs"):
		t.seed = given.First
	default:
		t.seed, t.runs = given.First, min(given.Last-given.First, math.MaxUint64-1)+1 // "0-" has 2^64 seeds
	}
	if t.runs < 1 || t.seed+t.runs-1 < t.seed {
		return errors.New("--runs must be above 0, and the last seed below 2^64")
	}
	c.Seeds = campaign.Range{First: t.seed, Last: t.seed + t.runs - 1}
	if (c.Time != 0 || strings.HasSuffix(t.seeds, "-")) && !changed("runs") && !hasLast {
		c.Seeds.Last = math.MaxUint64
	}
	if draws && !t.json {
		fmt.Fprintf(t.cmd.ErrOrStderr(), "chosen: --seeds %s\n", c.Seeds)
	}
	return nil
}

// program returns the beginning of a command to paste.
func (t *testCommand) program() string {
	program := t.cmd.Root().Annotations[subject.Program]
	if t.bundle.Path != "" {
		program += " --bundle " + campaign.Quoted(t.bundle.Path)
	}
	return program
}

// repetition returns the command that makes one run again.
func (t *testCommand) repetition(p Package, seed uint64, flags gotest.Flags) string {
	words := []string{t.program(), "test", p.Name, fmt.Sprint("--seed ", seed)}
	for _, flag := range flags.Given() {
		name, value, _ := strings.Cut(flag, "=")
		words = append(words, "--"+name+"="+campaign.Quoted(value))
	}
	if len(flags.Args) > 0 {
		words = append(words, "-args")
	}
	for _, argument := range flags.Args {
		words = append(words, campaign.Quoted(argument))
	}
	return strings.Join(words, " ")
}
