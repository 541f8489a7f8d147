//go:build linux && amd64

package enginecmd

import (
	"encoding/json"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/check/evidence"
	"raftsim/internal/dev/testlevel"
)

// lateServer keeps its data on n1, and the others redirect. With the argument slow, it takes writes only after 6 seconds. With
// voters, it syncs nothing from then on, and says so in its log and its status. With idle, it panics when it has no requests.
const lateServer = `package main

import ("fmt"; "io"; "log"; "net/http"; "os"; "slices"; "sync"; "time")

func main() {
	var mutex sync.Mutex
	var idle *time.Timer
	name, _ := os.Hostname()
	has := func(word string) bool { return slices.Contains(os.Args, word) }
	late := time.Date(2027, 1, 1, 0, 0, 6, 0, time.UTC)
	time.AfterFunc(time.Until(late), func() { log.Print("promoted ", name) })
	sync := func(path string) {
		if f, _ := os.Open(path); !has("voters") && !has("slow") || time.Now().Before(late) {
			f.Sync()
		}
	}
	http.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "promoted:", time.Now().After(late)) })
	http.HandleFunc("/kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		mutex.Lock()
		defer mutex.Unlock()
		if has("idle") && (idle == nil || idle.Stop()) {
			idle = time.AfterFunc(150*time.Millisecond, func() { panic("idle") })
		}
		switch value, missing := os.ReadFile(r.PathValue("key")); {
		case name != "n1":
			http.Redirect(w, r, "http://n1:8000"+r.URL.Path, 307)
		case err != nil, r.Method == "PUT" && has("slow") && time.Now().Before(late):
			w.WriteHeader(503)
		case r.Method == "PUT":
			os.WriteFile("new", body, 0o600)
			sync("new")
			os.Rename("new", r.PathValue("key"))
			sync(".")
		case missing != nil:
			w.WriteHeader(404)
		default:
			w.Write(value)
		}
	})
	http.ListenAndServe(":8000", nil)
}
`

const lateFile = `version = 1
[[server]]
package = "."
count = 2
ready = { port = 8000 }
leads = false
#server
[[client]]
http = 8000
count = 2
get = "GET /kv/${key}"
put = { request = "PUT /kv/${key}", body = "${value}" }
missing = [404]
no_effect = [503]
#client
[workload]
pause = "50ms"
#workload
[faults]
timeout = "200ms"
window = "1s"
survives = ["power"]
[disk]
model = "ext4"
`

func enterLateServer(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"main.go": lateServer})
}

// useFile writes lateFile with some texts replaced.
func useFile(replace ...string) {
	must(0, os.WriteFile("cluster.toml", []byte(strings.NewReplacer(replace...).Replace(lateFile)), 0o644))
}

const fewSeeds = "campaign mixed --seeds 1-6 --workers 1 --shrink 0"

func TestFaultsWaitUntilTheClusterHasFormed(t *testing.T) {
	enterLateServer(t)
	withoutBulk := []string{"[disk]", "[snapshots]\nbulk_writes = 0\n[disk]"}
	useFile(withoutBulk...)
	if testlevel.WithRepeats() {
		// The shrinker compares the run of the seed with that of its explicit case.
		command(t, cli.ExitViolation, "campaign mixed --seeds 1-6 --workers 1 --server-arg slow --stop-at LIN", "-small.seed")
	}
	command(t, cli.ExitPass, fewSeeds+" --server-arg voters")
	for _, key := range [][]string{
		{"#server", `formed = { log = "promoted ${name}" }`},
		{"#server", `formed = { log = "promoted", each = true }`},
		{"#client", "ok = [200]\n" + `formed = { request = "GET /status", ok = ["promoted:true"], each = true }`},
	} {
		useFile(append(key, withoutBulk...)...)
		command(t, cli.ExitViolation, fewSeeds+" --server-arg voters --stop-at LIN")
	}
	command(t, cli.ExitPass, fewSeeds, "injected 1 kind of faults")

	useFile("#server", `formed = { log = "promoted n2", each = true }`)
	command(t, cli.ExitInconclusive, "campaign mixed --seeds 1-10 --workers 1", `n1 has written no line with "promoted n2"`, "inconclusive: the cluster never formed")
	useFile("#client", `formed = { request = "GET /nope" }`)
	command(t, cli.ExitInconclusive, "run calm", "the operation formed has not succeeded", "404")
}

func TestCampaignWithoutEvidenceIsInconclusive(t *testing.T) {
	enterLateServer(t)
	useFile()
	const stored = " --store store --night "
	command(t, cli.ExitPass, fewSeeds+stored+"1 -v", "injected 1 kind of faults", "read back after a fault", "self-check passed", "all pass")
	simrun(t, cli.ExitPass, "report store", "injected 1 kind of faults", "self-check passed")
	command(t, cli.ExitPass, "campaign calm --seeds 1 --faults torn", "not checked: any fault")

	const gap = "none of the permitted faults can be injected"
	command(t, cli.ExitInconclusive, "campaign mixed --seeds 1 --faults torn"+stored+"2", "inconclusive: no permitted fault", "no violation, but inconclusive")
	simrun(t, cli.ExitInconclusive, "report store", "Night 2 is not green", gap)
	command(t, cli.ExitInconclusive, "campaign mixed --seeds 1 --faults torn --quiet", gap)
	command(t, cli.ExitInconclusive, "campaign mixed --seeds 1 --faults torn --format junit", gap)
	if r := reportOf("campaign mixed --seeds 1 --faults torn"); r.Verdict != "inconclusive" || !r.Evidence.Lacks() || r.Evidence.Counts.Answered.Of("put") == 0 {
		t.Errorf("verdict %s, evidence %+v", r.Verdict, r.Evidence)
	}
}

func TestNightOfACampaignThatCannotStart(t *testing.T) {
	enterLateServer(t)
	useFile()
	const campaign = "campaign calm --seeds 1 --store store --night "
	command(t, cli.ExitPass, campaign+"1")
	edit("main.go", "func main() {", "func main() { unused := 1")
	command(t, cli.ExitUsage, campaign+"1")
	simrun(t, cli.ExitInconclusive, "report store", "it could not start", "unused")
	time.Sleep(time.Second) // a store has the start of a campaign in seconds
	edit("main.go", "unused := 1", "log.Print()")
	command(t, cli.ExitPass, campaign+"1")
	simrun(t, cli.ExitPass, "report store")
	useFile("count = 2", "cuont = 2")
	command(t, cli.ExitUsage, campaign+"2")
	simrun(t, cli.ExitInconclusive, "report store", "Night 2 is not green", "cuont")
}

func TestFindingOfTheRunWithoutFaultsGetsFixed(t *testing.T) {
	enterLateServer(t)
	useFile(`"50ms"`, `"5ms"`, "count = 2\nready", "count = [1, 2]\nready", `package = "."`, "package = '.'\nargs = ['only-${count}']")
	edit("main.go", `has("idle")`, `has("only-1")`)
	const campaign = "campaign mixed --workers 1 --shrink 0 --set cluster.nodes=2 --store store"
	command(t, cli.ExitViolation, campaign+" --seeds 1 --night 1", "1 finding in the run without faults")
	edit("main.go", `has("only-1")`, "false")
	command(t, cli.ExitPass, campaign+" --seeds 1-5 --night 2")
	simrun(t, cli.ExitPass, "report store --format json", `"state": "fixed"`)
}

func reportOf(line string) (r cli.Report) {
	var stdout strings.Builder
	run(strings.Fields(line+" --format json"), &stdout, io.Discard)
	must(0, json.Unmarshal([]byte(stdout.String()), &r))
	return r
}

func TestControl(t *testing.T) {
	enterLateServer(t)
	const loss = "[[known]]\nfinding = 'LIN/not-linearizable: a write was lost after a power loss'\nreason = 'a test'\n"
	must(0, os.WriteFile("loss.toml", []byte(loss), 0o644))
	for _, c := range []struct {
		workload, flags string
		want            evidence.ControlResult
	}{
		{want: evidence.Noticed},
		{workload: "reads = 'stale'\nkeys = 1", want: evidence.Noticed},
		{flags: " --ignore LIN,DUR", want: evidence.Missed},
		{flags: " --known loss.toml", want: evidence.Missed},
	} {
		useFile("#workload", c.workload)
		if r := reportOf("campaign mixed --seeds 1" + c.flags); r.ExitCode != cli.ExitPass || len(r.Campaign.Findings) > 0 || r.Control.Result != c.want {
			t.Errorf("%q%s: exit code %d, control %+v, want %s", c.workload, c.flags, r.ExitCode, r.Control, c.want)
		}
	}
	command(t, cli.ExitPass, "campaign mixed --seeds 1 --require-control")
	command(t, cli.ExitPass, "campaign mixed --seeds 1 --ignore LIN", "all pass; but the checkers missed the data loss of the self-check")
	command(t, cli.ExitInconclusive, "campaign mixed --seeds 1 --ignore LIN --require-control --store store", "the self-check did not pass")
	simrun(t, cli.ExitInconclusive, "report store", "the self-check did not pass")
	useFile("#client", `formed = { request = "GET /nope" }`)
	if r := reportOf("campaign mixed --seeds 1"); r.Control.Result != evidence.CouldNotTell {
		t.Errorf("a cluster that never forms has the control %+v", r.Control)
	}
}

func TestRunGoesOnAfterItsLastAnswer(t *testing.T) {
	enterLateServer(t)
	useFile(`"50ms"`, `"5ms"`, "count = 2\nready", "ready")
	command(t, cli.ExitViolation, "run calm --server-arg idle", "panic: idle")
}
