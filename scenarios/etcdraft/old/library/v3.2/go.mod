module raftsim/scenarios/etcdraft/old/library

go 1.27.0

require (
	github.com/coreos/etcd v3.2.32+incompatible
	raftsim v0.0.0
)

replace raftsim => ../../../../..
