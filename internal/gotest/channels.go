package gotest

// A select can cause a failure long before that shows: it takes one of two ready cases, it leaves a value behind, or
// another goroutine takes its value.

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/engine/native"
)

// A failure gets so many of the last ones of each kind.
const lastChoices, lastLeft, lastRivals = 3, 3, 2

// channel is what the visits of a test say about one channel.
type channel struct {
	unreceived int      // sends less receives
	sent       *visit   // the last send
	filled     *visit   // the last send or close
	receiver   *visit   // the last one that has received from it, or has tried to
	passedOver []*visit // the last select that could receive from it and took another case, and what had filled that case
}

// hasLostItsReceiver is false for a semaphore, whose sender receives.
func (ch *channel) hasLostItsReceiver() bool {
	r := ch.receiver
	hasGoneOn := r != nil && r.chosen != stillWaits && r.Goroutine != ch.sent.Goroutine
	return hasGoneOn || ch.passedOver != nil
}

func (o *order) channelOf(v *visit, address uint64) *channel {
	key := v.inItsProcess(address)
	if o.channels[key] == nil {
		o.channels[key] = new(channel)
	}
	return o.channels[key]
}

// useChannels takes a visit whose case is known. That of a try is known only after the goroutine has gone on.
func (o *order) useChannels(v *visit) {
	if v.Place.Operation == native.Closes {
		o.channelOf(v, v.Object).filled = v
	}
	o.noteReceiver(v)
	if len(v.cases) == 0 || v.chosen == stillWaits {
		return
	}
	why := []*visit{v}
	if v.chosen != choseDefault {
		taken := v.cases[v.chosen]
		if ch := o.channelOf(v, taken.channel); taken.sends {
			ch.unreceived++
			ch.sent, ch.filled = v, v
		} else {
			ch.unreceived--
			why = append(why, ch.filled)
		}
	}
	hadChoice, rivals := false, []*visit{}
	for i, c := range v.cases {
		if i == v.chosen || c.channel == 0 {
			continue
		}
		hadChoice = hadChoice || c.ready
		if ch := o.channelOf(v, c.channel); !c.sends {
			ch.passedOver = why
			if c.ready {
				rivals = append(rivals, ch.filled)
			}
		}
	}
	if hadChoice {
		isSame := func(old []*visit) bool { return old[0].Place == v.Place && old[0].chosen == v.chosen }
		o.choices = withLatest(o.choices, slices.Concat(why, rivals), lastChoices, isSame)
	}
}

// noteReceiver looks for two places of two goroutines that want the values of one channel.
func (o *order) noteReceiver(v *visit) {
	for i, c := range v.cases {
		if c.sends || c.channel == 0 {
			continue
		}
		ch := o.channelOf(v, c.channel)
		other := ch.receiver
		ch.receiver, ch.passedOver = v, nil
		isRival := other != nil && other.Goroutine != v.Goroutine && other.callers.Line != v.callers.Line
		if isRival && i == v.chosen && ch.unreceived > 0 {
			o.rivals = withLatest(o.rivals, []*visit{ch.sent, v, other}, lastRivals, func(old []*visit) bool { return old[1].Place == v.Place })
		}
	}
}

// channelTexts has a sentence for each of the last facts of these kinds.
func (o *order) channelTexts() (all []string) {
	words, isTold := o.observer.wordsOfVisit, map[*visit]bool{}
	inWords := func(visits []*visit) string {
		var texts []string
		for _, v := range inOrder(slices.Clone(visits)) {
			texts = append(texts, words(v))
			isTold[v] = true
		}
		return strings.Join(texts, "; ")
	}
	for _, left := range o.leftBehind() {
		all = append(all, "The record has no receive of this value: "+inWords(left[:1])+". Its receiver has last done this: "+inWords(left[1:]))
	}
	for _, choice := range o.choices {
		if !isTold[choice[0]] {
			all = append(all, "A select has several ready cases: "+inWords(choice))
		}
	}
	for _, r := range o.rivals {
		other := goroutineOf(r[2].Passage, r[2].process) + " in " + wordsOfPlace(r[2].Place)
		all = append(all, "A channel has two receivers: "+inWords(r[:2])+". So that value does not reach "+other)
	}
	return all
}

// leftBehind returns the last sends whose values still wait. The last visit of its receiver follows each.
func (o *order) leftBehind() (all [][]*visit) {
	var left []*channel
	for _, ch := range o.channels {
		if ch.unreceived > 0 && ch.hasLostItsReceiver() {
			left = append(left, ch)
		}
	}
	slices.SortFunc(left, func(a, b *channel) int { return cmp.Compare(a.sent.number, b.sent.number) })
	for _, ch := range left {
		isSame := func(old []*visit) bool { return old[0].Place == ch.sent.Place }
		all = withLatest(all, append([]*visit{ch.sent, ch.receiver}, ch.passedOver...), lastLeft, isSame)
	}
	return all
}
