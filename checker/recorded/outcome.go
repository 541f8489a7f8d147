package recorded

import (
	"regexp"

	"raftsim/checker"
)

// Errors that tell the state of a key. 20 and 22 are the codes of Maelstrom.
var (
	missingKey = regexp.MustCompile(`(?i)not.?found|not.?exist|no.?such.?key|^\[20 `)
	otherState = regexp.MustCompile(`(?i)mismatch|precondition|already.?(held|locked)|(cas|compare).?fail|^\[22 `)
	timeout    = regexp.MustCompile(`(?i)time[d -]*out`)
	// Unlike "leader not found", these can only mean the key.
	surelyMissing = regexp.MustCompile(`(?i)^(err)?not.?found$|key.*not.?(found|exist)|no.?(such.?)?key`)
)

func isRefusal(reason string) bool {
	return reason == "" || otherState.MatchString(reason) || missingKey.MatchString(reason)
}

// interpret sets the outcome of each operation. Afterwards its value is what it writes, old is what
// it expects, and found is what it saw.
func (b *builder) interpret() error {
	for i := range b.ops {
		o, s := &b.ops[i], b.ops[i].said
		if s.ending != endedOK && o.reason == "" && isWord(s.answer) && s.answer.notation(asEDN) != s.value.notation(asEDN) {
			o.reason, s.answer = s.answer.plain(), nil // old versions of Jepsen put the error there
		}
		switch s.ending {
		case endedOK:
			b.interpretOK(o)
		case endedFail:
			b.interpretFail(o)
		}
		if err := b.takeValues(o); err != nil {
			return err
		}
	}
	return nil
}

func isWord(v *value) bool { return v != nil && (v.kind == kindKeyword || v.kind == kindText) }

func (b *builder) interpretOK(o *Operation) {
	s := o.said
	cas := o.Kind == checker.OpCAS
	if o.reason != "" && !(cas && s.refused && isRefusal(o.reason)) {
		usual := ignored // the type of an event is its outcome
		if o.Kind == checker.OpGet && (s.answer.isNothing() || isEmpty(s.answer)) && b.whole > 0 && surelyMissing.MatchString(o.reason) {
			s.answer, s.refused = &value{}, false // the error is the answer
		} else if b.whole > 0 {
			usual = unknown
		}
		way := b.options.way(errorsChoice, usual)
		b.chose(o.EndLine, errorsChoice, way, [2]string{unknown, ignored}, "the operation has ended, but with the error %s", shortened(o.reason))
		if way == unknown {
			return
		}
	}
	o.Outcome = checker.OutcomeDone
	switch {
	case cas && s.refused:
		o.Outcome = checker.OutcomeRefused
	case cas && s.answer.isFalse():
		way := b.options.way(writtenChoice, ofCompletion)
		b.chose(o.EndLine, writtenChoice, way, [2]string{ofCompletion, ofInvocation}, "the type is ok, but the value false says that the %s was refused", o.Verb)
		if s.answer = nil; way == ofCompletion {
			o.Outcome = checker.OutcomeRefused
		}
	case s.refused && b.whole > 0:
		o.Outcome, o.failed = checker.OutcomeUnknown, true
	case s.refused:
		b.unjudged(o.EndLine, "ok")
	case !s.found.isNothing():
		b.unjudged(o.EndLine, "found")
	}
}

func (b *builder) interpretFail(o *Operation) {
	s := o.said
	if o.Kind == checker.OpCAS && (s.refused || !s.found.isNothing()) {
		way := ignored
		if s.found.isNothing() && !isRefusal(o.reason) { // some programs write :ok false for every failure
			way = b.options.way(errorsChoice, ignored)
			b.chose(o.EndLine, errorsChoice, way, [2]string{unknown, ignored}, "the cas was refused, and has the error %s", shortened(o.reason))
		}
		if way == ignored {
			o.Outcome = checker.OutcomeRefused
		}
		return
	}
	way := b.options.way(failedChoice, skipped)
	o.failed = way != unknown
	switch read := o.Kind == checker.OpGet; {
	case read && missingKey.MatchString(o.reason), o.Kind == checker.OpCAS && o.Verb != "release" && isRefusal(o.reason):
		b.chose(o.EndLine, failedChoice, way, [2]string{skipped, judged}, "the %s failed", o.Verb)
		if way == judged && read {
			o.Outcome, o.failed, s.answer = checker.OutcomeDone, false, &value{}
		} else if way == judged {
			o.Outcome, o.failed = checker.OutcomeRefused, false
		}
	case !read && timeout.MatchString(o.reason):
		if way == judged {
			way = skipped
		}
		b.chose(o.EndLine, failedChoice, way, [2]string{skipped, unknown}, "the %s failed with a timeout", o.Verb).onlyIfRefused = o.failed
	}
}

// takeValues finds what an operation wrote, expected and saw.
func (b *builder) takeValues(o *Operation) error {
	s := o.said
	if o.Shown = o.Outcome == checker.OutcomeRefused && s.found != nil; !o.Shown {
		s.found = nil
	}
	switch {
	case b.model == Lock, o.Kind == checker.OpDelete:
		if !s.value.isNothing() || s.ending == endedOK && !s.answer.isNothing() {
			b.unjudged(o.Line, "value")
		}
		s.value = nil
		return nil
	case o.Kind == checker.OpGet:
		return b.takeAnswer(o)
	}
	b.chooseWritten(o)
	switch {
	case s.value == nil:
		return problemAt(o.Line, `the %s has no "value": add one; null stands for a missing value`, o.Verb)
	case o.Kind == checker.OpCAS && !s.value.isPair():
		return problemAt(o.Line, "the cas has the value %s, but it must be two items: [old new]", shortened(s.value.notation(b.compare)))
	case o.Kind == checker.OpCAS:
		s.old, s.value = &s.value.list[0], &s.value.list[1]
	case o.Kind == checker.OpAppend && s.value.isNothing():
		return problemAt(o.Line, "an append of null: the value must be a text")
	}
	return nil
}

func (b *builder) takeAnswer(o *Operation) error {
	s := o.said
	asked := s.value
	if isReadOfTransaction(asked) {
		return problemAt(o.Line, "the %s is a transaction: use --model txn", o.Verb)
	}
	if s.value = nil; o.Outcome == checker.OutcomeUnknown {
		return nil
	}
	if !asked.isNothing() && asked.notation(b.compare) != s.answer.notation(b.compare) {
		b.remark(o.Line, "the %s begins with the value %s, which is not checked. A key belongs in the field key, or in [key value].", o.Verb, shortened(asked.notation(b.compare)))
	}
	if s.answer == nil {
		return problemAt(o.EndLine, `the response of the %s has no "value": add one; null stands for a missing value`, o.Verb)
	}
	if s.found = s.answer; s.found.isNothing() && s.ending == endedOK {
		way := b.options.way(nilReadsChoice, asMissing)
		if way == asAny {
			o.Outcome = checker.OutcomeUnknown
		}
		if b.events > 0 || way == asAny {
			b.chose(o.EndLine, nilReadsChoice, way, [2]string{asMissing, asAny}, "the read returned nil").onlyIfRefused = way == asMissing
		}
	}
	return nil
}

// isReadOfTransaction reports whether a value is [:r key nil], or a list that begins with that.
func isReadOfTransaction(v *value) bool {
	if !v.isList() || len(v.list) == 0 {
		return false
	}
	first := &v.list[0]
	return isReadOfTransaction(first) || len(v.list) == 3 && v.list[2].isNothing() && (first.name() == "r" || first.name() == "read")
}

// chooseWritten decides between the values of the two events of a write. Knossos takes that of a
// completion with the type ok. Many programs write nil there, or the result of an append.
func (b *builder) chooseWritten(o *Operation) {
	s := o.said
	switch {
	case s.answer == nil || s.ending == endedFail:
		return
	case s.value == nil:
		s.value = s.answer
		return
	case s.answer.notation(b.compare) == s.value.notation(b.compare), s.ending != endedOK && s.answer.isNothing():
		return
	case o.Kind == checker.OpCAS && !s.answer.isPair():
		if s.answer.plain() != "true" {
			b.remark(o.EndLine, "the cas ends with %s, which is not [old new]. The invocation counts.", shortened(s.answer.notation(b.compare)))
		}
		return
	}
	usual := ofCompletion
	if s.answer.isNothing() || s.ending != endedOK || o.Kind == checker.OpAppend {
		usual = ofInvocation
	}
	way := b.options.way(writtenChoice, usual)
	b.chose(o.EndLine, writtenChoice, way, [2]string{ofCompletion, ofInvocation}, "the %s began with %s and ends with %s",
		o.Verb, shortened(s.value.notation(b.compare)), shortened(s.answer.notation(b.compare)))
	if way == ofCompletion {
		s.value = s.answer
	}
}
