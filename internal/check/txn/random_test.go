package txn

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"raftsim/internal/dev/fixedseed"
	"raftsim/internal/dev/testlevel"
)

const lists, registers, deletes = "lists", "registers", "deletes and cas"

var workloads = []string{lists, registers, deletes}

// database runs random transactions one after the other, with times that overlap.
type database struct {
	*rand.Rand
	workload string
	keys     int
	states   []store
	written  int
}

// randomHistory is strictly serializable, except for one of oneIn transactions, which reads old states.
func randomHistory(seed uint64, workload string, size, oneIn int) (all []Transaction) {
	d := database{Rand: rand.New(rand.NewPCG(seed, 0)), workload: workload, keys: min(5, 2+size/6), states: []store{{}}}
	for id := range size {
		t := Transaction{ID: id, Client: d.IntN(3), Start: int64(2*id - d.IntN(5)), End: int64(2*id + d.IntN(5)), Outcome: Committed}
		faulty := d.IntN(oneIn) == 0
		seen := d.states[id]
		for i := range 1 + d.IntN(4) {
			if faulty && (i == 0 || d.IntN(4) == 0) {
				seen = d.states[max(0, id-d.IntN(4))]
			}
			t.Steps = append(t.Steps, d.step(seen.after(t.Steps...)))
		}
		applied := t.Steps
		if d.IntN(6) == 0 {
			t.Outcome = []Outcome{Unknown, Unknown, Aborted}[d.IntN(3)]
			if t.Outcome == Aborted || d.IntN(2) == 0 {
				applied = nil
			}
		}
		d.states = append(d.states, d.states[id].after(applied...))
		all = append(all, t)
	}
	d.Shuffle(size, func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

func (d *database) step(seen store) Step {
	s := Step{Key: strconv.Itoa(d.IntN(d.keys))}
	if d.IntN(2) == 0 {
		d.written++
		s.Kind, s.Value = Write, Text(strconv.Itoa(d.written))
		if d.workload == lists {
			s.Kind = Append
		} else if d.workload == deletes {
			s.Value = []Value{s.Value, s.Value, s.Value, {}, {}, Text("1")}[d.IntN(6)]
		}
		return s
	}
	if d.workload == lists {
		s.Kind, s.List = ReadList, seen[s.Key]
	} else if len(seen[s.Key]) > 0 {
		s.Value = Text(seen[s.Key][0])
	}
	if d.workload == deletes && d.IntN(3) == 0 {
		s.Kind = Expect
		if s.Value.Present && d.IntN(3) == 0 {
			s.Kind, s.Value = Differs, Value{}
		}
	}
	return s
}

// garble lets some reads return any write of their key, also an aborted, intermediate or later one.
func garble(seed uint64, all []Transaction) {
	r := rand.New(rand.NewPCG(seed, 1))
	anyStep := func() *Step {
		steps := all[r.IntN(len(all))].Steps
		return &steps[r.IntN(len(steps))]
	}
	for range r.IntN(8) {
		switch read, write := anyStep(), anyStep(); {
		case read.Kind.writes() || !write.Kind.writes() || read.Key != write.Key:
		case read.Kind == ReadList:
			read.List = slices.Concat(read.List[:r.IntN(len(read.List)+1)], itemsOf(*write))
		default:
			read.Value = write.Value
		}
	}
}

func historyOf(t rapid.TB, all []Transaction) *History {
	h := &History{}
	for _, txn := range all {
		if err := h.Add(txn); err != nil {
			t.Fatal(err)
		}
	}
	return h
}

const manySteps = 1_000_000

func TestAgreesWithOracle(t *testing.T) {
	for _, workload := range workloads {
		var cases, illegal, onlySearch int
		fixedseed.Check(t, testlevel.Size(1000, 30_000), func(t *rapid.T) {
			seed := uint64(0)
			for _, part := range rapid.SliceOfN(rapid.Uint64(), 4, 4).Draw(t, "seed") { // rapid prefers small numbers
				seed = 1_000_003*seed + part
			}
			all := randomHistory(seed, workload, 2+int(seed%6), 2)
			garble(seed, all)
			h := historyOf(t, all)
			for level := range ReadCommitted + 1 {
				got, want := h.Check(level, manySteps), legal(level, all, nil, []store{{}})
				if !got.Exact || want != (got.Anomalies == nil) {
					t.Fatalf("%s: legal is %t, but got %+v for %+v", level, want, got, all)
				}
				cases++
				if !want {
					illegal++
					checkCycle(t, level, all, got.Anomalies[0].Cycle)
				}
				if !want && got.Anomalies[0].Type == NoOrder {
					onlySearch++
				}
			}
		})
		t.Logf("%s: %d cases, %d illegal, %d found only by the search", workload, cases, illegal, onlySearch)
		if illegal < cases/10 || onlySearch > illegal/5 {
			t.Error("too few illegal cases, or too few found without the search")
		}
	}
}

// checkCycle compares each edge with the steps of its transactions.
func checkCycle(t rapid.TB, level Level, all []Transaction, cycle []Edge) {
	byID := func(id int) Transaction {
		return all[slices.IndexFunc(all, func(t Transaction) bool { return t.ID == id })]
	}
	for i, e := range cycle {
		has := func(id int, writes bool, v Value) bool {
			return slices.ContainsFunc(byID(id).Steps, func(s Step) bool {
				if len(s.List) > 0 {
					s.Value = Text(s.List[len(s.List)-1])
				}
				return s.Key == e.Key && s.Kind.writes() == writes && s.Value == v
			})
		}
		right := has(e.From, e.Kind == WriteWrite, e.Value) && has(e.To, true, e.Newer)
		if e.Kind == WriteRead {
			right = has(e.From, true, e.Value) && has(e.To, false, e.Value)
		} else if e.Kind.isOrder() {
			right = mustPrecede(level, byID(e.From), byID(e.To))
		}
		if !right || e.From == e.To || e.To != cycle[(i+1)%len(cycle)].From {
			t.Fatalf("%s: edge %d of %+v is wrong for %+v", level, i, cycle, all)
		}
	}
}

// Histories of 100 transactions are too long for the oracle. The search shows what the other stages miss.
func TestLongerHistories(t *testing.T) {
	for _, workload := range workloads {
		for level := range ReadCommitted + 1 {
			var illegal, onlySearch, undecided int
			seeds := testlevel.Size(5, 200)
			for seed := range uint64(seeds) {
				if got := historyOf(t, randomHistory(seed, workload, 400, 1<<30)).Check(level, 10_000); got.Anomalies != nil {
					t.Fatalf("%s, %s, seed %d: false alarm %+v", workload, level, seed, got)
				}
				all := randomHistory(seed, workload, 100, 15)
				switch got := historyOf(t, all).Check(level, manySteps); {
				case !got.Exact:
					undecided++
				case got.Anomalies != nil:
					illegal++
					checkCycle(t, level, all, got.Anomalies[0].Cycle)
					if got.Anomalies[0].Type == NoOrder {
						onlySearch++
					}
				}
			}
			t.Logf("%s, %s: of %d, %d illegal, %d only by the search, %d undecided", workload, level, seeds, illegal, onlySearch, undecided)
		}
	}
}
