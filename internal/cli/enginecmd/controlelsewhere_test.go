//go:build linux && amd64

package enginecmd

import (
	"os"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/check/evidence"
)

// storeInMemory keeps its data in memory. With the argument proxy, it passes requests to c1, which runs it with the argument client.
const storeInMemory = `package main

import ("context"; "io"; "net/http"; "net/http/httputil"; "net/url"; "os"; "sync"; "raftsim/scenarios/hosted/simclient")

func main() {
	var values sync.Map
	var h http.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method == "PUT" {
			values.Store(r.URL.Path, body)
		} else if value, ok := values.Load(r.URL.Path); ok {
			w.Write(value.([]byte))
		}
	})
	switch os.Args[1] {
	case "proxy":
		h = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "c1:8000"})
	case "client":
		go simclient.Run(simclient.Client{Operations: map[string]simclient.Func{"idle": func(context.Context, simclient.Op) (any, error) { return nil, nil }}})
	}
	http.ListenAndServe(":8000", h)
}
`

const storeInMemoryFile = `version = 1
[[server]]
dir = "sim"
package = "./server"
ready = { port = 8000 }
[[client]]
name = "store"
dir = "sim"
package = "./server"
args = ["client"]
operations = ["idle"]
[[client]]
http = 8000
get = "GET /${key}"
put = { request = "PUT /${key}", body = "${value}" }
[faults]
timeout = "200ms"
window = "1s"
`

func TestControlOfServersWithoutFiles(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	must(0, os.WriteFile("sim/server/main.go", []byte(storeInMemory), 0o644))
	must(0, os.WriteFile("cluster.toml", []byte(storeInMemoryFile), 0o644))
	for flags, want := range map[string]evidence.ControlResult{
		"proxy": evidence.CouldNotTell, "alone": evidence.Noticed, "alone --ignore LIN,DUR": evidence.Missed,
	} {
		if r := reportOf("campaign calm --seeds 1 --server-arg " + flags); r.Control == nil || r.Control.Result != want {
			t.Errorf("%s: control %+v, want %s", flags, r.Control, want)
		}
	}
}
