package gotest

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/variables"
)

// Flags are the flags that change a run, so seed files remember them.
type Flags struct {
	Run, Skip       string
	Short, FailFast bool
	Race, Leaks     bool
	ClockTakesTime  bool
	User            bool
	Parallel        int
	AllowTiming     bool
	CPU             int    // the processors that tests see; 0 is the default
	Shuffle         string // off, on, or a number
	Tags            string
	Cgo             bool
	LinkerFlags     string        // separated by spaces
	Memory          string        // like 4GiB; "" is the default
	Timeout         time.Duration // of virtual time; 0 for no limit
	HasTimeout      bool          // the flag is given, so no hang ends before it; see hangs.go
	MaxDelay        time.Duration
	Env             []string // NAME=VALUE, or NAME; see variables.go
	Args            []string
	MaySkip         []string // PACKAGE or PACKAGE=TEXT; it changes no run, so seed files lack it
}

const (
	usualTimeout            = time.Hour
	usualDelay              = 10 * time.Millisecond
	usualParallel           = 8
	usualCPU, mostCPU       = 4, 32
	noShuffle, drawnShuffle = "off", "on"
	// LongestDelay bounds Flags.MaxDelay, and the delays of seed files.
	LongestDelay = time.Minute
	// noTimeout is longer than any run.
	noTimeout = 100 * 365 * 24 * time.Hour
)

// Add adds the flags to a set, apart from Env, Args and MaySkip.
func (f *Flags) Add(set *pflag.FlagSet) {
	set.StringVar(&f.Run, "run", "", "run only the tests that match this regular `expression`")
	set.StringVar(&f.Skip, "skip", "", "leave out the tests that match this regular `expression`")
	set.BoolVar(&f.Short, "short", false, "tell long tests to be short")
	set.BoolVar(&f.FailFast, "failfast", false, "start no further test or seed after a failure")
	set.BoolVar(&f.Race, "race", false, "build with Go's race detector, and report data races")
	set.BoolVar(&f.Leaks, "leaks", false, "fail if the tests leave a goroutine that can never go on")
	set.BoolVar(&f.ClockTakesTime, "clock-takes-time", false, "let each read of the clock take 1µs, for tests that demand that work takes time")
	set.BoolVar(&f.User, "user", false, "run the tests as an ordinary user and not as root, so that file permissions hold")
	set.IntVar(&f.Parallel, "parallel", usualParallel, "run at most this `number` of tests with t.Parallel at once")
	set.IntVar(&f.CPU, "cpu", usualCPU, "one `number` up to 32, which runtime.NumCPU and GOMAXPROCS give; goroutines still take turns")
	set.StringVar(&f.Shuffle, "shuffle", noShuffle, "the `order` of the tests: off, on for one that the seed chooses, or a number")
	set.StringVar(&f.Tags, "tags", "", "build with these `tags`, separated by commas")
	set.BoolVar(&f.Cgo, "cgo", false, "build with cgo, and link statically")
	set.StringVar(&f.LinkerFlags, "linker-flags", "", "with --cgo, give the C linker these `flags`, separated by spaces")
	set.StringVar(&f.Memory, "memory", "", "let each process map this `size` for writing (default 2GiB)")
	set.DurationVar(&f.Timeout, "timeout", usualTimeout, "virtual time after which a run is stuck; 0 for no limit; the default is for tests that sleep, so without this flag a test that hangs beside heartbeats fails after 10m, as in go test")
	timeout := set.Lookup("timeout")
	timeout.Value = notedValue{Value: timeout.Value, isGiven: &f.HasTimeout}
	set.DurationVar(&f.MaxDelay, "max-delay", usualDelay, "the longest delay of a goroutine; 0 for no delays")
	set.BoolVar(&f.AllowTiming, "allow-timing", false, "let a failure pass if experiments show that delays outlast a sleep or timeout of its test")
}

// notedValue is a flag that means something else if it is given, even with its default.
type notedValue struct {
	pflag.Value
	isGiven *bool
}

func (v notedValue) Set(text string) error {
	*v.isGiven = true
	return v.Value.Set(text)
}

// Check refuses wrong values.
func (f *Flags) Check() error {
	return cmp.Or(f.Mask().Error(f.withValues().checkValues()), f.checkVariables())
}

func (f *Flags) checkValues() error {
	for _, p := range [...]struct{ name, pattern string }{{"run", f.Run}, {"skip", f.Skip}} {
		parts := []string{p.pattern}
		if !strings.ContainsAny(p.pattern, `([\`) { // within these, a slash begins no subtest
			parts = strings.Split(p.pattern, "/")
		}
		for _, part := range parts {
			if _, err := regexp.Compile(part); err != nil {
				return fmt.Errorf("--%s: %w", p.name, err)
			}
		}
	}
	if f.Timeout < 0 || f.Timeout > noTimeout {
		return errors.New("--timeout: must be 0 for no limit, or a time like 10m")
	}
	if f.MaxDelay < 0 || f.MaxDelay > LongestDelay {
		return fmt.Errorf("--max-delay: must be 0 to %v", LongestDelay)
	}
	if f.LinkerFlags != "" && !f.Cgo {
		return errors.New("--linker-flags is for the C linker, so it needs --cgo")
	}
	if err := build.CheckLinkerFlags(strings.Fields(f.LinkerFlags)); err != nil {
		return fmt.Errorf("--linker-flags: %w", err)
	}
	if _, err := native.ParseMemory(f.Memory); err != nil && f.Memory != "" {
		return fmt.Errorf("--memory: %w", err)
	}
	if f.Parallel < 1 {
		return errors.New("--parallel: must be 1 or more")
	}
	if f.CPU < 1 || f.CPU > mostCPU {
		return fmt.Errorf("--cpu: must be one number from 1 to %d", mostCPU)
	}
	if _, err := strconv.ParseInt(f.Shuffle, 10, 64); err != nil && f.Shuffle != noShuffle && f.Shuffle != drawnShuffle {
		return fmt.Errorf("--shuffle %q: must be off, on or a number", f.Shuffle)
	}
	for _, declared := range f.MaySkip {
		if name, _, _ := strings.Cut(declared, "="); name == "" || name[0] == '.' || strings.Contains(name, "...") {
			return fmt.Errorf("--may-skip %q: must be PACKAGE or PACKAGE=TEXT, with the import path of one package", declared)
		}
	}
	return nil
}

// BuildTags returns the single tags.
func (f *Flags) BuildTags() []string {
	return strings.Fields(strings.ReplaceAll(variables.Expand(f.Tags), ",", " "))
}

// ConstraintTags returns the tags that build constraints see.
func (f *Flags) ConstraintTags() []string {
	tags := f.BuildTags()
	if f.Race {
		tags = append(tags, "race")
	}
	if f.Cgo {
		tags = append(tags, build.CgoTags()...)
	}
	return tags
}

func (f *Flags) memoryLimit() int64 {
	size, _ := native.ParseMemory(f.Memory) // Check has refused wrong values
	return cmp.Or(size, native.UsualMemory)
}

// Limit returns the virtual time at which a run ends, also in TestMain. Before it, at their own timeout, the tests print
// where each goroutine waits.
func (f *Flags) Limit() time.Duration { return cmp.Or(f.Timeout, noTimeout) + time.Second }

// Arguments returns the flags of package testing.
func (f *Flags) Arguments() []string {
	return []string{
		"-test.timeout=" + f.Timeout.String(), "-test.run=" + f.Run, "-test.skip=" + f.Skip,
		fmt.Sprint("-test.short=", f.Short), fmt.Sprint("-test.failfast=", f.FailFast),
	}
}

// Given returns the flags that do not have their defaults, apart from Args, as NAME=VALUE.
func (f *Flags) Given() (all []string) {
	var same Flags
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	same.Add(set)
	same = *f
	same.Parallel, same.Shuffle = cmp.Or(f.Parallel, usualParallel), cmp.Or(f.Shuffle, noShuffle)
	same.CPU = cmp.Or(f.CPU, usualCPU)
	set.VisitAll(func(flag *pflag.Flag) {
		if value := flag.Value.String(); value != flag.DefValue || flag.Name == "timeout" && f.HasTimeout {
			all = append(all, flag.Name+"="+value)
		}
	})
	for _, variable := range f.Env {
		all = append(all, "env="+variable)
	}
	return all
}

// remembered returns the flags for a seed file. A value has the quotes of Go if a line could not hold it.
func (f *Flags) remembered(pkg string) (lines []string) {
	all := append([]string{"package=" + pkg}, f.Given()...)
	for _, argument := range f.Args {
		all = append(all, "arg="+argument)
	}
	for _, flag := range all {
		name, value, _ := strings.Cut(flag, "=")
		if quoted := strconv.Quote(value); strings.ContainsAny(quoted, `\ `) {
			value = quoted
		}
		lines = append(lines, "--"+name+"="+value)
	}
	return lines
}

// ReadRemembered returns the package and the flags of a seed file. pkg is "" if the file is not for tests. With an error,
// wrong is the flag that it is about.
func ReadRemembered(lines []string) (pkg string, f Flags, wrong string, err error) {
	if !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, "--package=") }) {
		return "", f, "", nil
	}
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.Add(set)
	set.StringVar(&pkg, "package", "", "")
	set.StringArrayVar(&f.Env, "env", nil, "")
	set.StringArrayVar(&f.Args, "arg", nil, "")
	for _, line := range lines {
		name, value, _ := strings.Cut(strings.TrimPrefix(line, "--"), "=")
		if strings.HasPrefix(value, `"`) {
			value, err = strconv.Unquote(value)
		}
		if err = cmp.Or(err, set.Set(name, value), f.Check()); err != nil {
			return "", f, line, fmt.Errorf("%s must be a flag of the command test, like --run=TestVote: %w", line, err)
		}
	}
	return pkg, f, "", nil
}
