module raftsim/scenarios/etcdraft/old/library

go 1.27.0

require (
	go.etcd.io/raft/v3 v3.0.0-20221201111702-eaa6808e1f7a
	raftsim v0.0.0
)

replace raftsim => ../../../../..
