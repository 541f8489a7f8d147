package main

import "log"

func ticks() uint64

// With the argument unsteady, a server is not deterministic.
func init() {
	if has("unsteady") {
		log.Print(ticks())
	}
}
