package enginecmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/gotest"
	"raftsim/internal/report/sentences"
	"raftsim/internal/report/summary"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

var errNoTime = errors.New("--time has left no time for the run that writes the log")

// Found implements subject.Reporter.
func (r *testReport) Found(w io.Writer, k campaign.Kept, usual string) {
	p := r.packages[k.Scenario]
	if k.Problem != nil || k.File == "" {
		r.print(w, p, usual)
		return
	}
	if k.Inherited || k.Diagnosis.Class == summary.Limit && r.IsBrief() { // the summary has it
		return
	}
	v, _ := k.Result.Primary()
	head := fmt.Sprintf("FAIL  %s  seed %d: ", p.Package.Name, k.Seed)
	text := head + cmp.Or(v.Test, v.Detail) + "\n"
	if k.Signature == new(campaign.HangError).Result().Signature { // another run would not end either
		if !r.IsBrief() {
			r.print(w, p, head+v.Detail+"\n    repeat: "+r.command("replay", k.File)+"\n")
		}
		return
	}
	kept, err := new(gotest.Kept), errNoTime
	if !k.IsLate || v.Harm.Costly { // the first run has left the log of such a failure
		kept, err = p.Keep(k.Written.Case, k.Identity, strings.TrimSuffix(k.File, ".seed"), r.campaign.Hang)
	}
	if r.IsBrief() {
		r.details[k.Run] = r.timeoutAdvice("  ", v) + r.leftOutNote("  ", k) + r.logLines("  ", kept, err)
		return
	}
	if k.Repeated {
		kept.Excerpt = "the same cause as a failure above"
	} else if k.Follows != "" {
		kept.Excerpt = ""
	}
	text += r.quoted(kept.Excerpt)
	isAlike := func(known checker.Violation) bool { return known.Identity() == v.Identity() } // the excerpt may show that one
	if v.Rule != "failed" || kept.Excerpt == "" || slices.ContainsFunc(k.Result.Known, isAlike) {
		text += "    " + v.Detail + "\n"
	}
	text += v.Notes("    ") + r.timeoutAdvice("    ", v)
	if k.Diagnosis.Class == summary.Timing { // the summary has the others, which later seeds often change
		text += "    " + k.Diagnosis.String() + "\n"
	}
	text += "    finding: " + k.Identity + "\n" + r.logLines("    ", kept, err) + r.finishing("    ", k)
	r.print(w, p, text+"    repeat: "+r.command("replay", k.File)+"\n")
}

// Details implements subject.Reporter.
func (r *testReport) Details(k campaign.Kept) string { return r.details[k.Run] + r.finishing("  ", k) }

func (r *testReport) timeoutAdvice(indent string, v checker.Violation) string {
	if v.Harm.Costly && !r.flags.HasTimeout {
		return r.prose(indent, "Each run with this failure takes long, so it is not shrunk. If the test only needs more virtual time, give -timeout.")
	}
	if v.Rule != "stuck" || time.Duration(v.At) < r.flags.Timeout || r.flags.Timeout <= time.Minute {
		return ""
	}
	return r.prose(indent, "Each run with this failure lasts until the timeout. With a lower -timeout, the search and shrink are faster.") +
		r.prose(indent, "If the tests only sleep that long, give a higher -timeout: it is for all tests of the package together.")
}

// finishing returns the command that makes all experiments with a failure, if they were cut short.
func (r *testReport) finishing(indent string, k campaign.Kept) string {
	if !k.Diagnosis.IsCutShort {
		return ""
	}
	command, arguments, hasArguments := strings.Cut(r.repetition(r.packages[k.Scenario].Package, k.Seed, r.flags), " -args ")
	if command += " --experiments all"; hasArguments {
		command += " -args " + arguments
	}
	return indent + "finish: " + command + "\n"
}

func (r *testReport) leftOutNote(indent string, k campaign.Kept) string {
	v, _ := k.Result.Primary()
	needed := r.packages[k.Scenario].MayNeed(v.Test, k.Without)
	if needed == "" || k.Inherited {
		return ""
	}
	return r.prose(indent, "This run has left out "+sim.Printable(needed)+", which the test may need.")
}

// logLines takes the results of gotest.System.Keep.
func (r *testReport) logLines(indent string, kept *gotest.Kept, err error) string {
	text := indent + "log: " + kept.Log + "\n"
	if errors.As(err, new(*sim.StoppedError)) {
		text = r.prose(indent, "an interrupt or --hang has cut the log short")
	} else if errors.Is(err, errNoTime) {
		text = r.prose(indent, err.Error())
	} else if err != nil {
		text = r.prose(indent, fmt.Sprintf("the log and the files are not whole: %v", err))
	}
	if kept.Files > 0 {
		text += fmt.Sprintf("%sfiles: %s (%d)\n", indent, kept.Folder, kept.Files)
	}
	return text
}

// quoted returns the lines of an excerpt. Its stacks can fill many screens.
func (r *testReport) quoted(excerpt string) (text string) {
	const mostLines = 60
	lines := slices.Collect(strings.Lines(excerpt))
	for i, line := range lines {
		if i == mostLines && !r.verbose && !r.json {
			return text + fmt.Sprintf("    | ... -v shows %s\n", sentences.Counted(len(lines)-i, "more line"))
		}
		text += "    | " + sim.Printable(strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "    ")) + "\n"
	}
	return text
}

func (r *testReport) command(name, file string) string {
	return r.program() + " " + name + " " + campaign.Quoted(file)
}

// Shrunk implements subject.Reporter.
func (r *testReport) Shrunk(w io.Writer, k campaign.Kept, usual string) {
	p := r.packages[k.Scenario]
	if k.Small == "" || k.Unkept != nil {
		r.print(w, p, usual)
		return
	}
	needs := "needs no delay"
	lines := k.Shrunk.Case.Overrides
	yields := len(lines) - len(slices.DeleteFunc(slices.Clone(lines), gotest.IsYield))
	if n := k.Shrunk.After.Faults - yields; n > 0 {
		needs = fmt.Sprintf("needs %s of at most %s", sentences.Counted(n, "delay"), sentences.Roughly(gotest.LongestDelayIn(lines)))
	}
	if yields > 0 {
		needs += ", and " + sentences.Counted(yields, "yield")
	}
	next := "    explain: " + r.command("explain", k.Small)
	if !k.Shrunk.Whole {
		needs, next = "so far "+needs, "    go on:   "+r.command("shrink", k.Small)+"\n"+next
	}
	test := cmp.Or(k.Diagnosis.Test, "in no single test")
	r.print(w, p, fmt.Sprintf("small %s  seed %d: %s: the failure %s\n%s\n", p.Package.Name, k.Seed, test, needs, next))
}
