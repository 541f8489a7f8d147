package campaign

import (
	"context"
	"testing"
	"time"

	"raftsim/internal/report/summary"
)

func TestNoSearchIsClaimedWithoutTime(t *testing.T) {
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	for class, ctx := range map[summary.Class]context.Context{summary.Crash: interrupted, summary.Timing: t.Context()} {
		config := Config{Shrink: time.Hour, Unshrunk: func(Kept) { t.Errorf("%v: the caller hears of a search", class) }}
		s := shrinker{ctx: ctx, config: &config, spent: map[summary.Class]time.Duration{summary.Timing: time.Hour}}
		k := Kept{Diagnosis: summary.Diagnosis{Class: class}}
		c := collector{team: &team{config: config}, summary: &Summary{Kept: []Kept{k}}}
		c.shrunk(ctx, s.shrink(k))
		if c.summary.Kept[0].CutShort {
			t.Errorf("%v: the report has a search", class)
		}
	}
}
