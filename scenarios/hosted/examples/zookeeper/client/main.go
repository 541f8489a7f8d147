// Command client reads and writes keys of ZooKeeper, and takes a lock.
package main

import (
	"log"

	"raftsim/scenarios/hosted/simclient"
)

func main() {
	open := sessions{}
	log.Fatal(simclient.Run(simclient.Client{
		Operations: map[string]simclient.Func{
			"get":  open.use(get),
			"put":  open.use(put),
			"cas":  open.use(cas),
			"lock": lock,
		},
		Judge: checkLocks,
	}))
}
