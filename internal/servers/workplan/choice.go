package workplan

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

// Choice is an operation before it begins.
type Choice struct {
	Verb, Key int
	Server    sim.ProcID
	Draw      uint32 // below MaxDraw
	Cued      bool   // a rare event at its server ends its pause
	Role      role   // that its server must have

	// These are not part of its number.
	Only string  // see simclient.Op.Only
	Line sim.Key // that has chosen it, if any

	IsExtra bool // it is in the last phase, but the client does not owe it
}

const (
	MaxDraw   = 1 << 24
	cuedBit   = 1 << 62 // of the number of a choice
	roleShift = 60
)

// Number packs a choice. It is above 0, because servers count from 1.
func (c Choice) Number() int64 {
	n := ((int64(c.Draw)*int64(stage.ClientBase)+int64(c.Server))*MaxKeys+int64(c.Key))*maxVerbs + int64(c.Verb)
	if c.Cued {
		n |= cuedBit
	}
	return n | int64(c.Role)<<roleShift
}

// ChoiceOf is the inverse of Choice.Number.
func ChoiceOf(n int64) Choice {
	const servers = int64(stage.ClientBase)
	cued, asked := n&cuedBit != 0, role(n>>roleShift&3)
	n &^= cuedBit | 3<<roleShift
	rest := n / maxVerbs / MaxKeys
	return Choice{Verb: int(n % maxVerbs), Key: int(n / maxVerbs % MaxKeys), Server: sim.ProcID(rest % servers), Draw: uint32(rest / servers % MaxDraw), Cued: cued, Role: asked}
}

// Specs returns the purposes of the workload, for the vocabulary.
func (p *Plan) Specs() []sim.Spec {
	return []sim.Spec{{
		Purpose: PurposeOperation, Name: "op", Class: sim.ClassOperation, Doc: "a client chooses its next operation",
		Fields: sim.FieldA | sim.FieldEpoch, Value: choiceFormat{p}, Only: WithOnly,
		Words: func(_ *sim.Vocabulary, d sim.Disturbance) string {
			if draw := ChoiceOf(d.Value.N).Draw; draw != 0 {
				return fmt.Sprintf("%s (options %s)", p.Sentence(d), cmp.Or(d.Value.Text, fmt.Sprint(draw)))
			}
			return p.Sentence(d)
		},
	}}
}

// Sentence says what the line of an operation does, without its options.
func (p *Plan) Sentence(d sim.Disturbance) string {
	who := stage.NameOf(d.Key.Subject().A)
	what, _, _ := strings.Cut(string(choiceFormat{p}.Append(nil, WithOnly(sim.Value{N: d.Value.N}, nil))), " after ")
	if d.Value.At > 0 {
		return fmt.Sprintf("%s asks for %s", who, strings.TrimSuffix(what, " cued"))
	}
	if c := ChoiceOf(d.Value.N); c.Cued {
		return fmt.Sprintf("%s waits up to %v for a rare event at n%d and asks for %s", who, time.Duration(d.Value.For), c.Server, what)
	}
	return fmt.Sprintf("%s waits %v and asks for %s", who, time.Duration(d.Value.For), what)
}

// WithOnly implements sim.Spec.Only.
func WithOnly(v sim.Value, words []string) sim.Value {
	c := ChoiceOf(v.N)
	if len(words) == 0 {
		c.Draw = 0
	}
	v.N, v.Text = c.Number(), strings.Join(words, ", ")
	return v
}

// CheckDisturbance returns an error if an operation does not fit a run with these servers and keys. It
// accepts all other purposes.
func (p *Plan) CheckDisturbance(d sim.Disturbance, servers []sim.ProcID, keys int) error {
	c := ChoiceOf(d.Value.N)
	switch who := d.Key.Subject().A; {
	case d.Key.Purpose() != PurposeOperation:
	case who <= stage.ClientBase:
		return fmt.Errorf("%s is a server: op is about clients", stage.NameOf(who))
	case who == Inspector:
		return fmt.Errorf("%s only inspects the servers: op is about the other clients, like c1", stage.NameOf(who))
	case d.Value.Calm():
	case d.Value.N < 0 || c.Verb >= len(p.Verbs):
		return fmt.Errorf("the operation does not exist: there are %s", verbNames(p.Verbs))
	case !p.Chooses(p.KindOf(uint64(who-stage.ClientBase)), c.Verb):
		return fmt.Errorf("%s does not do %s: see the key operations in the tables of clients", stage.NameOf(who), p.Verbs[c.Verb].Name)
	case c.Key >= keys:
		return fmt.Errorf("operation about k%d: there are keys k0..k%d", c.Key, keys-1)
	case !slices.Contains(servers, c.Server):
		return fmt.Errorf("operation at n%d: clients can ask %s", c.Server, strings.Join(HostNames(servers), ", "))
	}
	return nil
}

// HostNames returns the names of servers, like n1.
func HostNames(servers []sim.ProcID) []string {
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
	return fmt.Sprintf("an operation (%s), a key, a server (or \"leader or n1\"), a pause (or a time, as in \"from 1.5s\"), perhaps the word cued, and perhaps a draw below %d, like: %s k0 at n1 after 12ms with 4711 (or: with 4711 only lease, limit)", verbNames(f.plan.Verbs), MaxDraw, f.plan.Verbs[0].Name)
}

// Append implements sim.ValueFormat.
func (f choiceFormat) Append(dst []byte, v sim.Value) []byte {
	c := ChoiceOf(v.N)
	if v.Calm() || c.Verb < 0 || c.Verb >= len(f.plan.Verbs) {
		return append(dst, "calm"...)
	}
	dst = fmt.Appendf(dst, "%s k%d at ", f.plan.Verbs[c.Verb].Name, c.Key)
	if c.Role != AnyRole {
		dst = append(dst, roleNames[c.Role]+" or "...)
	}
	dst = fmt.Appendf(dst, "n%d", c.Server)
	if v.At > 0 {
		dst = fmt.Appendf(dst, " from %v", time.Duration(v.At))
	} else {
		dst = fmt.Appendf(dst, " after %v", time.Duration(v.For))
	}
	if c.Cued {
		dst = append(dst, " cued"...)
	}
	if c.Draw != 0 {
		dst = fmt.Appendf(dst, " with %d", c.Draw)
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
	asked := AnyRole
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
		if draw, err = strconv.ParseUint(w[7], 10, 32); err == nil && draw < MaxDraw {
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
		c := Choice{Verb: IndexOf(f.plan.Verbs, w[0]), Key: NumberAfter("k", w[1]), Draw: uint32(draw), Cued: cued, Role: asked}
		server := NumberAfter("n", w[3])
		pause, err := time.ParseDuration(w[5])
		if c.Server = sim.ProcID(server); err == nil && pause >= 0 && c.Verb >= 0 && c.Key >= 0 && server >= 1 && server < int(stage.ClientBase) {
			if w[4] == "from" {
				return sim.Value{N: c.Number(), At: int64(pause), Text: strings.Join(only, ", ")}, nil
			}
			return sim.Value{N: c.Number(), For: int64(pause), Text: strings.Join(only, ", ")}, nil
		}
	}
	return sim.Value{}, fmt.Errorf("value %q: must be %s, or calm", s, f.Form())
}

// NumberAfter returns the number below MaxKeys that follows a prefix, or -1.
func NumberAfter(prefix, word string) int {
	digits, found := strings.CutPrefix(word, prefix)
	if n, err := strconv.ParseUint(digits, 10, 16); found && err == nil {
		return int(n)
	}
	return -1
}

// role names the server of an operation, so that its line keeps its meaning when other servers win the elections.
type role uint8

const (
	AnyRole          role = iota
	RoleLeader            // the client waits for one that is not cut off
	RoleLastLeader        // Leaders.Newest
	RoleFormerLeader      // Leaders.Deposed
)

var roleNames = []string{RoleLeader: "leader", RoleLastLeader: "last-leader", RoleFormerLeader: "former-leader"}
