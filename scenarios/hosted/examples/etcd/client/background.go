package main

import (
	"context"
	"time"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// background collects what the goroutines of a client see. The next answer takes it to the judge. The lock of the
// client guards it.
type background struct {
	history.Report
	arrived []time.Time // for each delivery
	sent    []time.Time // for each renewal
}

func (b *background) deliver(d history.Delivery) {
	b.Deliveries, b.arrived = append(b.Deliveries, d), append(b.arrived, time.Now())
}

func (b *background) renew(r history.Renewal, sent time.Time) {
	b.Renewals, b.sent = append(b.Renewals, r), append(b.sent, sent)
}

func (b *background) handOver(to *history.Report) {
	// The judge takes the end of the operation for the time of the report, which is a little later. That makes a
	// delivery seem later, which is safe. A renewal must not seem later, so it gets a margin.
	const margin = 10 * time.Millisecond
	for i, at := range b.arrived {
		b.Deliveries[i].Ago = time.Since(at)
	}
	for i, at := range b.sent {
		b.Renewals[i].Ago = time.Since(at) + margin
	}
	to.Calls, to.Watches, to.Deliveries, to.Renewals = append(to.Calls, b.Calls...), b.Watches, b.Deliveries, b.Renewals
	*b = background{}
}

// sleep returns false if the context has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
