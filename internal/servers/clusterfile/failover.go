package clusterfile

// KeyFailover is the key of a server that turns the check of fault tolerance off.
const KeyFailover = "failover"

// FewestWithSpare is the smallest number of servers that have a majority without one of them.
const FewestWithSpare = 3

var keyFailover = declare(serverKeys, KeyFailover, aFlag().or(true), about{
	doc: "With three or more servers of this kind, the others must respond while a minority is down or cut off. Set it to `false` " +
		"if your system has no failover by design.",
	example: "false",
})

// OwesFailover reports whether the servers of a run must do without a minority of this kind.
func (r *Role) OwesFailover(lineup []*Role) bool {
	var count int
	for _, other := range lineup {
		if other.RaftCluster() == r.RaftCluster() {
			count++
		}
	}
	return !r.NoFailover && count >= FewestWithSpare
}
