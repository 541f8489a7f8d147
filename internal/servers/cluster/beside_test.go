//go:build linux && amd64

package cluster

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/exits"
	"raftsim/scenarios"
)

// besides has a row for each thing that real servers may do, with bugs right beside it. The arguments of the
// servers are those of testdata/program/planted.go.
var besides = []struct {
	exemption string // "" if the report names none
	base      string // arguments of the excused run and of each bug
	excused   string // further arguments of the excused run
	replace   []string
	lines     []string
	bugs      map[string]string // by further arguments: the beginning of the finding
}{
	{
		exemption: "exit-on-full-disk", excused: "at-error:log-error at-error:exit", lines: []string{"no-space n1 #4 = after 0 for 100ms"},
		bugs: bugsAfterAnError,
	},
	{
		exemption: "exit-on-disk-error", excused: "at-error:panic-with-error", lines: []string{"sync-fails n1 #4 = yes"},
		bugs: bugsAfterAnError,
	},
	{
		exemption: "exit-on-full-disk", excused: "at-error:log=no_more at-error:wait=1h", lines: []string{"no-space n1 #4 = after 0 for 100ms"},
		replace: []string{"#server", "gives_up = ['no more']"},
		bugs: map[string]string{
			"at-error:wait=300ms at-error:log=no_more at-error:wait=1h": ended + "gave up: no more",
			"at-error:log=no_more at-error:nil-map":                     ended + nilMap,
		},
	},
	{
		exemption: "damaged-server", base: "marker", excused: "at-damage:panic=bad_checksum", lines: []string{"damage n2 #0 = at 100ms for 100ms rot 0 10 01"},
		bugs: map[string]string{
			"at-damage:nil-map":          ended + nilMap,
			"at-damage:unlock":           ended + "fatal error: sync unlock of unlocked mutex",
			"at-damage:recover-nil-map":  ended + "exit after a panic",
			"later:log=a_gap later:exit": ended + "exit code 1: a gap", // of the other server
		},
	},
	{
		exemption: "exit-allowed", excused: "later:exit", replace: []string{"#server", "may_exit = true"},
		bugs: map[string]string{
			"later:panic=a_gap":                    ended + "panic: a gap",
			"later:recover-panic=a_gap later:exit": ended + "exit after a panic",
		},
	},
	{
		exemption: "exit-allowed", excused: "later:log=ERROR_wants_a_restart later:log=goodbye later:exit", replace: []string{"#server", "may_exit = ['wants a restart']"},
		bugs: map[string]string{
			"later:log=wants_a_restart later:log=FATAL_a_gap later:exit":                                                       ended + "exit code 1: a gap",
			"later:log=wants_a_restart later:wait=10ms later:log=a_gap later:exit":                                             ended + "exit code 1: a gap",
			"later:log=ERROR_wants_a_restart " + strings.Repeat("later:log=INFO_closing ", exits.LinesOfAnExit) + "later:exit": ended + "exit code 1: wants a restart",
			"later:log=wants_a_restart later:panic=wants_a_restart":                                                            ended + "panic: wants a restart",
		},
	},
	{
		exemption: "exit-allowed", excused: "later:recover-panic=bad_request", replace: []string{"#server", "may_recover = ['bad request']"},
		bugs: map[string]string{
			"later:recover-panic=bad_request later:recover-panic=a_gap":                           "CRASH/program-panicked: a handler has crashed a gap, in main.commit",
			"later:swallow later:log=caught_a_panic:_bad_request later:log=caught_a_panic:_a_gap": "CRASH/program-panicked: caught a panic a gap",
			"later:panic-again=bad_request":                                                       ended + "panic: bad request",
		},
	},
	{
		exemption: "exit-allowed", excused: "later:recover-panic=a_gap", replace: []string{"#server", "may_recover = true"},
		bugs: map[string]string{"later:recover-nil-map": "CRASH/program-panicked: a handler has crashed assignment to entry in nil map"},
	},
	{
		exemption: "ignored-assertion", base: "later:assert=write_error", replace: []string{"keys = 2", "keys = 2\nignored_assertions = ['write error']"},
		bugs: map[string]string{
			"later:assert=write_error_twice": "CRASH/assertion-write-error-twice: write error twice",
			"later:assert=write_error!":      "CRASH/assertion-write-error: write error!",
		},
	},
	{
		excused: "at-term:exit", lines: []string{"term-at n1 #0 = at 500ms for 100ms"},
		bugs: map[string]string{"at-term:nil-map": ended + nilMap, "at-term:recover-panic=a_gap": ended + "exit after a panic"},
	},
	{
		replace: []string{"#server", "restart = false"},
		bugs:    map[string]string{"later:log=a_gap later:exit": ended + "exit code 1: a gap"},
	},
	{
		exemption: "retired-server", base: "n2-leaves", replace: []string{"count = 2\n[settings]", operatorTable}, lines: []string{retireN2},
		bugs: map[string]string{
			"at-leaving:panic=was_removed": ended + "panic: was removed",
			"later:log=a_gap later:exit":   ended + "exit code 1: a gap", // of the other server
		},
	},
	{
		exemption: "majority-lost", base: "marker", replace: []string{"count = 2\nready", "count = 3\nready", "count = 2\n[settings]", operatorTable},
		lines: []string{"op c1 t0 = put k0 at n1 after 10ms", "op c2 t0 = retire k0 at n2 after 900ms", "damage n1 #0 = at 600ms for 100ms rot 0 10 01"},
		bugs:  map[string]string{"at-damage:assert=a_gap": "CRASH/assertion-a-gap"}, // it switches off all demands for progress
	},
	{
		exemption: "only-after-faults", lines: []string{restart},
		bugs: map[string]string{"hang": "LIVE/server-not-ready"},
	},
	{
		exemption: "idle-clients", replace: []string{"#faults", "progress = '200ms'"}, lines: []string{restart, "op c1 t0 = get k0 at n1 after 9s"},
		bugs: map[string]string{"hang": "LIVE/server-not-ready"},
	},
	{
		exemption: "slow-in-faults", replace: []string{"#faults", "progress = '200ms'"}, lines: []string{restart, "wall-step n2 #0 = at 100ms by 1s"},
		bugs: map[string]string{"hang": "LIVE/server-not-ready"},
	},
	{
		exemption: "no-answer-in-faults", base: "slow-start", lines: []string{"crash-at n1 #0 = at 100ms for 2s"},
		bugs: map[string]string{"hang": "LIVE/server-not-ready"},
	},
}

const (
	ended  = "CRASH/program-ended: "
	nilMap = "panic: assignment to entry in nil map, in main.commit"
)

var bugsAfterAnError = map[string]string{
	"at-error:log-error at-error:nil-map":                        ended + nilMap,
	"at-error:log-error at-error:unlock":                         ended + "fatal error",
	"at-error:log-error at-error:wait=10ms at-error:panic=a_gap": ended + "panic: a gap",
	"at-error:log-error at-error:recover-nil-map at-error:exit":  ended + "exit after a panic",
	"at-error:fatal-soon=300ms":                                  ended + "exit code 1: the log has a gap", // after the timeout
}

func TestBugsBesideWhatIsExcused(t *testing.T) {
	for _, c := range besides {
		t.Run(c.exemption, func(t *testing.T) {
			run := func(arguments string) trial {
				s := systemOf(t, c.base+" "+arguments, c.replace...)
				if slices.Contains(c.replace, operatorTable) {
					return operate(t, s, c.lines...)
				}
				return play(t, s, c.lines...)
			}
			if r := run(c.excused); len(r.Violations) > 0 || c.exemption != "" && !slices.Contains(r.exemptions(), c.exemption) {
				t.Errorf("%s, %s: violations %v, exemptions %v", c.exemption, c.excused, r.Violations, r.exemptions())
			}
			for bug, want := range c.bugs {
				if r := run(bug); !strings.HasPrefix(r.Identity(), want) {
					t.Errorf("%s, %s: the finding is %q, want %q", c.exemption, bug, r.Identity(), want)
				}
			}
		})
	}
}

// One bug gives one violation, however the program logs it.
func TestPanicsCountOnce(t *testing.T) {
	for arguments, want := range map[string]string{
		"later:to-file=/var/log/a later:panic-again=a_gap":   ended + "panic: a gap, in main.commit, called by main.plant",
		"later:to-file=/var/log/a later:recover-panic=a_gap": "CRASH/program-panicked: a handler has crashed a gap, in main.commit, called by main.plant",
		"later:also-to-file=a.log later:recover-panic=a_gap": "CRASH/program-panicked: a handler has crashed a gap, in main.commit, called by main.plant",
		"later:panic-again=a_gap":                            ended + "panic: a gap, in main.commit, called by main.plant",
		"later:recover-panic=a_gap":                          "CRASH/program-panicked: a handler has crashed a gap, in main.commit, called by main.plant",
		"later:recover-panic=a_gap later:exit":               ended + "exit after a panic: a handler has crashed a gap, in main.commit, called by main.plant",
	} {
		r := play(t, systemOf(t, arguments))
		if len(r.Violations) != 1 || r.Identity() != want || !strings.Contains(r.first(t, "n1", kind.Panicked, "").Str("stack"), "main.commit") {
			t.Errorf("%s: %q of %v, want %q", arguments, r.Identity(), r.Violations, want)
		}
	}
}

func TestAQuietPanicNamesTheExitAfterIt(t *testing.T) {
	r := play(t, systemOf(t, "later:swallow later:log=WARN_panic_in_a_handler later:exit"))
	if v := r.Violations[0]; v.Mark != "exit after a panic: panic in a handler" {
		t.Errorf("got %q", v.Mark)
	}
}

func TestManyViolationsHideNoOtherFinding(t *testing.T) {
	r := play(t, systemOf(t, strings.Repeat("later:assert=任期 ", 2*checker.MaxViolations)+"later:assert=日志"))
	if last := r.Violations[len(r.Violations)-1]; last.Mark != "日志" || last.Signature() != "CRASH/assertion-without-name" {
		t.Errorf("%+v", last)
	}
}

// The age of a line decides whether it can be the cause.
func TestExitWithoutACause(t *testing.T) {
	for wait, want := range map[string]string{"50ms": "exit code 1: two leaders", "250ms": "exit code 1 for an unknown reason"} {
		r := play(t, systemOf(t, "quiet later:log=two_leaders later:wait="+wait+" later:exit"))
		if r.Identity() != ended+want || strings.Contains(r.Violations[0].Detail, "would be broad") != strings.Contains(want, "unknown") {
			t.Errorf("%s: %v", wait, r.Violations)
		}
	}
}

func TestWordsExcuseNoExit(t *testing.T) {
	const declared = "quiet later:log=ERROR_no_peer later:wait=50ms later:log="
	for line, want := range map[string]scenarios.Verdict{
		"apply_loop_stopped": scenarios.Inconclusive, "FATAL_apply:_context_canceled": scenarios.Inconclusive,
		"apply_loop_died": scenarios.Violation, "INFO_flushed": scenarios.Inconclusive, "ERROR_no_peer": scenarios.Pass,
	} {
		r := play(t, systemOf(t, declared+line+" later:exit", "#server", "may_exit = ['no peer']"))
		if r.Verdict != want {
			t.Errorf("%s: %v, %v, %q", line, r.Verdict, r.Violations, r.Undecided)
		}
	}
}

func TestWordsExcuseNoPanic(t *testing.T) {
	for _, arguments := range []string{
		"later:log=WARN_restarts_on_panic:_a_gap", "later:log=prevented_a_panic:_a_gap", "later:log=prevented_send_on_closed_channel",
		"later:log=4_done,_0_panicked", "later:to-file=events.txt later:log=caught_a_panic:_a_gap",
	} {
		if r := play(t, systemOf(t, arguments)); r.Verdict != scenarios.Pass || slices.Contains(r.exemptions(), "quiet-recovery") {
			t.Errorf("%s without a panic: %v, %v", arguments, r.Verdict, r.exemptions())
		}
		arguments = "later:swallow " + arguments
		r := play(t, systemOf(t, arguments))
		if !slices.Contains(r.exemptions(), "quiet-recovery") {
			t.Errorf("%s: %v", arguments, r.exemptions())
		}
		_, key, _ := strings.Cut(strings.TrimSuffix(r.Undecided, " to [[server]]"), ", add ")
		declared := play(t, systemOf(t, arguments, "#server", key))
		if r.Verdict != scenarios.Inconclusive || declared.Verdict != scenarios.Pass || r.Digest != declared.Digest {
			t.Errorf("%s: %v, and %v with %q", arguments, r.Verdict, declared.Verdict, key)
		}
	}
}
