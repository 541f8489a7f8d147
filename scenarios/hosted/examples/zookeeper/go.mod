module raftsim/scenarios/hosted/examples/zookeeper

go 1.27.0

require (
	github.com/go-zookeeper/zk v1.0.4
	raftsim/scenarios/hosted/simclient v0.0.0
)

replace raftsim/scenarios/hosted/simclient => ../../simclient
