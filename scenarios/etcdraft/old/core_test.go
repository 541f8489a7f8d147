package old

import (
	"errors"
	"strings"
	"testing"
	"time"

	"raftsim/raft"
	"raftsim/raft/server/servertest"
)

// The adapter leaves a removed leader alone, to show that defect. The check tries it last.
func TestCore(t *testing.T) {
	if found := servertest.Mistakes(NewCore, Abilities()); len(found) != 1 || !strings.Contains(found[0], "Role is still leader") {
		t.Errorf("found %q, want only the removed leader", found)
	}
}

// driven is server 1 of three. A test gives it messages, and says when its writes end.
type driven struct {
	*Core
	t    *testing.T
	seen []raft.Status // after each Ready, as the judges see them
}

func drive(t *testing.T) *driven {
	cfg := raft.Config{
		ID: 1, ElectionTimeout: time.Second, HeartbeatInterval: time.Second / 10, DisablePreVote: true,
		MaxInflight: 8, MaxBytesPerMessage: 1 << 10, MaxUncommitted: 8, MaxUncommittedBytes: 100,
	}
	core, err := NewCore(cfg, 0, raft.InitialState{ConfState: raft.ConfState{Voters: []uint64{1, 2, 3}}})
	if err != nil {
		t.Fatal(err)
	}
	return &driven{Core: core.(*Core), t: t}
}

// turn takes all Readies.
func (d *driven) turn() {
	for d.HasReady() {
		d.Ready()
		d.seen = append(d.seen, d.Status())
	}
}

// sync ends the write that is under way.
func (d *driven) sync() {
	d.Advance(d.now, d.ticket)
	d.turn()
}

func (d *driven) step(now time.Duration, m raft.Message) {
	d.t.Helper()
	m.To = 1
	if err := d.Step(int64(now), &m); err != nil {
		d.t.Fatal(err)
	}
	d.turn()
}

// lead makes the server the leader of term 1, with entry 1 committed and the removal of server 3 as entry 2.
func (d *driven) lead() {
	d.t.Helper()
	d.Campaign(0)
	d.turn()
	d.sync()
	d.step(0, raft.Message{Type: raft.MsgVoteResp, From: 3, Term: 1})
	d.sync()
	d.step(0, raft.Message{Type: raft.MsgAppResp, From: 3, Term: 1, Index: 1})
	if err := d.remove(3); err != nil {
		d.t.Fatal(err)
	}
}

// remove proposes the removal of a server, and ends the write.
func (d *driven) remove(id uint64) error {
	_, _, err := d.ProposeConfChange(0, &raft.ConfChange{Changes: []raft.ConfChangeSingle{{Type: raft.ConfChangeRemove, ID: id}}})
	d.turn()
	d.sync()
	return err
}

func (d *driven) propose() {
	d.t.Helper()
	if _, _, err := d.Propose(0, []byte("command")); err != nil {
		d.t.Fatal(err)
	}
}

// The entries of an append wait for a write. The news that its sender leads must not.
func TestAppendDuringAWrite(t *testing.T) {
	for _, leader := range []struct{ id, term uint64 }{{2, 1}, {3, 2}} {
		d := drive(t)
		d.step(0, raft.Message{Type: raft.MsgApp, From: 2, Term: 1, Entries: []raft.Entry{{Index: 1, Term: 1}}})
		d.step(time.Minute, raft.Message{
			Type: raft.MsgApp, From: leader.id, Term: leader.term, Index: 1, LogTerm: 1, Entries: []raft.Entry{{Index: 2, Term: leader.term}},
		})
		if st := d.Status(); st.Term != leader.term || st.Lead != leader.id || st.LastIndex != 1 {
			t.Errorf("%+v: during the write, the status is %+v", leader, st)
		}
		if due := time.Duration(d.Deadline()); due < time.Minute+time.Second {
			t.Errorf("%+v: the leader was heard at 1m, and the election is due at %v", leader, due)
		}
		if d.sync(); d.Status().Handed != 2 {
			t.Errorf("%+v: after the write, the status is %+v", leader, d.Status())
		}
	}
}

// A configuration is in the status as soon as it has taken effect, and not only after the next message.
func TestStatusHasTheNewConfiguration(t *testing.T) {
	d := drive(t)
	d.lead()
	d.step(0, raft.Message{Type: raft.MsgAppResp, From: 3, Term: 1, Index: 2})
	if st := d.Status(); st.Commit != 2 || st.ConfIndex != 2 {
		t.Errorf("the removal is committed, and the status is %+v", st)
	}
}

// The removal of server 3 is committed while there is an entry to write. During that write, server 3 must
// not count any more: the judges would see its commitments only together with the new configuration.
func TestConfigurationDoesNotWaitForAWrite(t *testing.T) {
	d := drive(t)
	d.lead()
	d.propose()
	d.turn()
	d.sync()
	d.propose()
	d.step(0, raft.Message{Type: raft.MsgAppResp, From: 3, Term: 1, Index: 2})
	_ = d.Step(0, &raft.Message{Type: raft.MsgAppResp, From: 3, To: 1, Term: 1, Index: 3}) // the library refuses it
	d.sync()
	if st := d.Status(); st.Commit != 2 || st.ConfIndex != 2 {
		t.Errorf("only the removed server has answered entry 3, and the status is %+v", st)
	}
}

// A removal ends a transfer to the removed server. The judges must not see the end before its reason.
func TestTransferEndsWithItsConfiguration(t *testing.T) {
	d := drive(t)
	d.lead()
	if err := d.TransferLeader(0, 3); err != nil {
		t.Fatal(err)
	}
	d.seen = nil
	d.step(0, raft.Message{Type: raft.MsgAppResp, From: 3, Term: 1, Index: 2})
	for _, st := range d.seen {
		if (st.Transferee == raft.None) != (st.ConfIndex == 2) {
			t.Errorf("transfer to %d in the configuration of entry %d", st.Transferee, st.ConfIndex)
		}
	}
	if st := d.Status(); st.Transferee != raft.None {
		t.Errorf("at the end, the status is %+v", st)
	}
}

// After it has dropped a change, the library would put an empty entry in the place of the next one. The
// adapter must refuse that one, and accept the one after it.
func TestChangeAfterADroppedChange(t *testing.T) {
	d := drive(t)
	d.lead()
	commit := func() {
		d.step(0, raft.Message{Type: raft.MsgAppResp, From: 2, Term: 1, Index: d.Status().LastIndex})
	}
	commit()
	if _, _, err := d.Propose(0, make([]byte, 100)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []error{raft.ErrProposalDropped, raft.ErrConfChangePending, nil} {
		if err := d.remove(2); !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
		commit()
	}
	if st := d.Status(); st.ConfIndex != st.LastIndex {
		t.Errorf("the last entry is not the change: %+v", st)
	}
}
