//go:build linux && amd64

package cluster

import (
	"testing"
	"time"
)

const fewWrites = "bulk #0 = at 200ms 4 writes over 100ms"

func TestLargeValuesStayBelowTheLimitOfAServer(t *testing.T) {
	const stale = keyRequests + "[workload]\nreads = 'stale'"
	for name, c := range map[string]struct {
		file, quirk string
		largest     uint64
	}{
		"no limit":            {keyRequests, "", 213_900},
		"with old reads":      {stale, "", 213_900},
		"with logs":           {logRequests, "too-large", 43_733},
		"an error":            {keyRequests, "too-large", 43_733},
		"a closed connection": {keyRequests, "hangs-up", 43_733},
		"a late effect":       {keyRequests, "stores-late", 43_733},
		"a limit of reads":    {keyRequests, "cannot-read-large", 43_733},
	} {
		t.Run(name, func(t *testing.T) {
			r := playFor(t, compactor(t, c.file, "-quirk="+c.quirk), 5*time.Second, "large-data = 300000", fewWrites, lateRestart)
			r.ends(t, "", "")
			if s := r.Evidence.Snapshots; s.LargestValue != c.largest || s.LargestState != 300_000 {
				t.Errorf("got %+v, want a value of %d bytes, and the whole state", s, c.largest)
			}
		})
	}
}

func TestLargeValuesAreComparedWholeAndShownShort(t *testing.T) {
	for quirk, shown := range map[string]string{"cuts-values": "...65536-bytes-crc-", "damages-values": "...65600-bytes-crc-"} {
		r := playFor(t, compactor(t, keyRequests, "-quirk="+quirk), time.Second, "large-data = 100000", fewWrites)
		r.ends(t, "LIN/not-linearizable", shown)
		texts := []string{r.Violations[0].Detail}
		for _, e := range r.record.Events {
			texts = append(texts, e.Text)
		}
		for _, text := range texts {
			if len(text) > 2000 {
				t.Errorf("%s: a text has %d bytes: %.100s", quirk, len(text), text)
			}
		}
	}
}
