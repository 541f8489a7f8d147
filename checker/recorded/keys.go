package recorded

import (
	"cmp"
	"fmt"

	"raftsim/checker"
)

// hasKey reports whether the value of an event can be a pair of key and value.
func hasKey(o *Operation, v *value) bool {
	return v.isPair() && (o.Verb != "cas" || v.list[1].isPair())
}

// isKeyedTriple reports whether the value of an event can be a cas like [key old new].
func isKeyedTriple(o *Operation, v *value) bool {
	return o.Verb == "cas" && v.isList() && len(v.list) == 3
}

// pairOf turns [key old new] into [key [old new]].
func pairOf(triple *value) *value {
	return &value{kind: kindList, list: []value{triple.list[0], {kind: kindList, list: triple.list[1:]}}}
}

// splitKeys takes the keys out of the values of events. jepsen.independent writes [key value], and
// a value that is a list of two items looks the same.
func (b *builder) splitKeys() error {
	if b.events == 0 {
		return nil
	}
	usual, line := b.guessKeys()
	way := b.options.way(keysChoice, usual)
	if line != 0 && b.model != KV {
		b.chose(line, keysChoice, way, [2]string{inPairs, noKeys}, "the value is a list of two items")
	}
	if way == noKeys {
		return nil
	}
	for i := range b.ops {
		if o := &b.ops[i]; o.said.key == nil {
			if err := b.splitKey(o); err != nil {
				return err
			}
		}
	}
	return nil
}

// guessKeys returns the way that fits the invocations, and the line of the first pair. There are
// keys if all invocations have pairs. Reads may lack them if a cas is like [x [1 2]].
func (b *builder) guessKeys() (way string, line int) {
	bareRead, bareOther, keyedCAS := false, false, false
	for i := range b.ops {
		switch o, s := &b.ops[i], b.ops[i].said; {
		case s.key != nil, isKeyedTriple(o, s.value):
		case hasKey(o, s.value):
			line = cmp.Or(line, o.Line)
			keyedCAS = keyedCAS || o.Verb == "cas" && s.value.list[0].isScalar()
		case o.Kind == checker.OpGet && s.value.isNothing() && (s.ending != endedOK || s.answer.isPair()):
			bareRead = true
		case s.ending != endedFail:
			bareOther = true
		}
	}
	if b.model == KV || line != 0 && !bareOther && (!bareRead || keyedCAS) {
		return inPairs, line
	}
	return noKeys, line
}

func (b *builder) splitKey(o *Operation) error {
	s := o.said
	if isKeyedTriple(o, s.value) {
		b.remark(o.Line, "the cas has three items. They count as [key old new].")
		if s.value = pairOf(s.value); isKeyedTriple(o, s.answer) {
			s.answer = pairOf(s.answer)
		}
	}
	switch read := o.Kind == checker.OpGet; {
	case hasKey(o, s.value):
		s.key, s.value = &s.value.list[0], &s.value.list[1]
	case read && s.value.isNothing() && s.answer.isPair() && s.ending == endedOK:
		s.key = &s.answer.list[0]
	case s.ending == endedFail, read && s.ending != endedOK:
		return nil // it neither changed nor showed a key
	default:
		return problemAt(o.Line, `the operation has no "key", and its value is not a pair of key and value, like [x 5]: add the key`)
	}
	switch {
	case b.isKeyedResult(o):
		s.answer = &s.answer.list[1]
	case !hasKey(o, s.answer):
		if s.ending == endedOK && o.Kind == checker.OpGet && s.answer != nil {
			b.remark(o.EndLine, "the response is not a pair of key and value. All of it counts as the value.")
		}
	case s.ending == endedOK || s.answer.list[0].notation(b.compare) == s.key.notation(b.compare):
		if err := b.sameKey(o, &s.answer.list[0]); err != nil {
			return problemAt(o.EndLine, "%v; if the pairs are values, add --keys none", err)
		}
		s.answer = &s.answer.list[1]
	}
	return nil
}

// isKeyedResult reports whether a cas ends with its key and a result, like [x true], and not with
// its own [old new].
func (b *builder) isKeyedResult(o *Operation) bool {
	s := o.said
	return s.answer.isPair() && !hasKey(o, s.answer) && s.answer.list[0].notation(b.compare) == s.key.notation(b.compare) &&
		s.answer.notation(b.compare) != s.value.notation(b.compare)
}

// sameKey refuses a completion on another key than its invocation.
func (b *builder) sameKey(o *Operation, key *value) error {
	if own := o.said.key; key.notation(asText) != own.notation(asText) {
		return problemAt(o.EndLine, "process %s ends an operation on key %s, but that of line %d is on key %s",
			o.Client, shortened(key.plain()), o.Line, shortened(own.plain()))
	} else if key.kind != own.kind {
		b.remark(o.EndLine, "the key has another type than in the invocation. The invocation counts.")
	}
	return nil
}

// nameKeys sets the keys of the operations. A key is its plain text, unless another key has the same.
func (b *builder) nameKeys() error {
	var with, without *Operation
	for i := range b.ops {
		switch o := &b.ops[i]; {
		case o.said.key != nil:
			if with == nil {
				with = o
			}
		case without == nil && !o.failed && (o.Kind != checker.OpGet || o.Outcome != checker.OutcomeUnknown):
			without = o
		}
	}
	switch {
	case without != nil && b.model == KV:
		return problemAt(without.Line, `the operation has no "key", which the model kv needs`)
	case without != nil && with != nil && b.events > 0:
		return problemAt(without.Line, "the operation has no key, but that of line %d has: give each operation a key", with.Line)
	case without != nil && with != nil:
		b.remark(without.Line, "the operation has no key, but that of line %d has. Operations without a key are checked by themselves.", with.Line)
	}
	b.noteTwins("the keys %s and %s look alike", func(visit func(int, *value)) {
		for i := range b.ops {
			visit(b.ops[i].Line, b.ops[i].said.key)
		}
	})
	b.setKeys()
	return nil
}

func (b *builder) setKeys() {
	nameOf := map[string]string{} // by notation
	used := map[string]bool{"": true}
	for i := range b.ops {
		o := &b.ops[i]
		if key := o.said.key; key != nil {
			notation := key.notation(b.compare)
			name, known := nameOf[notation]
			if !known {
				for name = key.plain(); used[name]; name += "'" {
					if !used[notation] {
						name = notation
						break
					}
				}
				nameOf[notation], used[name] = name, true
			}
			o.Key = name
		}
		if b.test > 0 && o.Key == "" {
			o.Key = fmt.Sprintf("(test %d)", o.said.test+1)
		} else if b.test > 0 {
			o.Key += fmt.Sprintf(" (test %d)", o.said.test+1)
		}
	}
}
