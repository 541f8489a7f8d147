// Package support finds the values that a client has seen, and that no majority of the servers stores.
//
// Each written value is unique, so the disks show which servers hold a write. A value without a majority is no verdict, because a
// server may encode it. It only tells a setup where to aim.
package support

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"

	"raftsim/faults"
	"raftsim/internal/run/disk"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/sim"
)

// Config connects a Support with the servers.
type Config struct {
	Voters func() faults.Side
	Disk   func(server sim.ProcID) *disk.Disk
	IsDue  func() bool       // whether Lacks would have an effect now
	Lacks  func(Unsupported) // it is called within a step of the run
}

// Unsupported is a value that a client has seen, and that no majority of the voters stores.
type Unsupported struct {
	Key     int
	Holders faults.Side // at least one
	Text    string      // says where the value is, for people
}

// Follower follows the values. That changes nothing in the run.
type Follower struct {
	Config
	run     *history.Log
	servers []sim.ProcID
	known   int                           // the operations of the history that the maps have
	written map[string]bool               // by value
	writes  map[string]*history.Operation // by value
	synced  map[string]faults.Side        // by value: the servers that have ever stored it
	newest  map[int]*history.Operation    // by key: the write of the value that a client has seen last
	spots   map[keyAtServer]spot

	ShowsValues bool   // a majority has stored a value in a form that valuesIn knows
	Followed    uint64 // values that clients have seen, since then
}

type keyAtServer struct {
	server sim.ProcID
	key    int
}

// spot is where the newest value of a key was last seen on a disk.
type spot struct{ file, offset int }

// New returns a Follower of the values in a log. It must learn of each further response.
func New(log *history.Log, servers []sim.ProcID, c Config) *Follower {
	return &Follower{
		Config: c, run: log, servers: servers, written: map[string]bool{}, writes: map[string]*history.Operation{},
		synced: map[string]faults.Side{}, newest: map[int]*history.Operation{}, spots: map[keyAtServer]spot{},
	}
}

func (s *Follower) learnWrites() {
	for _, o := range s.run.History[s.known:] {
		if value := o.Written(); value != "" {
			s.written[value], s.writes[value] = true, o
		}
	}
	s.known = len(s.run.History)
}

// Stores takes the bytes that a sync of a server has made durable.
func (s *Follower) Stores(server sim.ProcID, changed []byte) {
	s.learnWrites()
	for value := range s.valuesIn(changed) {
		s.synced[value] |= faults.SideOf(server)
		s.ShowsValues = s.ShowsValues || s.isMajority(s.synced[value])
	}
}

// valuesIn also looks into strings of base64, which is how Go's JSON stores the bytes of a command.
func (s *Follower) valuesIn(content []byte) map[string]bool {
	var decoded []byte
	for field := range bytes.SplitSeq(content, []byte{'"'}) {
		if more, err := base64.StdEncoding.AppendDecode(decoded, field); err == nil {
			decoded = append(more, ' ')
		}
	}
	found := history.ValuesIn(content, s.written)
	maps.Copy(found, history.ValuesIn(decoded, s.written))
	return found
}

func (s *Follower) isMajority(side faults.Side) bool {
	voters := s.Voters()
	return 2*(side&voters).Len() > voters.Len()
}

// Responded takes an operation with a response.
func (s *Follower) Responded(o *history.Operation) {
	s.learnWrites()
	write := s.writes[o.Seen]
	if o.Written() != "" && !o.Refused() {
		write = o
	}
	if write == nil || write.KeyNumber != o.KeyNumber {
		return
	}
	if last := s.newest[o.KeyNumber]; last != nil && last.Call >= write.Call {
		return
	}
	s.newest[o.KeyNumber] = write
	if s.ShowsValues && s.IsDue() {
		s.Followed++
	}
	if !s.isMajority(s.synced[write.Value]) {
		s.examine(write, fmt.Sprintf("%s has its response while", o.Label()))
	}
}

// MayHaveLost is called after a disk has changed. It looks only for values that some voter has never had: if all had one, a
// snapshot in another encoding is the likelier reason for its absence.
func (s *Follower) MayHaveLost(server sim.ProcID) {
	for _, key := range slices.Sorted(maps.Keys(s.newest)) {
		write := s.newest[key]
		had := s.synced[write.Value]
		isNeeded := had.Has(server) && !s.isMajority(had&^faults.SideOf(server))
		if isNeeded && !s.findsAgain(keyAtServer{server: server, key: key}, []byte(write.Value)) {
			s.synced[write.Value] &^= faults.SideOf(server)
			s.examine(write, stage.NameOf(server)+" no longer has a synced copy of a value that a client has seen, so")
		}
	}
}

// findsAgain searches a disk only if the value has left its spot.
func (s *Follower) findsAgain(held keyAtServer, value []byte) bool {
	d := s.Disk(held.server)
	isAt := func(at spot) bool {
		_, content := d.DurableFile(at.file)
		rest, found := bytes.CutPrefix(content[min(at.offset, len(content)):], value)
		return found && (len(rest) == 0 || rest[0] < '0' || rest[0] > '9')
	}
	if at := s.spots[held]; at.file < d.DurableFiles() && isAt(at) {
		return true
	}
	for file := d.DurableFiles() - 1; file >= 0; file-- {
		_, content := d.DurableFile(file)
		if at := (spot{file: file, offset: bytes.LastIndex(content, value)}); at.offset >= 0 && isAt(at) {
			s.spots[held] = at
			return true
		}
	}
	return false
}

// examine reads the whole disks, because a value can lie across two syncs. It reports a value that has no majority there either.
func (s *Follower) examine(write *history.Operation, event string) {
	if !s.ShowsValues || !s.IsDue() || slices.ContainsFunc(s.run.History, write.MayBeHiddenBy) {
		return
	}
	var holders faults.Side
	for _, server := range s.servers {
		if s.Voters().Has(server) && s.holds(server, write) {
			holders |= faults.SideOf(server)
		}
	}
	if holders != 0 && !s.isMajority(holders) {
		text := fmt.Sprintf("%s the value %s of %s is only on the disks of %v", event, write.Value, write.Key, holders)
		s.Lacks(Unsupported{Key: write.KeyNumber, Holders: holders, Text: text})
	}
}

// holds reports whether a disk has the value of a write, or that of one which may have replaced it.
func (s *Follower) holds(server sim.ProcID, write *history.Operation) bool {
	d := s.Disk(server)
	for file := range d.DurableFiles() {
		_, content := d.DurableFile(file)
		for value := range s.valuesIn(content) {
			if other := s.writes[value]; other.KeyNumber == write.KeyNumber && max(other.Call, other.Return) >= write.Call {
				return true
			}
		}
	}
	return false
}
