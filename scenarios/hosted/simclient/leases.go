package simclient

import "time"

// TTL returns the key ttl of cluster.toml, or 0. It is the time that the operations acquire and renew of the model lock must
// ask for. Like acquire, renew returns a bool that says whether it took effect.
func TTL(op Op) time.Duration {
	ttl, _ := time.ParseDuration(input(op, "ttl"))
	return ttl
}
