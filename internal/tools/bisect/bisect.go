// Package bisect finds the commit since which the code shows the violation of a seed file. It
// builds the command at one commit after another, in a worktree of its own, and lets it replay the
// file. git chooses the commits. The user's checkout, with all its changes, stays as it is.
package bisect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/run/savedtext"
	"raftsim/sim"
)

// Config says what to look for.
type Config struct {
	Dir       string       // in the git repository, in the module of the command; "" is the working directory
	Package   string       // of the command, as an import path: "raftsim/cmd/simrun"
	File      string       // the seed file
	Good, Bad string       // revisions without the violation and with it; Bad is HEAD if it is ""
	Progress  func(string) // is called with each commit that was tried; may be nil
	// Default reports whether an option of the file ("cluster.nodes") has its default. A commit that
	// does not know the option yet replays the file without it. nil: it skips such files.
	Default func(key string) bool
	// Replay is for a command that builds the program under test itself. If it is not nil, the search
	// builds no command, and calls Replay at each commit instead. folder returns the folder of that
	// commit for a folder of the checkout. Replay returns the output and the exit code of
	// "replay FILE --format json". After an error, the commit is skipped. The first call is for the bad commit.
	Replay func(ctx context.Context, folder func(string) (string, error), file string) (report []byte, exitCode int, err error)
}

// Result is the commit that was found.
type Result struct {
	Commit  string   `json:"commit"`  // its hash
	Summary string   `json:"summary"` // date, author and subject
	Tried   int      `json:"tried"`   // commits that were built
	Skipped []string `json:"skipped"` // with Commit == "": the hashes of Candidates
	// Candidates: with Commit == "": all commits that can be the first one with the violation, from
	// the oldest on. The last one shows the violation, and the others were skipped.
	Candidates []Candidate `json:"candidates,omitempty"`
}

// Candidate is a commit that can be the first one with the violation.
type Candidate struct {
	Commit  string `json:"commit"`
	Summary string `json:"summary"`
	Problem string `json:"problem,omitempty"` // why it was skipped; "" if it shows the violation
}

// Find looks for the first commit that shows the violation. It skips a commit if the command does not
// build there or cannot read the file, or if the run is inconclusive or breaks only other rules, or if the replay cannot tell.
func Find(ctx context.Context, c Config) (*Result, error) { return find(ctx, c, goBuild) }

func find(ctx context.Context, c Config, build builder) (r *Result, err error) {
	s := &search{ctx: ctx, config: &c, build: build, problems: make(map[string]string)}
	if err := s.leaveCheckout(); err != nil {
		return nil, err
	}
	c.Bad = cmp.Or(c.Bad, "HEAD")
	if c.File, err = filepath.Abs(c.File); err != nil {
		return nil, err
	}
	if err := s.locate(); err != nil {
		return nil, err
	}
	if s.scratch, err = os.MkdirTemp("", "simrun-bisect-"); err != nil {
		return nil, err
	}
	defer os.RemoveAll(s.scratch)
	if err := s.readFile(); err != nil {
		return nil, err
	}
	s.tree = filepath.Join(s.scratch, "tree")
	if _, err := s.git(s.top, "worktree", "add", "--detach", s.tree, s.bad); err != nil {
		return nil, err
	}
	defer func() {
		s.ctx = context.WithoutCancel(ctx) // the user's repository must not keep the worktree
		if _, e := s.git(s.top, "worktree", "remove", "--force", s.tree); err == nil && e != nil {
			err = e
		}
	}()
	return s.run()
}

// issue matches a seed file in a code block, and the text after it.
var issue = regexp.MustCompile("(?ms)^(-- +(?:case\\.toml|overrides|expect) +--.*?\n)```.*")

// readFile reads the seed file. Each commit gets a copy in the scratch folder, because the replay
// command writes new files beside the file that it replays. The file may be the text of an issue.
// The copy ends with the seed file then, because older commits do not read more.
func (s *search) readFile() (err error) {
	s.text, err = os.ReadFile(s.config.File)
	s.text = issue.ReplaceAll([]byte(savedtext.Decode(s.text)), []byte("$1"))
	s.file = filepath.Join(s.scratch, filepath.Base(s.config.File))
	return err
}

type search struct {
	ctx       context.Context
	config    *Config
	build     builder
	env       []string // of all commands
	top       string   // of the user's checkout
	module    string   // folder of the module, from top
	good, bad string   // hashes
	scratch   string
	text      []byte // of the seed file
	file      string // its copy
	tree      string // the worktree
	mapped    bool   // Config.Replay has asked for a folder of the repository
	tried     int
	passed    bool              // the run has passed at a commit
	problem   string            // why the last commit was skipped
	problems  map[string]string // the same by hash
}

// locate finds the repository and the revisions.
func (s *search) locate() (err error) {
	dir, err := filepath.Abs(s.config.Dir)
	if err != nil {
		return err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return err
	}
	if s.top, err = s.git(dir, "rev-parse", "--show-toplevel"); err != nil {
		return fmt.Errorf("old versions are built from their source: run this in its git repository (%w)", err)
	}
	s.top = filepath.FromSlash(s.top)
	for root := dir; s.config.Replay == nil; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			s.module, err = filepath.Rel(s.top, root)
			if err != nil || strings.HasPrefix(s.module, "..") {
				return fmt.Errorf("the Go module in %s is not part of the git repository %s", root, s.top)
			}
			break
		}
		if root == filepath.Dir(root) {
			return fmt.Errorf("no go.mod in %s or above", dir)
		}
	}
	for _, r := range [...]struct {
		name string
		hash *string
	}{{s.config.Good, &s.good}, {s.config.Bad, &s.bad}} {
		if *r.hash, err = s.git(dir, "rev-parse", "--verify", "--quiet", "--end-of-options", r.name+"^{commit}"); err != nil {
			return fmt.Errorf("git knows no commit %q", r.name)
		}
	}
	if s.good == s.bad {
		return fmt.Errorf("%s and %s are the same commit: the good one must be older than the bad one", s.config.Good, s.config.Bad)
	}
	if _, err := s.git(dir, "merge-base", "--is-ancestor", s.good, s.bad); err != nil {
		return fmt.Errorf("%s is not an ancestor of %s", s.config.Good, s.config.Bad)
	}
	return nil
}

var firstBad = regexp.MustCompile(`(?m)^([0-9a-f]{40,64}) is the first '?bad'? commit`)

// onlySkipped is in the output of git bisect if the first bad commit is one of several.
const onlySkipped = "only 'skip'ped commits left"

func (s *search) run() (*Result, error) {
	if err := s.tryEnds(); err != nil {
		return nil, err
	}
	text, err := s.git(s.tree, "bisect", "start", s.bad, s.good)
	for err == nil {
		if firstBad.MatchString(text) || strings.Contains(text, onlySkipped) {
			return s.result(text)
		}
		var got outcome
		if got, err = s.try(); err == nil {
			text, err = s.git(s.tree, "bisect", got.mark())
			if failed, ok := errors.AsType[*gitError](err); ok && strings.Contains(failed.output, onlySkipped) {
				text, err = failed.output, nil // git exits with 2 then
			}
		}
	}
	return nil, err
}

// tryEnds checks what the caller says about the bad commit and the good one. The search goes on if the
// good one cannot be judged, because a later one may pass.
func (s *search) tryEnds() error {
	at := func(hash string) (outcome, error) {
		if _, err := s.git(s.tree, "checkout", "--quiet", "--detach", hash); err != nil {
			return unable, err
		}
		return s.try()
	}
	switch got, err := at(s.bad); {
	case err != nil:
		return err
	case got == unable:
		return fmt.Errorf("the file cannot be tried at %s: %s", s.config.Bad, s.problem)
	case got == unjudged:
		return fmt.Errorf("the file does not show its violation at %s: %s", s.config.Bad, s.problem)
	case got == passes:
		return fmt.Errorf("the file does not show its violation at %s", s.config.Bad)
	}
	switch got, err := at(s.good); {
	case err != nil:
		return err
	case got == unable:
		return fmt.Errorf("the file cannot be tried at %s: %s (a later good commit may work)", s.config.Good, s.problem)
	case got == shows:
		return fmt.Errorf("the file shows its violation at %s already: name an older commit", s.config.Good)
	}
	return nil
}

// result reads the last output of git bisect.
func (s *search) result(text string) (r *Result, err error) {
	if !s.passed {
		return nil, fmt.Errorf("the file cannot be checked at %s: %s; it passes at no later commit that was tried: name an older commit", s.config.Good, s.problems[s.good])
	}
	r = &Result{Tried: s.tried}
	if m := firstBad.FindStringSubmatch(text); m != nil {
		r.Commit = m[1]
		r.Summary, err = s.summary(r.Commit)
		return r, err
	}
	for line := range strings.Lines(text) {
		if hash := strings.TrimSpace(line); len(hash) >= 40 && !strings.Contains(hash, " ") {
			r.Skipped = append(r.Skipped, hash)
		}
	}
	ordered, err := s.git(s.tree, "rev-list", "--topo-order", "--reverse", s.good+".."+s.bad)
	for hash := range strings.FieldsSeq(ordered) {
		if err == nil && slices.Contains(r.Skipped, hash) {
			c := Candidate{Commit: hash, Problem: sim.Printable(s.problems[hash])}
			c.Summary, err = s.summary(hash)
			r.Candidates = append(r.Candidates, c)
		}
	}
	return r, err
}

func (s *search) summary(hash string) (string, error) {
	text, err := s.git(s.tree, "show", "--no-patch", "--no-show-signature", "--format=%as %an: %s", hash)
	return sim.Printable(text), err
}
