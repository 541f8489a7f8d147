package enginecmd

import (
	"testing"

	"raftsim/cmd/simrun/cli"
)

// The server has the go line 1.20, with which recover returns nil for panic(nil).
func TestACaseKeepsItsGodebugDefaults(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"db/go.mod":  "module example.test/db\ngo 1.20\n",
		"db/main.go": "package main\nfunc main() { defer func() { println(`own:`, recover() == nil) }(); panic(nil) }\n",
		"sim/go.mod": "module sim\ngo 1.26\nrequire example.test/db v1.0.0\nreplace example.test/db => ../db\n",
		"cluster.toml": `version = 1
[[server]]
dir = "sim"
package = "example.test/db"
count = 1
ready = { port = 80 }
[[client]]
http = 80
get = "GET /${key}"
put = "PUT /${key}/${value}"
missing = [404]
`,
	})
	command(t, cli.ExitViolation, "run calm --save new.seed", "own: true")
	command(t, cli.ExitViolation, "run calm --set run.outer_godebug=true --save old.seed", "own: false", "(other-godebug)")
	command(t, cli.ExitViolation, "replay old.seed new.seed", "old.seed: reproduced", "new.seed: reproduced", "own: false", "own: true")
}
