package gotest

// A select can cause a failure long before that shows: it takes one of two ready cases, or it leaves a value behind.

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/native"
)

// A failure gets so many of the last selects with a choice, and of the last values that a select has left behind.
const lastChoices, lastLeft = 3, 3

// channel is what the visits of a test say about one channel.
type channel struct {
	unreceived int      // sends less receives
	sent       *visit   // the last send
	filled     *visit   // the last send or close
	passedOver []*visit // the last select that could receive from it and took another case, and what had filled that case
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
			ch.passedOver = nil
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

// leftBehind returns the last sends whose values still wait. The select that has passed over that channel follows each.
func (o *order) leftBehind() (all [][]*visit) {
	var left []*channel
	for _, ch := range o.channels {
		if ch.unreceived > 0 && ch.passedOver != nil {
			left = append(left, ch)
		}
	}
	slices.SortFunc(left, func(a, b *channel) int { return cmp.Compare(a.sent.number, b.sent.number) })
	for _, ch := range left {
		isSame := func(old []*visit) bool { return old[0].Place == ch.sent.Place }
		all = withLatest(all, append([]*visit{ch.sent}, ch.passedOver...), lastLeft, isSame)
	}
	return all
}
