package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// PurposeOperation chooses an operation of a client, and the pause before it.
const PurposeOperation sim.Purpose = 80

// choice is an operation before it begins.
type choice struct {
	verb, key int
	server    sim.ProcID
	draw      uint32 // below maxDraw
	cued      bool   // see triggers.go
	role      role   // see volleys.go

	// These are not part of its number.
	only string  // see simclient.Op.Only
	line sim.Key // that has chosen it, if any

	isExtra bool // it is in the last phase, but the client does not owe it
}

const (
	maxDraw   = 1 << 24
	cuedBit   = 1 << 62 // of the number of a choice
	roleShift = 60
)

// number packs a choice. It is above 0, because servers count from 1.
func (c choice) number() int64 {
	n := ((int64(c.draw)*int64(stage.ClientBase)+int64(c.server))*maxKeys+int64(c.key))*maxVerbs + int64(c.verb)
	if c.cued {
		n |= cuedBit
	}
	return n | int64(c.role)<<roleShift
}

func choiceOf(n int64) choice {
	const servers = int64(stage.ClientBase)
	cued, asked := n&cuedBit != 0, role(n>>roleShift&3)
	n &^= cuedBit | 3<<roleShift
	rest := n / maxVerbs / maxKeys
	return choice{verb: int(n % maxVerbs), key: int(n / maxVerbs % maxKeys), server: sim.ProcID(rest % servers), draw: uint32(rest / servers % maxDraw), cued: cued, role: asked}
}

// Specs returns the purposes of the workload, for the vocabulary.
func (p *Plan) Specs() []sim.Spec {
	return []sim.Spec{{
		Purpose: PurposeOperation, Name: "op", Class: sim.ClassOperation, Doc: "a client chooses its next operation",
		Fields: sim.FieldA | sim.FieldEpoch, Value: choiceFormat{p}, Only: withOnly,
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			if draw := choiceOf(d.Value.N).draw; draw != 0 {
				return fmt.Sprintf("%s (options %s)", p.sentence(d), cmp.Or(d.Value.Text, fmt.Sprint(draw)))
			}
			return p.sentence(d)
		},
	}}
}

// VerbOf returns the name of the operation in a valid line.
func (p *Plan) VerbOf(v sim.Value) string { return p.verbs[choiceOf(v.N).verb].name }

// sentence says what the line of an operation does, without its options.
func (p *Plan) sentence(d sim.Disturbance) string {
	who := stage.NameOf(d.Key.Subject().A)
	what, _, _ := strings.Cut(string(choiceFormat{p}.Append(nil, withOnly(sim.Value{N: d.Value.N}, nil))), " after ")
	if d.Value.At > 0 {
		return fmt.Sprintf("%s asks for %s", who, what)
	}
	if c := choiceOf(d.Value.N); c.cued {
		return fmt.Sprintf("%s waits up to %v for a rare event at n%d and asks for %s", who, time.Duration(d.Value.For), c.server, what)
	}
	return fmt.Sprintf("%s waits %v and asks for %s", who, time.Duration(d.Value.For), what)
}

// withOnly implements sim.Spec.Only.
func withOnly(v sim.Value, words []string) sim.Value {
	c := choiceOf(v.N)
	if len(words) == 0 {
		c.draw = 0
	}
	v.N, v.Text = c.number(), strings.Join(words, ", ")
	return v
}

// CheckDisturbance returns an error if an operation does not fit a run with these servers and keys. It
// accepts all other purposes.
func (p *Plan) CheckDisturbance(d sim.Disturbance, servers []sim.ProcID, keys int) error {
	c := choiceOf(d.Value.N)
	switch who := d.Key.Subject().A; {
	case d.Key.Purpose() != PurposeOperation:
	case who <= stage.ClientBase:
		return fmt.Errorf("%s is a server: op is about clients", stage.NameOf(who))
	case who == Inspector:
		return fmt.Errorf("%s only inspects the servers: op is about the other clients, like c1", stage.NameOf(who))
	case d.Value.Calm():
	case d.Value.N < 0 || c.verb >= len(p.verbs):
		return fmt.Errorf("the operation does not exist: there are %s", verbNames(p.verbs))
	case !p.chooses(p.kindOf(uint64(who-stage.ClientBase)), c.verb):
		return fmt.Errorf("%s does not do %s: see the key operations in the tables of clients", stage.NameOf(who), p.verbs[c.verb].name)
	case c.key >= keys:
		return fmt.Errorf("operation about k%d: there are keys k0..k%d", c.key, keys-1)
	case !slices.Contains(servers, c.server):
		return fmt.Errorf("operation at n%d: clients can ask %s", c.server, strings.Join(hostNames(servers), ", "))
	}
	return nil
}

func hostNames(servers []sim.ProcID) []string {
	all := make([]string, len(servers))
	for i, id := range servers {
		all[i] = stage.NameOf(id)
	}
	return all
}

// choiceFormat is the text of a choice with the pause before it: "put k1 at n2 after 12ms". A draw other than 0
// follows: "put k1 at n2 after 12ms with 4711". With "only lease, previous" after the draw, all other options are
// plain. In place of the pause it may have the earliest time at which the operation begins: "put k1 at n2 from 1.5s".
// The word "cued" can follow the pause or the time. A role can come before the server: "at leader or n2".
type choiceFormat struct{ plan *Plan }

// Form implements sim.ValueFormat.
func (f choiceFormat) Form() string {
	return fmt.Sprintf("an operation (%s), a key, a server (or \"leader or n1\"), a pause (or a time, as in \"from 1.5s\"), perhaps the word cued, and perhaps a draw below %d, like: %s k0 at n1 after 12ms with 4711 (or: with 4711 only lease, limit)", verbNames(f.plan.verbs), maxDraw, f.plan.verbs[0].name)
}

// Append implements sim.ValueFormat.
func (f choiceFormat) Append(dst []byte, v sim.Value) []byte {
	c := choiceOf(v.N)
	if v.Calm() || c.verb < 0 || c.verb >= len(f.plan.verbs) {
		return append(dst, "calm"...)
	}
	dst = fmt.Appendf(dst, "%s k%d at ", f.plan.verbs[c.verb].name, c.key)
	if c.role != anyRole {
		dst = append(dst, roleNames[c.role]+" or "...)
	}
	dst = fmt.Appendf(dst, "n%d", c.server)
	if v.At > 0 {
		dst = fmt.Appendf(dst, " from %v", time.Duration(v.At))
	} else {
		dst = fmt.Appendf(dst, " after %v", time.Duration(v.For))
	}
	if c.cued {
		dst = append(dst, " cued"...)
	}
	if c.draw != 0 {
		dst = fmt.Appendf(dst, " with %d", c.draw)
	}
	if v.Text != "" {
		dst = fmt.Appendf(dst, " only %s", v.Text)
	}
	return dst
}

// Parse implements sim.ValueFormat.
func (f choiceFormat) Parse(s string) (sim.Value, error) {
	if s == "calm" {
		return sim.Value{}, nil
	}
	head, list, limited := strings.Cut(s, " only ")
	w, only := strings.Fields(head), strings.Split(list, ",")
	for i := range only {
		only[i] = strings.TrimSpace(only[i])
	}
	asked := anyRole
	if len(w) > 4 && w[4] == "or" && slices.Contains(roleNames, w[3]) {
		asked = role(slices.Index(roleNames, w[3]))
		w = slices.Delete(w, 3, 5)
	}
	cued := len(w) > 6 && w[6] == "cued"
	if cued {
		w = slices.Delete(w, 6, 7)
	}
	var draw uint64
	if len(w) == 8 && w[6] == "with" {
		var err error
		if draw, err = strconv.ParseUint(w[7], 10, 32); err == nil && draw < maxDraw {
			w = w[:6]
		}
	}
	if limited && (draw == 0 || slices.Contains(only, "")) {
		return sim.Value{}, fmt.Errorf("value %q: only must follow a draw above 0, and list options, like: with 4711 only lease, limit", s)
	}
	if strings.Contains(list, "=") {
		return sim.Value{}, fmt.Errorf("value %q: only lists options without their values, which the draw gives, like: with 4711 only lease, limit", s)
	}
	if len(w) == 6 && w[2] == "at" && (w[4] == "after" || w[4] == "from") {
		c := choice{verb: position(f.plan.verbs, w[0]), key: numberAfter("k", w[1]), draw: uint32(draw), cued: cued, role: asked}
		server := numberAfter("n", w[3])
		pause, err := time.ParseDuration(w[5])
		if c.server = sim.ProcID(server); err == nil && pause >= 0 && c.verb >= 0 && c.key >= 0 && server >= 1 && server < int(stage.ClientBase) {
			if w[4] == "from" {
				return sim.Value{N: c.number(), At: int64(pause), Text: strings.Join(only, ", ")}, nil
			}
			return sim.Value{N: c.number(), For: int64(pause), Text: strings.Join(only, ", ")}, nil
		}
	}
	return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", s, f.Form())
}

// numberAfter returns the number below maxKeys that follows a prefix, or -1.
func numberAfter(prefix, word string) int {
	digits, found := strings.CutPrefix(word, prefix)
	if n, err := strconv.ParseUint(digits, 10, 16); found && err == nil {
		return int(n)
	}
	return -1
}
