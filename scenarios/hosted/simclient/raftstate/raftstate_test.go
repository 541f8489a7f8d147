package raftstate

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"math/rand"
	"reflect"
	"sync"
	"testing"
)

func TestNothingHappensOutsideTheSimulator(t *testing.T) {
	var mu sync.Mutex
	NewCluster(3).Use()
	r := Watch(&mu, 1, func() State { panic("it reads the state") }, StoresLater)
	mu.Lock()
	r.Stored()
	r.Storing(Log)()
	r.Report()
	mu.Unlock()
	Crash(1)
	if r != nil {
		t.Error("Watch returns a Raft")
	}
}

// countedLog counts the reads of its entries.
type countedLog struct {
	base, commit, reads int
	terms, commands     []int // from the index 1 on
}

func (l *countedLog) state() *State {
	return &State{Commit: l.commit, SnapshotIndex: l.base, LastIndex: len(l.terms), Entry: func(i int) (int, interface{}) {
		l.reads++
		return l.terms[i-1], l.commands[i-1]
	}}
}

func (l *countedLog) replace(from, count, term int) {
	l.terms, l.commands = l.terms[:from-1], l.commands[:from-1]
	for i := 0; i < count; i++ {
		l.terms, l.commands = append(l.terms, term), append(l.commands, len(l.terms)+term)
	}
}

func (l *countedLog) isIn(c *logCopy) bool {
	var fresh logCopy
	fresh.follow(l.state())
	return c.base == fresh.base && (len(c.entries)+len(fresh.entries) == 0 || reflect.DeepEqual(c.entries, fresh.entries))
}

func TestTheCopyFollowsTheLogAtTheCostOfItsChanges(t *testing.T) {
	var l countedLog
	var c logCopy
	random := rand.New(rand.NewSource(1))
	for term := 1; term < 1000; term++ {
		commit, last := l.commit, len(l.terms)
		from, count := last+1-random.Intn(last-commit+1)*random.Intn(2), random.Intn(20)
		l.replace(from, count, term)
		l.commit += random.Intn(len(l.terms)-commit+1) / 8
		if term%300 == 0 {
			l.base = l.commit
		}
		l.reads = 0
		c.follow(l.state())
		if most := 2*count + l.commit - commit + tailWindow + 2; l.reads > most || !l.isIn(&c) {
			t.Fatalf("term %d: %d reads, want at most %d; the copy is right: %v", term, l.reads, most, l.isIn(&c))
		}
	}
}

func TestTheCopyNoticesWrongChanges(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*countedLog)
		calls  int
	}{
		"another command in the last entry": {func(l *countedLog) { l.commands[99]++ }, 1},
		"a change just before the end":      {func(l *countedLog) { l.terms[95]++ }, 1},
		"a change that is committed":        {func(l *countedLog) { l.terms[60], l.commit = 2, 70 }, 1},
		"a change below the commit index":   {func(l *countedLog) { l.terms[20]++ }, 100},
		"an older snapshot":                 {func(l *countedLog) { l.base = 5 }, 1},
	} {
		l := countedLog{base: 10, commit: 50}
		var copied logCopy
		l.replace(1, 100, 1)
		copied.follow(l.state())
		c.change(&l)
		for i := 0; i < c.calls; i++ {
			copied.follow(l.state())
		}
		if !l.isIn(&copied) {
			t.Errorf("%s is not seen", name)
		}
	}
}

type command struct {
	Key     string `json:"key"`
	Count   *int
	Values  map[string][]int
	Empty   []string
	Inner   interface{}
	Done    chan bool `json:"-"`
	private int
}

func TestAHashOutlastsEncodings(t *testing.T) {
	gob.Register(command{})
	sample := func() *command {
		inner := command{Key: "b", Count: new(int)}
		return &command{Key: "a", Count: new(int), Values: map[string][]int{"x": {1, 0}, "y": {2}, "z": {}}, Empty: []string{}, Inner: &inner, private: 1}
	}
	var h hasher
	var sent, byGob, byJSON interface{} = sample(), nil, nil
	var wire bytes.Buffer
	text, err := json.Marshal(sent)
	if err != nil || json.Unmarshal(text, &byJSON) != nil || gob.NewEncoder(&wire).Encode(&sent) != nil || gob.NewDecoder(&wire).Decode(&byGob) != nil {
		t.Fatal("the command cannot be encoded")
	}
	if h.sum(byGob) != h.sum(sent) || h.sum(byJSON) != h.sum(sent) {
		t.Errorf("%v and %v differ from %v", byGob, byJSON, sent)
	}
	for i, change := range []func(*command){
		func(c *command) { c.Key = "c" }, func(c *command) { *c.Count = 1 }, func(c *command) { c.Values["x"] = []int{0, 1} },
		func(c *command) { c.Inner.(*command).Key = "" }, func(c *command) { c.Inner = c },
	} {
		other := sample()
		change(other)
		if h.sum(other) == h.sum(sent) {
			t.Errorf("change %d keeps the hash", i)
		}
	}
}
