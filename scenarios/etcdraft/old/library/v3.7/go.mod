module raftsim/scenarios/etcdraft/old/library

go 1.27.0

require (
	go.etcd.io/raft/v3 v3.7.0
	raftsim v0.0.0
)

replace raftsim => ../../../../..
