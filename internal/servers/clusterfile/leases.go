package clusterfile

import (
	"time"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

var (
	keyTTL = declare(workloadKeys, "ttl", aDuration(time.Millisecond, 24*time.Hour), about{
		doc: "Makes each lock of the model `lock` a lease. The server must keep the lease for at least this time after the client " +
			"has sent `acquire` or `renew`.",
		example: `"2s"`, otherwise: "locks never expire",
	})
	keyAlwaysExpires = declare(workloadKeys, "always_expires", aFlag(), about{
		doc: "With `true`, raftsim also checks that a lease expires if it was held during a restart or a leader change. Otherwise " +
			"only leases that begin after the faults must expire. It needs `ttl`.",
		example: "true",
	})
)

// checkTTL refuses a placeholder for which the key ttl gives no value.
func (f *File) checkTTL(client table, operation string, r requests.Request) {
	all, given := workplan.TTLInputs(time.Second), workplan.TTLInputs(f.Plan.TTL)
	for _, name := range r.Placeholders() {
		if all[name] != "" && given[name] == "" {
			client.fail(operation, `sends ${%s}, so [workload] needs a ttl that is a whole number in that unit, like ttl = "2s"`, name)
		}
	}
}
