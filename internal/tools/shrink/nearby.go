package shrink

import (
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/scenarios"
	"raftsim/sim"
)

// Nearby looks for the violation of a case whose run does not show it any more, because the code
// has changed. It moves the overrides of the case to subjects near those that they name: first to
// subjects with the same content, then to the ones before and after, in the same term and in
// neighbouring ones. Disturbances with a time of their own are moved in time. The smallest moves
// are tried first, and Config.Runs bounds their number.
//
// For real servers and Go tests it makes the similar runs of Recheck instead, which have new seeds for the processes.
//
// The signature must be given. The error is ErrPasses if no case near this one shows the violation, or if the search pauses.
func Nearby(ctx context.Context, c Config) (*Result, error) {
	if c.Signature == "" {
		return nil, errors.New("a search needs the signature of the violation")
	}
	if Reseeds(c.Catalogue, c.Case.Scenario) {
		c.Runs = cmp.Or(c.Runs, mostTries)
		now, err := Recheck(ctx, c, scenarios.Share{})
		if err != nil || now.Found == nil {
			return nil, cmp.Or(err, ErrPasses)
		}
		return now.Found, nil
	}
	s, err := newSearch(ctx, &c)
	if err != nil {
		return nil, err
	}
	subjects := make(subjects)
	defer s.forget()
	res, err := s.runners[0].Run(c.Case, scenarios.RunOptions{Stop: stopper{ctx}, Subjects: subjects})
	if err != nil {
		return nil, err
	}
	s.identity, s.until = c.Identity, cmp.Or(c.Identity, c.Signature)
	s.signature, s.steps, s.best = c.Signature, max(res.Steps, 100_000), c.Case
	s.anyBefore = true
	s.before = s.size(c.Case)
	moves := make([][]move, 0, len(c.Case.Overrides)+1)
	moves = append(moves, wholeMoves())
	for _, d := range c.Case.Overrides {
		moves = append(moves, s.movesOf(d, subjects))
	}
	q := &plans{moves: moves, queue: []plan{{at: make([]uint8, len(moves))}}}
	tried := c.tries()
	for range tried.Made {
		q.next()
	}
	s.runs = uint64(tried.Made)
	for !s.over() && !c.pauses() {
		cases := make([]*scenarios.Case, 0, len(s.runners))
		for len(cases) < cap(cases) {
			p, ok := q.next()
			if !ok {
				break
			}
			cases = append(cases, s.moved(moves, p))
		}
		if len(cases) == 0 {
			return nil, ErrPasses
		}
		if _, ok := s.first(len(cases), func(i int) *scenarios.Case { return cases[i] }); ok {
			return s.result(true), nil
		}
		tried.Made += len(cases)
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("the search was ended: %w", err)
	}
	return nil, ErrPasses
}

// subjects are those that a run asks about, with their content.
type subjects map[sim.Key]uint64

// Asked implements sim.SubjectListener.
func (s subjects) Asked(k sim.Key, _ sim.Time, alias uint64) { s[k] = alias }

// move is a change of the key or the time of overrides.
type move struct {
	cost  int
	key   sim.Key       // of a single override; the zero value keeps it
	later time.Duration // for overrides with a time
	epoch int64         // is added to the terms of all overrides
}

// wholeMoves returns moves of all overrides together: when the code got faster or slower, or needs
// another number of elections.
func wholeMoves() []move {
	moves := []move{{}}
	for i, d := range [...]time.Duration{time.Millisecond, 3 * time.Millisecond, 10 * time.Millisecond, 30 * time.Millisecond, 100 * time.Millisecond} {
		moves = append(moves, move{cost: 2 + i, later: d}, move{cost: 2 + i, later: -d})
	}
	moves = append(moves, move{cost: 3, epoch: 1}, move{cost: 3, epoch: -1})
	slices.SortStableFunc(moves, func(a, b move) int { return cmp.Compare(a.cost, b.cost) })
	return moves
}

// mostMoves bounds the moves of a single override.
const mostMoves = 24

// movesOf returns the places to which an override may move, the nearest first. The first one is
// where it is.
func (s *search) movesOf(d sim.Disturbance, subjects subjects) []move {
	moves := []move{{}}
	spec := s.vocabulary.Spec(d.Key.Purpose())
	if spec.Timed {
		for i, later := range [...]time.Duration{time.Millisecond, 10 * time.Millisecond, 50 * time.Millisecond} {
			moves = append(moves, move{cost: 2 + 2*i, later: later}, move{cost: 2 + 2*i, later: -later})
		}
		return moves
	}
	if spec.Fields&sim.FieldOrdinal == 0 {
		return moves
	}
	at := d.Key.Subject()
	for k, alias := range subjects { // in any order: they are sorted
		o := k.Subject()
		if k.Purpose() != d.Key.Purpose() || o.A != at.A || o.B != at.B || o.Kind != at.Kind || k == d.Key {
			continue
		}
		away := distance(o.Epoch, at.Epoch)*4 + distance(uint64(o.Ordinal), uint64(at.Ordinal))
		if alias == d.Alias && alias != 0 {
			away = (away + 3) / 4
		} else {
			away++
		}
		moves = append(moves, move{cost: int(min(away, 1000)), key: k})
	}
	slices.SortFunc(moves[1:], func(a, b move) int { return cmp.Or(cmp.Compare(a.cost, b.cost), a.key.Compare(b.key)) })
	return moves[:min(len(moves), mostMoves)]
}

func distance(a, b uint64) uint64 { return max(a, b) - min(a, b) }

// moved returns the case with one move for each override; nil if two overrides would have one key.
func (s *search) moved(moves [][]move, p plan) *scenarios.Case {
	c := *s.best
	c.Overrides = slices.Clone(s.best.Overrides)
	all := moves[0][p.at[0]]
	taken := make(map[sim.Key]bool, len(c.Overrides))
	for i := range c.Overrides {
		d, own := &c.Overrides[i], moves[i+1][p.at[i+1]]
		if own.key != (sim.Key{}) {
			d.Key = own.key
		}
		spec := s.vocabulary.Spec(d.Key.Purpose())
		if spec.Timed {
			d.Value.At = max(0, d.Value.At+int64(all.later+own.later))
		} else if spec.Fields&sim.FieldEpoch != 0 && d.Key.Lo > 0 && d.Key.Lo < 1<<32 { // a term, not an operation of a client
			d.Key.Lo = uint64(max(1, int64(d.Key.Lo)+all.epoch))
		}
		if taken[d.Key] || s.vocabulary.CheckValue(*d) != nil {
			return nil
		}
		taken[d.Key] = true
	}
	sim.SortDisturbances(c.Overrides)
	return &c
}

// plan chooses one move for each list of moves.
type plan struct {
	cost int
	last int // no list before it may change in the plans that follow
	at   []uint8
}

// plans yields all plans, the cheapest first.
type plans struct {
	moves [][]move
	queue []plan
}

func (q *plans) next() (plan, bool) {
	if len(q.queue) == 0 {
		return plan{}, false
	}
	p := heap.Pop(q).(plan)
	for i := p.last; i < len(q.moves); i++ {
		if at := int(p.at[i]); at+1 < len(q.moves[i]) {
			n := plan{cost: p.cost - q.moves[i][at].cost + q.moves[i][at+1].cost, last: i, at: slices.Clone(p.at)}
			n.at[i]++
			heap.Push(q, n)
		}
	}
	return p, true
}

func (q *plans) Len() int { return len(q.queue) }
func (q *plans) Less(i, j int) bool {
	a, b := &q.queue[i], &q.queue[j]
	return cmp.Or(cmp.Compare(a.cost, b.cost), slices.Compare(a.at, b.at)) < 0
}
func (q *plans) Swap(i, j int) { q.queue[i], q.queue[j] = q.queue[j], q.queue[i] }
func (q *plans) Push(x any)    { q.queue = append(q.queue, x.(plan)) }
func (q *plans) Pop() any {
	last := q.queue[len(q.queue)-1]
	q.queue = q.queue[:len(q.queue)-1]
	return last
}
