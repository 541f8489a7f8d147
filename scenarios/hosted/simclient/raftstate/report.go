package raftstate

import (
	"bytes"
	"fmt"
	"reflect"
	"sort"
	"strconv"
	"sync"
)

// The simulator builds a program that has this package with a changed package sync, whose Mutex has these methods.
type hooks interface {
	// SimAside calls f. Meanwhile no time passes, and no other goroutine runs.
	SimAside(f func())
	SimSend(message []byte)
	// SimNumber returns a new number, from 1.
	SimNumber() int
	// SimUse sets the cluster of the goroutine, which SimSend passes on.
	SimUse(cluster int)
}

// simulator is nil outside the simulator.
var simulator, _ = interface{}(new(sync.Mutex)).(hooks)

// A message begins with the version, one of these kinds, and the number of its Raft. The simulator's package reported reads it.
const version = 1

const (
	isCluster = iota
	isCrash
	isWipe
	isStart
	isStep
	isStoring
	isStored
	isMistake
	isUnreadable
)

type message []byte

// number adds a varint of package binary.
func (m message) number(n int) message {
	const more = 0x80
	bits := uint64(n)<<1 ^ uint64(int64(n)>>63)
	for ; bits >= more; bits >>= 7 {
		m = append(m, byte(bits)|more)
	}
	return append(m, byte(bits))
}

func (m message) text(s string) message { return append(m.number(len(s)), s...) }

func (m message) flag(is bool) message {
	if is {
		return m.number(1)
	}
	return m.number(0)
}

// names adds the IDs of a slice or a map.
func (m message) names(ids interface{}) message {
	if ids == nil {
		return m.number(0)
	}
	switch list := reflect.ValueOf(ids); list.Kind() {
	case reflect.Map:
		var names []string
		for _, key := range list.MapKeys() {
			names = append(names, textOf(key))
		}
		sort.Strings(names) // another order would look like a change
		return m.names(names)
	case reflect.Slice, reflect.Array:
		m = m.number(list.Len())
		for i := 0; i < list.Len(); i++ {
			m = m.text(textOf(list.Index(i)))
		}
		return m
	}
	panic(fmt.Sprintf("the voters are a %T: they must be a slice of IDs, or a map with IDs as its keys", ids))
}

// nameOf returns the text of an ID, or "" for nil.
func nameOf(id interface{}) string { return textOf(reflect.ValueOf(id)) }

func textOf(v reflect.Value) string {
	switch v.Kind() {
	case reflect.Ptr, reflect.Interface:
		return textOf(v.Elem())
	case reflect.Invalid:
		return ""
	case reflect.String:
		return v.String()
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return strconv.FormatInt(v.Int(), 10)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return strconv.FormatUint(v.Uint(), 10)
	default:
		return fmt.Sprint(v.Interface())
	}
}

// send sends a message that has no state.
func send(kind, raft int, fill func(message) message) {
	if simulator != nil {
		simulator.SimAside(func() { simulator.SimSend(fill(message{}.number(version).number(kind).number(raft))) })
	}
}

func (r *Raft) begin(kind int) message {
	return r.buffer[:0].number(version).number(kind).number(r.number)
}

func (r *Raft) reportStep() {
	r.report(r.begin(isStep), r.owesStep)
	r.owesStep = false
}

// reportWrite gets 0 for a write that has ended.
func (r *Raft) reportWrite(write int, parts []Part) {
	var covered Part
	for _, part := range parts {
		covered |= part
	}
	if covered == 0 {
		covered = TermAndVote | Log
	}
	r.report(r.begin(isStoring).number(write).number(int(covered)), true)
	r.owesStep = true
}

// report adds the state to a message. It sends that message if it is needed, or if the state has changed.
func (r *Raft) report(m message, isNeeded bool) {
	if r.isInRead {
		r.giveUp("the function that reads the state takes the lock: it must not, because the lock is held")
	}
	if r.isBroken {
		return
	}
	r.isInRead = true
	defer r.endRead()
	s, begins := r.read(), len(m)
	m = m.number(s.Term).text(nameOf(s.Vote)).flag(s.Leader).flag(s.Candidate).number(s.Commit)
	m = m.number(s.SnapshotIndex).number(s.SnapshotTerm).number(s.LastIndex)
	m = m.flag(s.Voters != nil).names(s.Voters).names(s.OldVoters)
	changed := r.log.follow(&s)
	r.buffer = m
	if r.isBroken || !isNeeded && len(changed) == 0 && bytes.Equal(m[begins:], r.head) {
		return
	}
	r.head = append(r.head[:0], m[begins:]...)
	m = m.number(len(changed))
	for _, e := range changed {
		m = m.number(e.term).number(int(e.hash))
	}
	r.buffer = m
	simulator.SimSend(m)
}

// endRead must be deferred.
func (r *Raft) endRead() {
	r.isInRead = false
	if reason := recover(); reason != nil {
		r.isBroken = true
		send(isUnreadable, r.number, func(m message) message { return m.text(r.id).text(r.group).text(fmt.Sprint(reason)) })
	}
}

// giveUp ends the reports. The simulator ignores that if the instance has crashed.
func (r *Raft) giveUp(why string) {
	r.isBroken = true
	send(isMistake, r.number, func(m message) message { return m.text(why) })
}
