package scenarios

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/counters"
)

var rewrite = flag.Bool("rewrite", false, "write the transcripts of the stories anew")

// page keeps a story as text.
type page struct{ bytes.Buffer }

func (p *page) Tell(line []byte) {
	p.Write(line)
	p.WriteByte('\n')
}

// Every story shows what its text says. Its case passes all judges, every disturbance finds its
// subject, its situations occur, and no seed changes it. testdata/stories has the text of the run.
func TestStories(t *testing.T) {
	cat := builtin(t)
	names := cat.Stories()
	if len(names) < 15 {
		t.Fatalf("%d stories: %v", len(names), names)
	}
	r := NewRunner(cat)
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			s, err := ReadStory(name)
			if err != nil {
				t.Fatal(err)
			}
			var told page
			res, err := r.Run(mustCase(t, cat, name, 1), RunOptions{CheckOnce: true, Narrator: &told})
			if err != nil || res.Verdict != Pass {
				t.Fatalf("%v: %v, %+v", err, res.Verdict, res.Violations)
			}
			other, err := r.Run(mustCase(t, cat, name, 99), RunOptions{CheckOnce: true})
			if err != nil || other.Digest != res.Digest {
				t.Errorf("another seed, and nobody listening: %v, digest %x, want %x", err, other.Digest, res.Digest)
			}
			for i, d := range s.Case.Overrides {
				if res.Hits[i] == 0 {
					t.Errorf("a disturbance found no subject: %+v", d)
				}
			}
			if len(s.Situations) == 0 {
				t.Error("it shows no situation")
			}
			for _, what := range s.Situations {
				if res.Counts.Situations[what] == 0 {
					t.Errorf("it does not show %s", counters.Situations()[what].Name)
				}
			}
			compareTranscript(t, name, []byte(strings.TrimSpace(s.Text)+"\n\n"+told.String()))
		})
	}
}

func compareTranscript(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", storyFolder, name+".txt")
	if *rewrite {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want = bytes.ReplaceAll(want, []byte("\r\n"), []byte("\n"))
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(string(got), "\n")); diff != "" {
		t.Errorf("the story has changed; if it still shows what it says, run go test ./scenarios -run Stories -rewrite (-want +got):\n%s", diff)
	}
}

// The situations of stories are rare. Those that are not marked as calm do not occur without a
// fault. Every rare situation has a story.
func TestSituations(t *testing.T) {
	t.Parallel()
	cat := builtin(t)
	r := NewRunner(cat)
	all := counters.Situations()
	calm := make([]uint64, len(all))
	for seed := uint64(1); seed <= few(25, 5); seed++ {
		res, err := r.Run(mustCase(t, cat, "calm", seed), RunOptions{})
		if err != nil {
			t.Fatal(err)
		}
		for i, n := range res.Counts.Situations {
			calm[i] += n
		}
	}
	shown := make(map[counters.Situation]string)
	for _, name := range cat.Stories() {
		s, err := ReadStory(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, what := range s.Situations {
			shown[what] = name
		}
	}
	// Those that need a random world: no story is about them.
	unshown := []counters.Situation{counters.SituationExLeaderReached, counters.SituationHeldForLeader, counters.SituationReforwarded, counters.SituationDuplicateSuppressed, counters.SituationEarlyHeld}
	names := make(map[string]bool)
	for i, s := range all {
		what := counters.Situation(i)
		if s.Name == "" || names[s.Name] || strings.Trim(s.Name, "abcdefghijklmnopqrstuvwxyz-") != "" || s.Doc == "" {
			t.Errorf("situation %d: name %q, doc %q", i, s.Name, s.Doc)
		}
		names[s.Name] = true
		if !s.Calm && calm[i] > 0 {
			t.Errorf("%s came about %d times without any fault", s.Name, calm[i])
		}
		if (shown[what] == "") != slices.Contains(unshown, what) {
			t.Errorf("%s is shown by %q", s.Name, shown[what])
		}
	}
}

// A story is read as strictly as a seed file.
func TestWrongStories(t *testing.T) {
	const good = "Sentence.\n-- case.toml --\n[cluster]\nnodes = 5\n-- overrides --\ncrash-at n5 #0 = at 1s for 1s\n-- situations --\nsplit-vote\n"
	if s, err := parseStory("good", []byte(good)); err != nil || len(s.Case.Overrides) != 1 || s.Situations[0] != counters.SituationSplitVote {
		t.Fatalf("%+v, %v", s, err)
	}
	for _, tc := range []struct{ old, new, want string }{
		{"nodes = 5", "node = 5", `stories/x.story:4: unknown key "cluster.node": did you mean "cluster.nodes"?`},
		{"nodes = 5", "nodes = 50", "stories/x.story:4: cluster.nodes: 50 servers"},
		{"nodes = 5", "nodes = 3", "stories/x.story:6: n5 does not exist"},
		{"crash-at n5 #0 =", "crash-at n5 #0", "stories/x.story:6: "},
		{"split-vote", "split-votes", `stories/x.story:8: unknown situation "split-votes": did you mean "split-vote"?`},
		{"-- situations --\n", "-- expect --\n", `stories/x.story:7: unknown section "expect": a story has case.toml, overrides and situations`},
		{"-- overrides --\n", "", `stories/x.story:`},
	} {
		_, err := parseStory("x", []byte(strings.Replace(good, tc.old, tc.new, 1)))
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want %s", tc.new, err, tc.want)
		}
	}
	if _, err := ReadStory("nobody-tells-it"); err == nil {
		t.Error("a story that is not there was read")
	}
}

// A narrator does not change a run.
func TestAnyRunCanBeTold(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	cat := builtin(t)
	r := NewRunner(cat)
	for _, name := range cat.Names(true) {
		for seed := uint64(1); seed <= 2; seed++ {
			c := mustCase(t, cat, name, seed)
			c.Options.Run.Window = min(c.Options.Run.Window, 3*c.Options.Cluster.ElectionTimeout+c.Options.Workload.OperationTimeout)
			quiet, err := r.Run(c, RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			var told page
			res, err := r.Run(c, RunOptions{Narrator: &told})
			if err != nil || res.Digest != quiet.Digest || res.Counts != quiet.Counts {
				t.Errorf("%s %d: %v: told it is another run", name, seed, err)
			}
			want := " leads term "
			if name == "register" { // register has no leader
				want = "; a majority has it"
			}
			if strings.HasSuffix(name, "paxos") {
				want = " executes "
			}
			if !strings.Contains(told.String(), want) {
				t.Errorf("%s %d: %q is never told", name, seed, want)
			}
		}
	}
}

// A story says how each read outside the log was confirmed.
func TestReadsAreTold(t *testing.T) {
	cat := builtin(t)
	c := mustCase(t, cat, "calm", 1)
	for _, set := range []string{
		"cluster.forward=true", "cluster.lease_reads=true", "workload.read_leader=1", "workload.read_lease=1", "workload.read_follower=1",
		"workload.read_stale=1", "workload.read_sequential=1",
	} {
		if err := c.Options.Set(set); err != nil {
			t.Fatal(err)
		}
	}
	var told page
	if _, err := NewRunner(cat).Run(c, RunOptions{Narrator: &told}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`get-leader k\d from c\d; asks n\d for a read index`, `takes a read index as the leader; gives n\d the read index \d+/t1`,
		`receives the read index from n\d; answers c\d#\d+`, `takes a read index as the leader; answers`,
		`get-lease k\d from c\d; relies on its lease; answers`, `get-stale k\d from c\d; answers c\d#\d+`,
		`get-sequential k\d from c(\d); answers c\d#\d+`,
	} {
		if !regexp.MustCompile(want).MatchString(told.String()) {
			t.Errorf("%s is never told", want)
		}
	}
}
