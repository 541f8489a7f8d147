package grid

import (
	"testing"

	"raftsim/internal/dev/testlevel"
)

const lockRequests = `
acquire = "POST /acquire?k=${key}&v=${client}&ttl=${ttl}"
renew = "POST /renew?k=${key}&v=${client}&ttl=${ttl_ms}ms"
release = "POST /release?k=${key}&v=${client}"
`

const endedEarly = "LIN/lease-ended-early: without a restart"

func withTTL(ttl string) promised {
	return promised{requests: lockRequests, workload: "model = 'lock'\nttl = '" + ttl + "'\n"}
}

func TestLeases(t *testing.T) {
	p := withTTL("400ms")
	p.mustPass(t, "lease")
	p.mustFail(t, "lease-short", endedEarly)
	p.mustFail(t, "renew-ignored", endedEarly)
	p.mustFail(t, "lease-forgotten", "LIN/lease-ended-early: after a")
	p.mustFail(t, "lease-endless", "LIVE/lease-never-ends")
	p.mustFail(t, "only-k0-expires", "LIVE/lease-never-ends")
	p.faults = `"pause"`
	p.mustFail(t, "release-by-any", "LIN/not-linearizable: release succeeded")
	withTTL("1h").mustLack(t, "last quarter of its lease")
}

func TestLeasesThatAlwaysExpire(t *testing.T) {
	p := withTTL("400ms")
	p.workload += "always_expires = true"
	p.mustPass(t, "lease")
	p.mustFail(t, "timer-forgotten", "LIVE/lease-never-ends")
}

func TestLeasesOfGoClientWithClockFaults(t *testing.T) {
	p := withTTL("200ms")
	p.requests, p.faults = "", `"clock", "suspend"`
	p.workload += "operations = { acquire = 1, release = 1, renew = 1 }"
	p.mustPass(t, "lease")
	p.mustFail(t, "lease-short", endedEarly)
}

func TestLeasesWithTheClocksOfSeveralServers(t *testing.T) {
	testlevel.Repeats(t, "TestLeasesOfGoClientWithClockFaults")
	p := withTTL("200ms")
	p.server, p.faults = "count = 3", `"clock", "suspend"`
	p.mustPass(t, "lease")
	p.mustFail(t, "lease-short", endedEarly)
}
