module raftsim/scenarios/etcdraft/old/library

go 1.27.0

require (
	go.etcd.io/etcd v0.5.0-alpha.5.0.20200910180754-dd1b699fc489
	raftsim v0.0.0
)

replace raftsim => ../../../../..
