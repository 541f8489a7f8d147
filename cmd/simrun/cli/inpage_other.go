//go:build !js

package cli

import "raftsim/scenarios"

// inPage says that the program runs in a page of simrun view: see inpage_js.go.
const inPage = false

func serve(*scenarios.Catalogue) {}
