package files

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// watched returns a machine whose calls all have different callers.
func watched(t fataler, model Model, faults ...sim.Disturbance) *machine {
	m, callers := newMachine(t, model, faults...), 0
	m.config.Caller = func() int { callers++; return callers }
	m.config.TimeOfRun = func() int64 { return 0 }
	return m
}

func TestWhichLostCallsLackASync(t *testing.T) {
	const durable = "write a old; sync a; write b old; sync b; sync /;"
	for script, want := range map[string]string{
		"write a new; send":                       "write /a lacks",
		"write a new":                             "write /a",
		"write a new; begin a; send":              "write /a",
		"write a new; kill; send":                 "write /a",
		"write a new; write b new; sync b":        "write /a lacks",
		"write a new; begin a; write b old":       "write /a",
		"write a new; write b old; begin a":       "write /a",
		"mv a c; send":                            "rename /c lacks",
		"rm a; begin /; send":                     "removal /a",
		"write c new; sync c":                     "creation /c",
		"rewrite a x; send":                       "resize /a lacks, write /a lacks",
		"write a new; sync a; rm b; sync /; send": "",

		"ext4: mv a c; send; write b new; begin b": "rename /c lacks, write /b",
		"ext4: mv a c; write b new; begin b; send": "rename /c, write /b",
		"ext4: mv a c; send; begin /":              "rename /c",
	} {
		model := POSIX
		commands, isExt4 := strings.CutPrefix(script, "ext4: ")
		if isExt4 {
			model = Ext4
		}
		m := watched(t, model)
		for command := range strings.SplitSeq(durable+commands, ";") {
			if strings.TrimSpace(command) == "send" {
				m.NoteSent()
			} else {
				m.do(command)
			}
		}
		var got []string
		for _, c := range m.LosePower(m.disk.PowerLoss, func(*Call) bool { return false }) {
			got = append(got, fmt.Sprint(c.Verb, " ", c.Path, map[bool]string{true: " lacks"}[c.LacksSync]))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

// The steps come at the times 10, 20 and so on. A request lasts from 15 to 35.
func TestTheSyncOfALaterRequestExcusesNoCall(t *testing.T) {
	for script, want := range map[string]bool{
		"sync a; write a new; send; begin a":         true,
		"sync /; mv a c; send; begin /":              true,
		"sync b; write a new, send; begin a":         false, // the response has come after that sync began
		"sync b; sync a, write a new; send; begin a": false, // the request may have had its own sync
		"sync a; send, write a new; sync b; begin a": false, // the response was under way
		"sync a; write a new; sync b; send; begin a": false, // that packet cannot be the response
	} {
		m, now := watched(t, POSIX), int64(0)
		m.config.TimeOfRun = func() int64 { return now }
		m.do("write a old; sync a; write b old; sync b; sync /")
		for step := range strings.SplitSeq(script, ";") {
			now += 10
			for command := range strings.SplitSeq(step, ",") {
				if strings.TrimSpace(command) == "send" {
					m.NoteSent()
				} else {
					m.do(command)
				}
			}
		}
		lost := m.LosePower(m.disk.PowerLoss, func(*Call) bool { return false })
		if len(lost) != 1 || lost[0].LacksSync || lost[0].LacksSyncIn(15, 35) != want {
			t.Errorf("%s: %+v", script, lost)
		}
	}
}

func TestAFailedSyncIsNotMissing(t *testing.T) {
	m, now := watched(t, Ext4, fault(disk.SyncFails, 1, sim.Value{N: 1})), int64(0)
	m.config.TimeOfRun = func() int64 { return now }
	m.do("write a old; sync a")
	now = 20
	m.do("write a new")
	m.NoteSent()
	now = 40
	m.want(m.fsync(m.open("a", linux.O_RDONLY), false), linux.EIO)
	m.NoteSent()
	lost := m.LosePower(m.disk.PowerLoss, func(*Call) bool { return true })
	if len(lost) != 1 || lost[0].LacksSync || lost[0].LacksSyncIn(15, 35) || m.tree() != "a=new" {
		t.Errorf("%+v, %s", lost, m.tree())
	}
}

// If no call is spared, the power loss is the usual one. If all are, it takes nothing.
func TestSparingIsBetweenAPowerLossAndAKill(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		model, name := rapid.SampledFrom([]Model{POSIX, Ext4}).Draw(t, "model"), rapid.SampledFrom([]string{"a", "b", "c"})
		torn := fault(disk.Torn, 0, sim.Value{N: rapid.Int64Range(1, 1000).Draw(t, "torn")})
		plain, losing, sparing := newMachine(t, model, torn), watched(t, model, torn), watched(t, model, torn)
		for range rapid.IntRange(1, 12).Draw(t, "calls") {
			file, other, verb := name.Draw(t, "file"), name.Draw(t, "other"), rapid.IntRange(0, 5).Draw(t, "verb")
			off, text := rapid.Int64Range(0, 9000).Draw(t, "offset"), strings.Repeat(other, rapid.IntRange(1, 5000).Draw(t, "length"))
			for _, m := range []*machine{plain, losing, sparing} {
				f := m.create(file)
				switch verb {
				case 0:
					m.must(f.Truncate(off))
				case 1:
					m.must(m.fsync(f, false))
				case 2:
					m.must(m.Rename(nil, file, nil, other, 0))
				case 3:
					m.do("sync /")
				default:
					m.writeAt(f, text, off)
				}
				f.Close()
			}
		}
		before := sparing.tree()
		plain.disk.PowerLoss()
		losing.LosePower(losing.disk.PowerLoss, func(*Call) bool { return false })
		sparing.LosePower(sparing.disk.PowerLoss, func(*Call) bool { return true })
		if losing.tree() != plain.tree() {
			t.Fatalf("watching has changed the power loss")
		}
		if after := sparing.tree(); after != before {
			t.Fatalf("sparing all has left %d bytes of %d, or other ones", len(after), len(before))
		}
	})
}
