module raftsim/scenarios/etcdraft/old

go 1.27.0

require (
	raftsim v0.0.0
	raftsim/scenarios/etcdraft/old/library v0.0.0-3.0.0-20221201
)

require (
	github.com/BurntSushi/toml v1.6.0 // indirect
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.2 // indirect
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/spf13/cobra v1.10.2 // indirect
	github.com/spf13/pflag v1.1.0 // indirect
	go.etcd.io/raft/v3 v3.0.0-20221201111702-eaa6808e1f7a // indirect
	golang.org/x/exp v0.0.0-20261211212107-2c960c75c82f // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/term v0.49.0 // indirect
	golang.org/x/text v0.45.0 // indirect
	golang.org/x/tools v0.54.0 // indirect
	google.golang.org/protobuf v1.27.1 // indirect
)

replace (
	raftsim => ../../..
	raftsim/scenarios/etcdraft/old/library => ./library/v3.6
)
