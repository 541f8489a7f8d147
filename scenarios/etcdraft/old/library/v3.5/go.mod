module raftsim/scenarios/etcdraft/old/library

go 1.27.0

require (
	go.etcd.io/etcd/raft/v3 v3.5.35
	raftsim v0.0.0
)

replace raftsim => ../../../../..
