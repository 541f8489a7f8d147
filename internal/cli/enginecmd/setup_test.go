//go:build linux && amd64

package enginecmd

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/programs"
)

// enterSample enters the files of init cluster. Its runs are short.
func enterSample(t *testing.T) {
	buildsServers(t)
	t.Chdir(t.TempDir())
	command(t, cli.ExitPass, "init cluster")
	edit("cluster.toml", `except = ["rot"]`, "window = '1s'\nrecovery = '2s'\nsurvives = ['kill']")
	edit("cluster.toml", `model = "kv"`, "model = 'kv'\ntimeout = '500ms'\npause = '20ms'\nkeys = 2")
}

// mistaken is a further file for the sample server. It makes the mistake that an argument names.
const mistaken = `package main

import ("flag"; "fmt"; "io"; "log"; "net"; "os"; "time")

var mistake = flag.String("mistake", "", "")

func begin() {
	name, _ := os.Hostname()
	switch *mistake {
	case "exits":
		log.Fatal("cannot read the list of peers")
	case "stale":
		go func() { // the servers talk, but do not replicate
			net.ListenPacket("udp", ":7001")
			for c, _ := net.Dial("udp", "n1:7001"); ; time.Sleep(100 * time.Millisecond) {
				fmt.Fprint(c, name)
			}
		}()
	case "once", "once-and-hangs":
		if os.Mkdir("founded", 0o700) == nil {
			log.Print("founded the cluster")
		} else if *mistake == "once-and-hangs" {
			time.Sleep(time.Hour)
		}
	}
}

func answersWrongly(c io.Writer) bool {
	name, _ := os.Hostname()
	switch {
	case *mistake == "refuses" && name == "n2":
		fmt.Fprintln(c, "not leader")
	case *mistake == "invents":
		fmt.Fprintln(c, "\"no such key\"")
	default:
		return false
	}
	return true
}
`

func enterMistaken(t *testing.T) {
	enterSample(t)
	must(0, os.WriteFile("sim/server/mistaken.go", []byte(mistaken), 0o644))
	edit("sim/server/main.go", "syncFolder() //", "begin(); syncFolder() //")
	edit("sim/server/main.go", "mutex.Lock()", "if answersWrongly(c) { return }; mutex.Lock()")
}

func TestAdviceOnTheSetup(t *testing.T) {
	enterMistaken(t)
	advises := func(argument, want string, lines int) {
		t.Helper()
		out := command(t, cli.ExitViolation, "run calm --save a.seed --force --server-arg="+argument, want)
		if strings.Count(out, "  setup: ") != lines {
			t.Errorf("%s: want %d pieces of advice:\n%s", argument, lines, out)
		}
	}
	advises("-listen=localhost:7000", "setup: n1 listens at port 7000 only on the loopback address", 1)
	command(t, cli.ExitViolation, "replay a.seed", "setup: n1 listens at port 7000 only on the loopback address")
	command(t, cli.ExitViolation, "replay a.seed --format json", `"advice": [ "n1 listens`)
	advises("-mistake=exits", `cannot read the list of peers". Check its args`, 1)
	advises("-mistake=invents", `A read returned "no such key", which no client wrote`, 1)
	edit("cluster.toml", "ready = { port = 7000 }", "")
	advises("-listen=:7002", "dial port 7000 of n1, but it listens at port 7002", 1)
	edit("cluster.toml", "count = 1", "count = 2")
	advises("-mistake=none", "n1 and n2 exchanged no data with another server after 5", 1)
	advises("-mistake=stale", `The run keeps only the weaker guarantee of`, 0)
	advises("-mistake=refuses", `n2 gave only errors, like "expected quoted string". If that means "not leader"`, 2)
}

// The campaign ends the run soon after the exit, so only a further run shows that the server stays down.
func TestReportKnowsThatAServerStaysDown(t *testing.T) {
	enterMistaken(t)
	command(t, cli.ExitViolation, "campaign calm --seeds 1 --workers 1 --shrink 0 --store store --server-arg=-mistake=exits")
	simrun(t, cli.ExitViolation, "report store", "== Servers that stay down CRASH/program-ended: ", "seen on n1: ", "explain: ")
	simrun(t, cli.ExitViolation, "report store CRASH", `finding = "CRASH/program-ended: `)
}

func TestCampaignChecksTheSetupFirst(t *testing.T) {
	enterSample(t)
	const campaign, alarm = "campaign mixed --seeds 1-2 --workers 1 --shrink 0 --quiet", "A run without faults fails."
	const broken = campaign + " --server-arg=-listen=localhost:7000"
	kept := filepath.Join("simrun-out", "setup", "calm-LIVE-no-progress-1.seed")
	for range 2 { // a check that fails is not remembered
		if out := command(t, cli.ExitViolation, broken, "loopback", kept, "first in mixed seed 1"); !strings.HasPrefix(out, alarm) {
			t.Errorf("the campaign does not begin with the check:\n%s", out)
		}
	}
	command(t, cli.ExitViolation, "replay "+kept, "this is the same run")
	must(0, os.WriteFile("known.toml", []byte("[[known]]\nrule = 'LIVE'\nscenario = 'mixed'\nreason = 'a test'\n"), 0o644))
	for flags, code := range map[string]int{" --ignore LIVE": cli.ExitInconclusive, " --known known.toml": cli.ExitInconclusive, " --seeds 1 --shard 2/2": cli.ExitPass} {
		if out := command(t, code, broken+flags); strings.Contains(out, alarm) {
			t.Errorf("%s: no alarm is due:\n%s", flags, out)
		}
	}

	// Only the check has two servers, which do not replicate.
	edit("cluster.toml", "count = 1", "count = [2, 1]")
	const passes = "campaign mixed --seeds 1-2 --workers 1 --set cluster.nodes=1 --out other"
	command(t, cli.ExitViolation, passes+" --store store --night 1", alarm, "other/setup/calm-LIN-", "1 finding in the run without faults; 2 runs")
	alone := simrun(t, cli.ExitViolation, "--cluster . "+passes, "in the run without faults seen: ", "explain other/setup/calm-LIN-")
	shared := simrun(t, cli.ExitViolation, "--cluster . campaign mixed --seeds 1 --shrink 0 --server-arg=-listen=localhost:7000", alarm, "seen: ")
	if strings.Count(alone+shared, "liveness (")+strings.Count(alone+shared, "linearizability (")+strings.Count(shared, "found in") > 0 {
		t.Errorf("a finding is told twice:\n%s%s", alone, shared)
	}
	simrun(t, cli.ExitViolation, "report store", "1 new finding", "A run without faults (run calm) fails: LIN/", "exchanged no data")
	command(t, cli.ExitViolation, passes+" --store store --night 2", "in a stored case")
	var stdout, stderr strings.Builder
	var report cli.Report
	code := run(strings.Fields(passes+" --format json"), &stdout, &stderr)
	must(0, json.Unmarshal([]byte(stdout.String()), &report))
	if c := report.Campaign; code != cli.ExitViolation || report.Verdict != "violation" || len(c.Findings) != 1 || c.Runs != 2 || c.Passed != 2 || c.OlderFiles != 0 || !isFile(report.Setup.File) || len(report.Setup.Advice) != 1 {
		t.Errorf("exit code %d\n%s%s", code, &stdout, &stderr)
	}
}

func TestPassedCheckIsRemembered(t *testing.T) {
	enterSample(t)
	t.Setenv("GOCACHE", tool(t, true, "go", "env", "GOCACHE"))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	needsCheck := func() bool {
		system := cluster.NewSystem(must(programs.Open(".", nil)))
		must(0, system.Compile(t.Context()))
		return clusterSetup{system: system}.NeedsCheck()
	}
	stdout := func() string {
		var out strings.Builder
		run(strings.Fields("campaign mixed --seeds 1 --workers 1"), &out, io.Discard)
		return out.String()
	}
	before, first := needsCheck(), stdout()
	if after, second := needsCheck(), stdout(); !before || after || first != second || !strings.HasSuffix(first, "all pass\n") {
		t.Errorf("needs a check before: %v, after: %v\n%s%s", before, after, first, second)
	}
	if edit("cluster.toml", "-data=/data", "-data=/tmp"); !needsCheck() {
		t.Error("other arguments need no check")
	}
}

func TestReadyLineOnlyAtFirstStart(t *testing.T) {
	enterMistaken(t)
	edit("cluster.toml", "ready = { port = 7000 }", `ready = { log = "founded the cluster" }`)
	killed := strings.NewReplacer("power-at n1 #1", "crash-at n1 #1", "at 20ms", "at 200ms").Replace(lostWrite)
	must(0, os.WriteFile("killed.seed", []byte(killed), 0o644))
	command(t, cli.ExitPass, "replay killed.seed --server-arg=-mistake=once", "faults: 1, all took effect")
	out := command(t, cli.ExitViolation, "replay killed.seed --server-arg=-mistake=once-and-hangs", `n1 has written no line with "founded the cluster" since its restart`)
	if strings.Contains(out, "setup:") {
		t.Errorf("a run with a fault gets advice on the setup:\n%s", out)
	}
	command(t, cli.ExitViolation, "replay killed.seed", `n1 has written no line with "founded the cluster" 2`)
}

// busyServer takes the arguments of the file that init cluster writes. With the further argument busy, it refuses some writes.
const busyServer = `package main

import ("fmt"; "io"; "net/http"; "os"; "slices"; "sync"; "sync/atomic")

func main() {
	var values sync.Map
	var writes atomic.Int64
	http.HandleFunc("PUT /kv/", func(w http.ResponseWriter, r *http.Request) {
		if value, _ := io.ReadAll(r.Body); writes.Add(1)%2 == 0 && slices.Contains(os.Args, "busy") {
			http.Error(w, "try later", 503)
		} else {
			values.Store(r.URL.Path, value)
		}
	})
	http.HandleFunc("GET /kv/", func(w http.ResponseWriter, r *http.Request) {
		if value, ok := values.Load(r.URL.Path); ok {
			w.Write(value.([]byte))
		} else {
			http.NotFound(w, r)
		}
	})
	http.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, "index:%d\nhash:h%[1]d\n", writes.Load()) })
	http.ListenAndServe(":8000", nil)
}
`

func TestInspectionsThatAllFail(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"cmd/node/main.go": busyServer})
	command(t, cli.ExitPass, "init cluster")
	edit("cluster.toml", "count = 3", "count = 1")
	edit("cluster.toml", `timeout = "1s"`, `timeout = "200ms"`)
	const right = `inspect = { request = "GET /status", position = "index", digest = "hash" }`
	edit("cluster.toml", "\n[[client]]", "\n[[client]]\n"+right+"\n")
	for _, c := range []struct{ old, new, says string }{
		{old: right, new: right},
		{old: `position = "index"`, new: `position = "idx"`, says: "n1: the key inspect needs a number in idx"},
		{old: `request = "GET /status"`, new: `request = "GET /nope"`, says: "404"},
	} {
		edit("cluster.toml", c.old, c.new)
		for _, line := range []string{"run calm", "campaign calm --seeds 2 --workers 1 --quiet"} {
			var out strings.Builder
			code := run(strings.Fields(line), &out, &out)
			_, advice, told := strings.Cut(strings.Join(strings.Fields(out.String()), " "), "nspection failed")
			want := map[bool]int{true: cli.ExitPass, false: cli.ExitInconclusive}[c.says == ""]
			if code != want || told != (c.says != "") || !strings.Contains(advice, c.says) {
				t.Errorf("%s with %s: exit code %d\n%s", line, c.new, code, &out)
			}
		}
	}
}

func TestAnswersThatFitNoRule(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"cmd/node/main.go": busyServer})
	command(t, cli.ExitPass, "init cluster")
	edit("cluster.toml", "count = 3", "count = 1")
	edit("cluster.toml", `timeout = "1s"`, `timeout = "200ms"`)
	for flags, lines := range map[string]int{"": 0, " --server-arg=busy": 1} {
		var stderr strings.Builder
		code := run(strings.Fields("campaign calm --seeds 2 --workers 1 --quiet"+flags), io.Discard, &stderr)
		quoted := strings.Count(stderr.String(), "operations got no response before any fault")
		if code != cli.ExitPass || quoted != lines || lines > 0 && !strings.Contains(stderr.String(), "add error = [503] to [[client]]. ") {
			t.Errorf("%q: exit code %d\n%s", flags, code, &stderr)
		}
	}
}
