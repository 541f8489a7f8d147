package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/fieldtags"
	"raftsim/internal/run/seedflags"
	"raftsim/sim"
)

// Description is what tools must know about a system. Catalogue.Describe returns it with all fields
// filled in. Later releases may add fields, whose zero values will change nothing.
type Description struct {
	// Rules are all rules that its runs can break. A rule of package checker needs no Doc. nil: all
	// rules of that package.
	Rules []checker.Rule
	// Options are the options that it uses. Those that Take sets to zero may be left out. An option
	// needs only its Key, and a Doc if the system gives it a meaning of its own. It has a Default if the scenarios
	// replace that of seed files.
	Options []Option
	// Epochs says what tEPOCH means in the lines of a case, if it is not a term of Raft.
	Epochs string
	// Chaotic says that a small change of a case changes all the rest of its run, and that runs are costly. A search
	// for a smaller case then makes few runs, and looks at no other seeds. It writes the time at which an operation
	// begins into sim.Value.At, if the format of the operation can hold that.
	Chaotic bool
	// Delays is for a system whose only faults are delays of goroutines, such as Go tests. It is nil for others.
	Delays *Delays
	// EndsEarly says that the option run.early_end ends a run soon after its first violation. Campaigns then set it.
	// Its world must set Outcome.InOrder and EndedEarly.
	EndsEarly bool
	// Simpler returns faults that may replace one of a chaotic case, which has struck at a time: its parts, or a milder
	// fault. The simplest comes first. A result must not lead back to the fault. Simpler may be nil.
	Simpler func(c *Case, fault sim.Disturbance, struck sim.Time) []sim.Disturbance
	// ListsOperations is true if its clients support workload.Pace.Listed and RecordCalm.
	ListsOperations bool
	// Meters is true if its world calls contract.Config.Meter. If not, a meter gets nothing.
	Meters bool
	// Build names the build of the program under test: a hash. The same case is another run with another build. It is empty
	// before the program was compiled. A slash and a version may follow the hash. The version changes when the same source
	// gets another hash. A seed file with another version gets no notice of another build.
	Build string
	// Prepare compiles the programs that a case needs, if Build may not stand for them, and returns their Build. It may be nil.
	Prepare func(*Case) (build string, err error)
	// PrepareRun compiles only the programs that the run of a case can start. If it is nil, Prepare does that.
	PrepareRun func(*Case) error
	// Lacks returns the function of the place in a line, if the programs do not have that function, or else "". It may be nil.
	Lacks func(sim.Disturbance) string
	// Futile returns why the fault of a line can have no effect in its case, or else "". It may be nil.
	Futile func(*Case, sim.Disturbance) string
	// Drawn returns lines for people about what the seed of a case has drawn besides its options. It may be nil.
	Drawn func(*Case) []string
	// Flags are the flags of the command that have chosen this system, each on one line. Seed files remember them.
	Flags []string
	// FindingsOfARule raises the number of findings of one rule that get a seed file in a campaign. It is for a system
	// whose rules each stand for many promises.
	FindingsOfARule int
	// Traits say how campaigns and replays treat its runs.
	Traits Traits
}

// Delays tells a search for a smaller case about delays of goroutines. The ordinal of a delay counts the passages of its
// place, and its alias is the same for the places of a function.
type Delays struct {
	Seed    sim.Key       // of the line whose number decides all else that is random
	Longest time.Duration // that a search may give a delay
	// Narrow returns a line with which only the part of the system runs that has a violation. It must not be nil.
	Narrow func(checker.Violation) (line sim.Disturbance, ok bool)
	// IsLater reports whether a delay belongs to a further start of the program, which the other delays only shift in time.
	IsLater func(sim.Key) bool
}

// CallerListener is a sim.SubjectListener that also learns the caller of each place of a system with Delays.
type CallerListener interface {
	sim.SubjectListener
	// CalledBy gets the key, the alias and the name of a place, and the alias of the function that has called the place's function.
	CalledBy(place sim.Disturbance, caller uint64)
}

// TestListener is a RunOptions.Stop that also hears what Go tests do, on the goroutine of the run.
type TestListener interface {
	sim.Stopper
	// Running gets the tests and subtests that run from now on. It must not keep the slice.
	Running(tests []string)
	// Failed gets a failure, maybe several times. It has no Mark while its message may go on.
	Failed(checker.Violation)
}

// Describer is a Protocol that describes itself.
type Describer interface {
	Describe() Description
}

// stated returns what a protocol says about itself, without what follows from that.
func stated(p Protocol) Description {
	if own, ok := p.(Describer); ok {
		return own.Describe()
	}
	return Description{Meters: true} // it gets the meter, and nothing shows whether it calls it
}

// option returns the option with a key, if the description has it.
func (d *Description) option(key string) (Option, bool) {
	if at := slices.IndexFunc(d.Options, func(o Option) bool { return o.Key == key }); at >= 0 {
		return d.Options[at], true
	}
	return Option{}, false
}

// checkDescription refuses a description that names an option which is not among the keys.
func checkDescription(p Protocol, keys []string) error {
	own, ok := p.(Describer)
	if !ok {
		return nil
	}
	for _, o := range own.Describe().Options {
		if !slices.Contains(keys, o.Key) {
			return fmt.Errorf("its description has the unknown option %q%s", o.Key, suggestKey(o.Key))
		}
	}
	return nil
}

// withDoc returns a rule with the sentence that package checker has for it, unless it has its own. The
// sentence loses its reference to the texts on Raft, because the system may be another protocol.
func withDoc(r checker.Rule) checker.Rule {
	if common, ok := checker.RuleOf(r.Signature()); ok && r.Doc == "" {
		r.Doc = common.Doc
		if sentence, reference, _ := strings.Cut(r.Doc, " ("); strings.Contains(reference, "§") {
			r.Doc = sentence + "."
		}
	}
	return r
}

// Describe returns the description of the system that a scenario runs. The options are in the order
// of the seed file.
func (c *Catalogue) Describe(name string) (Description, error) {
	s, err := c.Lookup(name)
	if err != nil {
		return Description{}, err
	}
	p := s.protocol()
	own := stated(p)
	d := own
	d.Rules, d.Options = nil, nil
	if own.Rules == nil {
		d.Rules = checker.Rules()
	}
	for _, r := range own.Rules {
		d.Rules = append(d.Rules, withDoc(r))
	}
	taken := fieldtags.Changed(p.Take)
	for _, o := range ListOptions() {
		if named, ok := own.option(o.Key); ok || slices.Contains(taken, o.Key) {
			o.Doc = cmp.Or(named.Doc, o.Doc)
			if named.Default != "" && named.Default != o.Default {
				o.Default, o.Doc = named.Default, o.Doc+"; a seed file without it has "+o.Default
				if seedflags.IsImplied(o.Key) && o.Key != "run.behaviour" {
					o.Doc += ", unless it has run.behaviour"
				}
			}
			d.Options = append(d.Options, o)
		}
	}
	return d, nil
}

// RuleOf returns the rule that a signature names in a scenario.
func (c *Catalogue) RuleOf(name, signature string) (checker.Rule, bool) {
	if s, err := c.Lookup(name); err == nil {
		for _, r := range stated(s.protocol()).Rules {
			if r.Signature() == signature {
				return withDoc(r), true
			}
		}
	}
	return checker.RuleOf(signature)
}

// Build names the build of the program that a scenario tests, or is empty. See Description.Build.
func (c *Catalogue) Build(name string) string {
	if s, err := c.Lookup(name); err == nil {
		return stated(s.protocol()).Build
	}
	return ""
}

// BuildOf is Build for the programs that a case needs. It compiles them if it must, which can take minutes.
func (c *Catalogue) BuildOf(of *Case) (string, error) {
	s, err := c.Lookup(of.Scenario)
	if err != nil {
		return "", err
	}
	d := stated(s.protocol())
	if d.Prepare == nil {
		return d.Build, nil
	}
	return d.Prepare(of)
}
