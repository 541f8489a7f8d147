package target

import (
	"errors"
	"fmt"
	"runtime"
	"time"

	"raftsim/internal/cli/subject"
	"raftsim/internal/past/webassembly"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
)

// ReadSeedFile reads a file whose case the command will run. If another build has written it, a first run shows whether
// that matters.
func (t *Target) ReadSeedFile(path string) (*scenarios.SeedFile, error) {
	file, err := t.OpenSeedFile(path, true)
	if err != nil {
		return file, err
	}
	// OtherBuild would compile programs that the case does not start.
	isOtherBuild := file.Expect.Program != "" && file.Expect.Program != t.cat.Build(file.Case.Scenario)
	if isOtherBuild || campaign.MayNeedLines(file) {
		if r, err := campaign.Replay(t.cat, file, scenarios.RunOptions{}, campaign.DefaultHang); err != nil || !IsAsRecorded(r) {
			t.NoteOtherBuild(path, file)
		}
	}
	return file, nil
}

// IsAsRecorded reports whether a replay has the digest or the finding of its file.
func IsAsRecorded(r *campaign.Replayed) bool { return r.SameDigest || r.Outcome == campaign.Reproduced }

// NoteOtherBuild is for a file whose run differs from the recorded one. It says so if another build has written the file.
func (t *Target) NoteOtherBuild(path string, file *scenarios.SeedFile) {
	if other := t.OtherArchitecture(file); other != "" {
		note := fmt.Sprintf("%s: the file is from %s, and this is %s, so the run can differ.", path, other, runtime.GOARCH)
		if file.Expect.Similar.Runs == 0 {
			note += " To check a fix here, first replay it here with the bug and with --measure."
		}
		t.console.Note(note)
		return
	}
	if !t.cat.OtherBuild(file) {
		return
	}
	const note = "the file is from another build of the program, so the run can differ. Settings other than those at the top of the file count too."
	t.console.Note(path + ": " + note)
}

// OpenSeedFile reads a seed file, and opens its subject. If the command makes runs, it compiles the programs after it has
// found the file to be valid.
func (t *Target) OpenSeedFile(path string, runs bool) (*scenarios.SeedFile, error) {
	text, err := recordfile.ReadSeedFile(path)
	if err != nil {
		return nil, err
	}
	file, wrong := t.own.ParseSeedFile(path, text)
	if errors.As(wrong, new(*webassembly.SeedFile)) { // it has no subject
		return nil, wrong
	}
	r := subject.Request{SeedFile: path, SeedText: text, RealServers: errors.As(wrong, new(*seedflags.NeedsCluster))}
	if err := t.Open(r); err != nil {
		return nil, err
	}
	if t.cat == t.own {
		return file, wrong
	}
	file, wrong = t.cat.ParseSeedFile(path, text)
	if wrong != nil {
		return nil, wrong
	}
	r.Runs = runs
	return file, t.Open(r)
}

// HangFor returns the limit of real time for the run of a seed file. A Go test counts as stuck after it has computed for a
// CPU minute, so the default of --hang would end that run before its finding.
func (t *Target) HangFor(file *scenarios.SeedFile, hang time.Duration) time.Duration {
	const forStuckTests = 10 * time.Minute
	if file.Expect.Signature == "TEST/stuck" && !t.cmd.Flags().Changed("hang") {
		return forStuckTests
	}
	return hang
}

// NoteRecalledCause is for a run that shows the cause of its file without an experiment. Another build can have another cause.
func (t *Target) NoteRecalledCause(path string, file *scenarios.SeedFile, shown explain.Shown) {
	if shown.HasCause && shown.IsCut && t.cat.OtherBuild(file) {
		t.console.Note(path + ": the cause is the one that another build has written into the file. A plain replay looks for it again.")
	}
}
