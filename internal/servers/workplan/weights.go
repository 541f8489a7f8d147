package workplan

import (
	"fmt"
	"strings"

	"raftsim/sim"
)

// Narrow gives every run the named operations and those of Settings.Always, all with one weight, and no others.
// Call it before the first run.
func (p *Plan) Narrow(operations []string) error {
	for at, v := range p.Verbs {
		if v.Optional {
			p.Verbs[at].always = v.listed
		}
	}
	for _, name := range operations {
		at := IndexOf(p.Verbs, name)
		if at < 0 {
			return fmt.Errorf("%q must be one of the operations %s", name, verbNames(p.Verbs))
		}
		p.Verbs[at].always = true
	}
	for at, v := range p.Verbs {
		p.Verbs[at].Weight = 0
		if v.always {
			p.Verbs[at].Weight = 1
		}
	}
	return nil
}

// Draws reports whether the plan has an optional operation, and Narrow has kept it.
func (p *Plan) Draws(name string) bool {
	return p.Has(name) && p.Verbs[IndexOf(p.Verbs, name)].Weight > 0
}

// DrawWeights returns the weight of each verb in the runs of a seed. It is 0 for those that they lack.
func (p *Plan) DrawWeights(seed uint64, wide bool) []uint64 {
	words := sim.KnobWords(seed, "operations")
	percent, narrow := OneOf[uint64](&words, 100, 75, 50, 33), words.Below(3) == 0
	weights, some := make([]uint64, len(p.Verbs)), false
	var total uint64
	for _, v := range p.Verbs {
		if !v.Reserved {
			total += v.Weight
		}
	}
	for at, v := range p.Verbs {
		words, chance := sim.KnobWords(seed, "operation "+v.Name), percent
		switch {
		case v.seldom:
			chance = 20
		case wide:
			chance = 75
		case narrow && v.Reserved:
			chance = 25
		case narrow: // about three verbs, mostly the heavy ones
			chance = min(300*v.Weight/max(total, 1), 75)
		}
		doublings := uint64(4)
		if wide { // so that light operations do not starve
			v.Weight, doublings = min(v.Weight, 1), 3
		}
		if words.Below(100) < chance || v.always {
			weights[at], some = v.Weight<<words.Below(doublings), some || !v.Reserved
		}
	}
	for at, v := range p.Verbs {
		if !some && !v.Reserved {
			weights[at] = v.Weight
		}
	}
	return weights
}

// DrawnWeights lists the operations of a seed for people: "get 8, put 2".
func (p *Plan) DrawnWeights(seed uint64, wide bool) string {
	var list []string
	for at, weight := range p.DrawWeights(seed, wide) {
		if weight > 0 {
			list = append(list, fmt.Sprint(p.Verbs[at].Name, " ", weight))
		}
	}
	return strings.Join(list, ", ")
}

// NeedsJudge reports whether runs have the verb, and the checker of the model own must notice its wrong responses.
func (v Verb) NeedsJudge() bool { return v.Weight > 0 && !v.NotJudged }

// OneOf lets the words choose one of the values.
func OneOf[T any](words *sim.Words, values ...T) T { return values[words.Below(uint64(len(values)))] }
