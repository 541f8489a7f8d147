module raftsim/scenarios/etcdraft/old/library

go 1.26.0

require (
	github.com/coreos/etcd v3.2.32+incompatible
	raftsim v0.0.0
)

require (
	github.com/golang/protobuf v1.5.4 // indirect
	golang.org/x/net v0.65.0 // indirect
	google.golang.org/protobuf v1.33.0 // indirect
)

replace raftsim => ../../../../..
