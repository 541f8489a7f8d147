package clusterfile

import (
	"time"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
)

var (
	keyTTL = declare(workloadKeys, "ttl", aDuration(time.Millisecond, 24*time.Hour), about{
		doc:     "The least time for which a `lock` is held after `acquire` or `renew`.",
		example: `"2s"`, otherwise: "locks never expire",
	})
	keyAlwaysExpires = declare(workloadKeys, "always_expires", aFlag(), about{
		doc:     "A lease must also expire after a restart or a leader change.",
		example: "true",
	})
)

// checkTTL refuses a placeholder for which the key ttl gives no value.
func (f *File) checkTTL(client table, operation string, r requests.Request) {
	all, given := workload.TTLInputs(time.Second), workload.TTLInputs(f.Plan.TTL)
	for _, name := range r.Placeholders() {
		if all[name] != "" && given[name] == "" {
			client.fail(operation, `sends ${%s}, so [workload] needs a ttl that is a whole number in that unit, like ttl = "2s"`, name)
		}
	}
}
