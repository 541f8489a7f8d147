package judge

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Positions checks the numbers in responses: revisions, offsets, ids, fencing tokens and versions.
type Positions struct {
	*Keys
	versions []seenVersion
	claims   *claims // nil until Judge has had something to check
}

// NewPositions returns the checker for the log of another one.
func NewPositions(keys *Keys) *Positions { return &Positions{Keys: keys} }

// hasPositions reports whether the run should have positions other than ids. A Go client can report them without the key positions.
func (ch *Positions) hasPositions() bool {
	return ch.Plan.Positions != "" && !ch.Plan.Has(workplan.Next) || slices.ContainsFunc(ch.History, func(o *history.Operation) bool {
		return o.Results.Position != nil && !o.Is(workplan.Next) || o.Results.CurrentPosition != nil
	})
}

// fieldsDueIn returns the positions that the response to an operation must have.
func (ch *Positions) fieldsDueIn(o *history.Operation) (due []workplan.PositionField) {
	hasSucceeded := o.Outcome == history.Answered && (o.Verb.Does == workplan.Unjudged || o.Did)
	mustName := ch.claims.writeOf(o) != nil || hasSucceeded
	for _, f := range ch.Plan.KindOf(o.ClientID).Positions.Fields {
		if mustName && f.Operation == o.Name {
			due = append(due, f)
		}
	}
	return due
}

// noteLackingPositions makes the run inconclusive if the position of a write is lacking. Only the first write of a key may
// lack it, because some servers leave out a 0.
func (ch *Positions) noteLackingPositions() {
	type source struct {
		client uint64
		name   string
	}
	reports := map[source]bool{}
	for _, o := range ch.History {
		if o.Results.Position != nil {
			reports[source{client: o.ClientID, name: o.Name}] = true
		}
	}
	firstAt := map[counter]int64{}
	for _, o := range ch.History {
		write, of := ch.claims.writeOf(o), counter{key: o.Key}
		if write == nil {
			continue
		}
		if o.Is(workplan.Next) {
			of.kind = ofIDs
		}
		firstAt[of] = cmp.Or(firstAt[of], o.Return)
		if write.Call <= firstAt[of] {
			continue
		}
		for _, f := range ch.fieldsDueIn(o) {
			if positionAt(f, o) == nil && ch.unchecked == "" {
				ch.unchecked = fmt.Sprintf("%s got %#q from %s, which has no position at %q. Correct that request in %s",
					o.Name, sim.Printable(o.Response), o.EndedAt, f.Place, ch.config.File)
			}
		}
		if o.Results.Position == nil && reports[source{client: o.ClientID, name: o.Name}] && ch.unchecked == "" {
			ch.unchecked = fmt.Sprintf("%s (%s) has no position, unlike others of its client: call simclient.Position after each success", o.Label(), o.What())
		}
	}
}

// AddEvidence counts the numbers that were compared.
func (ch *Positions) AddEvidence(c *evidence.Counts) {
	if ch.claims == nil {
		return
	}
	add := func(kind counterKind, help string) {
		noun, count := nounOf(ch.Plan, kind), ch.claims.compared(kind)
		c.Checked.Add(noun, count)
		c.AddNeed(evidence.Need{Name: "no-position", Text: "no two " + noun + "s were compared", Help: help, Met: count})
	}
	hasPositions := ch.hasPositions()
	if hasPositions {
		add(ofPositions, "give the writes of a built-in model the key position, or call simclient.Position in a Go client")
	}
	if ch.Plan.Draws(workplan.Next) {
		add(ofIDs, "check the request next, or call simclient.Position in a Go client")
	}
	for _, o := range ch.History {
		if hasPositions && ch.claims.writeOf(o) == o {
			c.AddNeed(evidence.Need{
				Name: "no-position", Text: "the positions of " + o.Name, Help: "add position, or call simclient.Position",
				Met: evidence.One(o.Results.Position != nil), Optional: true,
			})
		}
		for _, f := range ch.fieldsDueIn(o) {
			c.AddNeed(evidence.Need{
				Name: "no-position", Text: fmt.Sprintf("no response to %s had a position at %q", f.Operation, f.Place),
				Help: "name a field with a whole number from 0", Met: evidence.One(positionAt(f, o) != nil),
			})
		}
	}
}

// HadWork reports whether the run could have broken its rules. Call it after Judge.
func (ch *Positions) HadWork() bool {
	return ch.claims != nil && ch.claims.compared(ofPositions)+ch.claims.compared(ofIDs)+ch.claims.compared(ofVersions) > 0
}

func positionAt(f workplan.PositionField, o *history.Operation) *uint64 {
	if f.IsCurrent {
		return o.Results.CurrentPosition
	}
	return o.Results.Position
}

func nounOf(p *workplan.Plan, kind counterKind) string {
	switch {
	case kind == ofIDs:
		return "id"
	case kind == ofVersions:
		return "version"
	case p.Model == workplan.LockModel:
		return "fencing token"
	case p.Model == "log":
		return "offset"
	}
	return "revision"
}
