//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/engine/build"
	"raftsim/internal/run/kind"
)

type raftReports struct{ strings.Builder }

func (r *raftReports) Step(step kind.SnapshotStep, index uint64) { fmt.Fprintln(r, step, index) }
func (r *raftReports) StartsAfter(index uint64)                  { fmt.Fprintln(r, "starts after", index) }
func (r *raftReports) Leads(group uint64)                        { fmt.Fprintln(r, "leads", group) }
func (r *raftReports) Runs(function string)                      { fmt.Fprintln(r, "runs", function) }
func (r *raftReports) CountsVote(voter string, term uint64) {
	fmt.Fprintln(r, "vote of", voter, "in", term)
}
func (r *raftReports) Frequent() bool { return false }

func TestACompactionStandsForASnapshot(t *testing.T) {
	w, reports := newWorld(t, 1), new(raftReports)
	binary, err := buildAndOpen(t.Context(), build.Source{Dir: "testdata/etcdraft", RaftHooks: true})
	check(t, err)
	w.binary, w.n1.config.Raft = binary, reports
	w.n1.start().finish(Exit{})
	if want := "runs newRaft\nstarts after 10\nvote of 1 in 1\nleads 0\nsnapshot-taken 11\n"; reports.String() != want {
		t.Errorf("got %q, want %q", reports, want)
	}
}

func TestOnlyOneNodeCanLowerItsTerm(t *testing.T) {
	w, reports := newWorld(t, 1), new(raftReports)
	binary, err := buildAndOpen(t.Context(), build.Source{Dir: "testdata/twogroups", RaftHooks: true})
	check(t, err)
	w.binary, w.n1.config.Raft = binary, reports
	w.n1.start().finish(Exit{})
	if want := "runs Raft.VerifyLeader\nruns Raft.setCurrentTerm with a lower term\n"; reports.String() != want {
		t.Errorf("got %q, want %q", reports, want)
	}
}
