package native

import (
	"slices"
	"testing"
	"time"
)

func TestOnlyRecentRefusalsAreNamed(t *testing.T) {
	p := &Process{binary: &Binary{refusals: new(refusals)}}
	p.addRefusal("capget")
	p.addRefusal("statx")
	p.now = int64(time.Minute)
	p.addRefusal("statx")
	if got := p.RefusedWithin(time.Second); !slices.Equal(got, []string{"statx"}) {
		t.Error(got)
	}
}
