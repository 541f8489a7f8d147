package main

import (
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
)

// main serves a page of simrun view, as cli.Run does in a browser. Package cli would add the parser of the
// command line to each page.
func main() {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		panic(err)
	}
	guest.Serve(cat)
}
