package bisect

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/run/tether"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// outcome is the result of replaying the file at a commit.
type outcome uint8

const (
	unable   outcome = iota // the command does not build there, or does not understand the file
	unjudged                // the run has no verdict, or another violation may hide the one of the file
	passes
	shows // in the run of the file, or in a similar one
)

// mark returns the word of git bisect for an outcome.
func (o outcome) mark() string {
	return [...]string{unable: "skip", unjudged: "skip", passes: "good", shows: "bad"}[o]
}

// try builds the command at the commit in the worktree and replays the file.
func (s *search) try() (outcome, error) {
	s.tried++
	head, err := s.git(s.tree, "show", "--no-patch", "--no-show-signature", "--format=%H %h %s", "HEAD")
	if err != nil {
		return unable, err
	}
	hash, name, _ := strings.Cut(head, " ")
	replay := s.replay
	if s.config.Replay != nil {
		replay = s.rebuild
	}
	got, err := replay()
	if err == nil { // with a changed go.mod, git would not go to the next commit
		_, err = s.git(s.tree, "reset", "--quiet", "--hard")
	}
	if err != nil {
		return unable, err
	}
	what := "shows the violation"
	switch got {
	case passes:
		what, s.passed = "does not show it", true
	case unable:
		what, s.problems[hash] = "cannot be tried: "+s.problem, s.problem
	case unjudged:
		what, s.problems[hash] = "cannot be checked: "+s.problem, s.problem
	}
	if s.config.Progress != nil {
		s.config.Progress(sim.Printable(name + ": " + what))
	}
	return got, nil
}

// builder builds the command at the commit in the worktree. problem says why it does not build.
type builder func(s *search, binary string) (problem string, err error)

func goBuild(s *search, binary string) (problem string, err error) {
	if err := s.mendReplacements(s.module); err != nil {
		return "", err
	}
	out, err := tether.CombinedOutput(s.command(filepath.Join(s.tree, s.module), "go", "build", "-buildvcs=false", "-o", binary, s.config.Package))
	if err != nil {
		return "it does not build: " + cmp.Or(firstLine(out), err.Error()), s.ctx.Err()
	}
	return "", nil
}

func (s *search) replay() (got outcome, err error) {
	binary := filepath.Join(s.scratch, "command")
	if runtime.GOOS == "windows" {
		binary += ".exe"
	}
	if s.problem, err = s.build(s, binary); s.problem != "" || err != nil {
		return unable, err
	}
	for text := s.text; text != nil; {
		if err := os.WriteFile(s.file, text, 0o600); err != nil {
			return unable, err
		}
		var complaint bytes.Buffer
		replay := s.command("", binary, "replay", s.file, "--format", "json")
		replay.Stderr = &complaint
		out, err := replay.Output()
		if s.ctx.Err() != nil {
			return unable, s.ctx.Err()
		}
		if got, read := s.judge(out, replay.ProcessState.ExitCode()); read {
			return got, nil
		}
		s.problem = strings.ReplaceAll(firstLine(complaint.Bytes()), s.file, filepath.Base(s.file))
		if s.problem == "" {
			s.problem = fmt.Sprintf("its replay command failed: %v", err)
		}
		text = s.without(text)
	}
	return unable, nil
}

// judge reads the output of a replay, if that is a report.
func (s *search) judge(output []byte, exitCode int) (got outcome, read bool) {
	var r report
	if json.Unmarshal(output, &r) != nil || r.Replay.Outcome == "" {
		return unable, false
	}
	got, s.problem = r.judge(exitCode)
	return got, true
}

// report is a part of the JSON report of the replay command.
type report struct {
	Verdict   string `json:"verdict"`
	Signature string `json:"signature"`
	Replay    struct {
		Outcome string                                `json:"outcome"`
		Similar struct{ Before, Now scenarios.Share } `json:"similar"`
	} `json:"replay"`
}

// exitNotDeterministic is the exit code of a replay whose runs differ from each other.
const exitNotDeterministic = 4

// judge returns the outcome of a replay, and the problem if it is unjudged. Only a run that passes
// makes a commit good. That includes a run in which some faults had no effect, because a run without
// the bug often sends other messages. For real servers and Go tests, the similar runs must also rule out luck.
func (r *report) judge(exitCode int) (o outcome, problem string) {
	switch r.Replay.Outcome {
	case "reproduced", "moved", "violation":
		return shows, ""
	case "different violation":
		return unjudged, "the run breaks " + cmp.Or(r.Signature, "another rule") + " instead"
	case "the same rule, but another finding":
		return unjudged, "the run breaks the same rule, but with another finding"
	case "cannot tell":
		return unjudged, fmt.Sprintf("the run passes, but that can be luck (%v)", &shrink.Comparison{Before: r.Replay.Similar.Before, Now: r.Replay.Similar.Now})
	case "passes now", "passes", "passes, as recorded", "no longer reaches it", "undecided":
		switch {
		case r.Verdict == "inconclusive" || r.Replay.Outcome == "undecided":
			return unjudged, "the run is inconclusive"
		case exitCode == exitNotDeterministic:
			return unjudged, "the run is not deterministic"
		}
		return passes, ""
	}
	return unjudged, fmt.Sprintf("its replay command reports %q", r.Replay.Outcome)
}

var unknownKey = regexp.MustCompile(`:(\d+): unknown key "([^"]+)"`)

// without returns the text without the option that the command has just refused. It returns nil if
// the command refused something else, or if the option does not have its default.
func (s *search) without(text []byte) []byte {
	m := unknownKey.FindStringSubmatch(s.problem)
	if m == nil || s.config.Default == nil || !s.config.Default(m[2]) {
		return nil
	}
	lines := bytes.SplitAfter(text, []byte("\n"))
	number, err := strconv.Atoi(m[1])
	if err != nil || number < 1 || number > len(lines) {
		return nil
	}
	return bytes.Join(slices.Delete(lines, number-1, number), nil)
}

func firstLine(text []byte) string {
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	for _, line := range lines {
		if !strings.HasPrefix(line, "#") && !strings.HasPrefix(line, "go: downloading") {
			return strings.TrimSpace(line)
		}
	}
	return lines[0]
}
