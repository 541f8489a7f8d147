package server

import (
	"slices"
	"testing"
	"time"

	"raftsim/raft"
)

// puppet is an adapter whose test makes the calls of the driver.
type puppet struct {
	Adapter
	step, flush func()
	state       State
}

func (p *puppet) Step(raft.Message)         { p.step() }
func (p *puppet) Compact(raft.SnapshotMeta) {}

func (p *puppet) Flush() State {
	p.flush()
	p.flush = func() {}
	return p.state
}

// The server n1 is in term 2. It has started with the snapshot of entry 2/t1, has taken that of 4/t2, and has the entries 5/t2 and 6/t2.
// It gets a message from n2 in term 3.
func TestMistakesThatOnlyTheDriverSees(t *testing.T) {
	type call func(*Driver, *State)
	three, four := raft.ConfState{Voters: []uint64{1, 2, 3}}, raft.ConfState{Voters: []uint64{1, 2, 3, 4}}
	save := func(term, vote uint64) call { return func(d *Driver, _ *State) { d.Save(term, vote) } }
	write := func(index, term uint64, data string) call {
		return func(d *Driver, s *State) {
			d.Write([]raft.Entry{{Index: index, Term: term, Data: []byte(data)}})
			s.LastIndex = d.disk.last()
		}
	}
	install := func(d *Driver, s *State) { d.Install(); s.LastIndex = 9 }
	send := func(m raft.Message) call {
		return func(d *Driver, _ *State) { m.From, m.To = 1, 2; d.SendNow(m) }
	}
	ack := func(index uint64) call { return send(raft.Message{Type: raft.MsgAppResp, Term: 3, Index: index}) }
	vote := send(raft.Message{Type: raft.MsgVoteResp, Term: 3})
	sendSnapshot := func(index, term uint64, conf *raft.ConfState) call {
		return send(raft.Message{Type: raft.MsgSnap, Term: 2, Index: index, LogTerm: term, Conf: conf})
	}
	keep := func(index, term uint64, conf raft.ConfState) call {
		return func(_ *Driver, s *State) { s.Snapshot = raft.SnapshotMeta{Index: index, Term: term, ConfState: conf} }
	}
	commit := func(index uint64) call { return func(_ *Driver, s *State) { s.Commit = index } }
	cut := func(index uint64) call { return func(_ *Driver, s *State) { s.LastIndex = index } }

	for name, tc := range map[string]struct {
		compact, step, flush []call
		want                 string
	}{
		"a vote before its write":             {step: []call{vote, save(3, 2)}, want: "DUR/vote-not-on-disk"},
		"a vote between its term and itself":  {step: []call{save(3, 0), vote, save(3, 2)}, want: "DUR/vote-not-on-disk"},
		"an acknowledgement before its term":  {step: []call{ack(6), save(3, 0)}, want: "DUR/term-not-on-disk"},
		"before its entry":                    {step: []call{save(3, 0), ack(7), write(7, 3, "")}, want: "DUR/acknowledged-before-durable"},
		"before the last of its entries":      {step: []call{save(3, 0), write(7, 3, ""), ack(8), write(8, 3, "")}, want: "DUR/acknowledged-before-durable"},
		"before an entry that replaces one":   {step: []call{save(3, 0), ack(6), write(6, 3, "")}, want: "DUR/acknowledged-before-durable"},
		"before its snapshot":                 {step: []call{save(3, 0), ack(9), install}, want: "DUR/acknowledged-before-durable"},
		"an entry changes":                    {step: []call{write(6, 2, "other")}, want: "LM/entry-differs"},
		"a commit index beyond the log":       {step: []call{commit(7)}, want: "SMS/commit-beyond-log"},
		"a log that ends before the snapshot": {step: []call{cut(3)}, want: "SMS/committed-truncated"},
		"a snapshot with another term":        {flush: []call{sendSnapshot(4, 3, nil)}, want: "SMS/snapshot-differs"},
		"an older one with another term":      {flush: []call{sendSnapshot(2, 2, nil)}, want: "SMS/snapshot-differs"},
		"with the index 0":                    {flush: []call{sendSnapshot(0, 0, nil)}, want: "SMS/snapshot-differs"},
		"with an index before its start":      {flush: []call{sendSnapshot(1, 1, nil)}, want: "SMS/snapshot-differs"},
		"with an index that it has skipped":   {step: []call{install, commit(9)}, flush: []call{sendSnapshot(8, 3, nil)}, want: "SMS/snapshot-differs"},
		"its own with another term":           {step: []call{commit(6)}, flush: []call{sendSnapshot(5, 3, nil)}, want: "SMS/snapshot-differs"},
		"its own with other members":          {step: []call{commit(6), keep(5, 2, four)}, want: "CFG/committed-config-differs"},
		"its own beyond the commit index":     {step: []call{keep(5, 2, three)}, want: "SMS/snapshot-differs"},
		"Compact takes another index":         {compact: []call{keep(3, 2, three)}, want: "SMS/snapshot-differs"},
		"another one than it keeps":           {step: []call{keep(4, 2, three)}, flush: []call{sendSnapshot(3, 2, nil)}, want: "SMS/snapshot-differs"},
		"with the last index":                 {flush: []call{sendSnapshot(6, 2, nil)}, want: "SMS/snapshot-differs"},
		"with other members":                  {flush: []call{sendSnapshot(4, 2, &four)}, want: "CFG/committed-config-differs"},
		"it keeps other members":              {step: []call{keep(4, 2, four)}, want: "CFG/committed-config-differs"},
		"it installs another term":            {step: []call{install, keep(9, 2, four)}, want: "SMS/snapshot-differs"},
		"it installs its old members":         {step: []call{install, keep(9, 3, three)}, want: "CFG/committed-config-differs"},

		"writes first":                       {step: []call{save(3, 2), write(6, 3, ""), vote, ack(6), save(3, 2), write(6, 3, "")}},
		"responses first in Flush":           {flush: []call{vote, ack(7), save(3, 2), write(7, 3, "")}},
		"responses in Step, writes in Flush": {step: []call{vote, ack(9)}, flush: []call{save(3, 2), install}},
		"a refusal first":                    {step: []call{send(raft.Message{Type: raft.MsgAppResp, Term: 3, Index: 7, Reject: true}), save(3, 0), write(7, 3, "")}},
		"a pre-vote first":                   {step: []call{send(raft.Message{Type: raft.MsgPreVoteResp, Term: 3}), save(3, 2)}},
		"it acknowledges only what it has":   {step: []call{save(3, 0), ack(6), write(7, 3, "")}},
		"a delayed acknowledgement":          {step: []call{send(raft.Message{Type: raft.MsgAppResp, Term: 2, Index: 6}), save(3, 0), write(6, 3, "")}},
		"it writes its whole log":            {step: []call{write(3, 2, "forgotten"), write(4, 0, ""), write(5, 2, "")}},
		"the commit index falls":             {step: []call{commit(1)}},
		"a snapshot without members":         {step: []call{keep(4, 2, raft.ConfState{})}, flush: []call{sendSnapshot(4, 2, nil)}},
		"with members in another order":      {flush: []call{sendSnapshot(4, 2, &raft.ConfState{Voters: []uint64{3, 1, 2}})}},
		"it postpones the compaction":        {step: []call{keep(2, 1, three)}, flush: []call{sendSnapshot(2, 1, &three)}},
		"it sends a snapshot of its own":     {step: []call{sendSnapshot(5, 2, &three), commit(6)}},
		"its own is older than the driver's": {flush: []call{sendSnapshot(3, 2, nil)}},
		"it keeps a snapshot of its own":     {step: []call{commit(6), keep(6, 2, three)}, flush: []call{sendSnapshot(6, 2, &three)}},
		"it installs the snapshot":           {step: []call{save(3, 0), install, ack(9), keep(9, 3, four)}},
	} {
		var driver *Driver
		p := &puppet{flush: func() {}, state: State{Term: 2, Commit: 4, LastIndex: 6}}
		start := func(d *Driver, _ Start) Adapter { driver = d; return p }
		core, err := Drive(start, Abilities{Snapshots: true})(raft.Config{ID: 1, ElectionTimeout: time.Second}, 0, raft.InitialState{
			HardState: raft.HardState{Term: 2}, ConfState: three, Snapshot: raft.SnapshotMeta{Index: 2, Term: 1, ConfState: three}, Offset: 2, Applied: 2,
			Entries: []raft.Entry{{Index: 3, Term: 2}, {Index: 4, Term: 2}, {Index: 5, Term: 2}, {Index: 6, Term: 2}},
		})
		if err != nil {
			t.Fatal(err)
		}
		var broken, texts []string
		core.(driven).ReportMistakes(func(signature, text string) { broken, texts = append(broken, signature), append(texts, text) })
		all := func(calls []call) func() {
			return func() {
				for _, c := range calls {
					c(driver, &p.state)
				}
			}
		}
		p.flush = all(tc.compact)
		core.Snapshotted(0, raft.SnapshotMeta{Index: 4, Term: 2, ConfState: three})
		p.step, p.flush = all(tc.step), all(tc.flush)
		if err := core.Step(0, &raft.Message{Type: raft.MsgSnap, From: 2, To: 1, Term: 3, Index: 9, LogTerm: 3, Conf: &four}); err != nil {
			t.Fatal(err)
		}
		if want := slices.DeleteFunc([]string{tc.want}, func(s string) bool { return s == "" }); !slices.Equal(broken, want) {
			t.Errorf("%s: breaks %q, want %q: %q", name, broken, want, texts)
		}
	}
}
