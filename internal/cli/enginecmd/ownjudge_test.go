//go:build linux && amd64

package enginecmd

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
)

// judgingClient asks lateServer. Its argument selects what its judge looks at.
const judgingClient = `package main

import ("context"; "encoding/json"; "errors"; "io"; "net/http"; "os"; "strings"; "time"; "mine/simclient")

func ask(ctx context.Context, op simclient.Op) (any, error) {
	request, _ := http.NewRequestWithContext(ctx, strings.ToUpper(op.Name), "http://n1:8000/kv/"+op.Key, strings.NewReader(op.Value))
	r, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(r.Body)
	//assert
	return struct{ Values []string; Status int }{[]string{string(body)}, r.StatusCode}, err
}

func judge(history []simclient.Record) error {
	written := map[string]bool{"": true}
	for _, r := range history {
		written[r.Value] = r.Name == "put"
	}
	for _, r := range history {
		var answer struct{ Values []string; Status int }
		if err := json.Unmarshal(r.Answer, &answer); err != nil {
			return err
		}
		wrong := false
		switch looksAt := os.Args[1]; {
		case r.Unknown:
		case looksAt == "crash" && r.Name == "get":
			_ = answer.Values[0]
		case looksAt == "first":
			wrong = true
		case looksAt == r.Name:
			wrong = len(answer.Values) > 0 && !written[answer.Values[0]]
		case looksAt == "status":
			wrong = r.Name == "put" && answer.Status > 500
		case looksAt == "times":
			wrong = r.Ended-r.Began > time.Minute
		case looksAt == "nothing":
			simclient.Exempt("all")
		}
		if wrong {
			return errors.New("wrong")
		}
	}
	return nil
}

func main() { simclient.Run(simclient.Client{Operations: map[string]simclient.Func{"get": ask, "put": ask}, Judge: judge}) }
`

func enterJudgingClient(t *testing.T) {
	buildsServers(t)
	files := map[string]string{"main.go": lateServer, "client/main.go": judgingClient}
	for _, name := range must(filepath.Glob("start/sim/simclient/*.go.txt")) {
		files["simclient/"+strings.TrimSuffix(filepath.Base(name), ".txt")] = string(must(os.ReadFile(name)))
	}
	enterModule(t, files)
}

func useJudge(looksAt string) {
	_, client, _ := strings.Cut(lateFile, "[[client]]\n")
	client, _, _ = strings.Cut(client, "#client")
	useFile(client, "package = './client'\ncount = 2\nargs = ['"+looksAt+"']\n",
		"#workload", "model = 'own'\noperations = { get = 1, put = 1 }\nfinal = ['get', 'put']")
}

func TestJudgeThatAcceptsAllEarnsNoPass(t *testing.T) {
	enterJudgingClient(t)
	const campaign, gap = "campaign mixed --seeds 1 --workers 1", "the checker of the client program accepted all false responses to get, put"
	useJudge("Get")
	command(t, cli.ExitInconclusive, campaign, "inconclusive: "+gap)
	command(t, cli.ExitInconclusive, campaign+" --store store", "inconclusive: "+gap)
	command(t, cli.ExitInconclusive, campaign+" --store store", "inconclusive: "+gap)
	simrun(t, cli.ExitInconclusive, "report store", "inconclusive: "+gap)
	for _, sound := range []string{"get", "times"} {
		useJudge(sound)
		if out := command(t, cli.ExitPass, campaign); strings.Contains(out, "the checker of the client program") {
			t.Errorf("a judge that looks at %s is doubted:\n%s", sound, out)
		}
	}
	const accepted = "the checker of the client program accepted all false responses to "
	useJudge("status")
	command(t, cli.ExitInconclusive, campaign, "inconclusive: "+accepted+"get: ")
	edit("cluster.toml", "operations = { get = 1, put = 1 }", "operations = { put = 1 }\nunjudged = { get = 1 }")
	command(t, cli.ExitPass, campaign)
	useJudge("crash")
	command(t, cli.ExitPass, campaign, accepted+"put")

	// Neither other checks nor a known violation excuse the judge.
	useJudge("first")
	writeKnown("rule = 'LIN/own-judge'")
	command(t, cli.ExitInconclusive, campaign+" --known known.toml", "inconclusive: "+accepted+"get")
	useJudge("nothing")
	command(t, cli.ExitInconclusive, campaign, "inconclusive: "+gap)
	useJudge("Get")
	edit("client/main.go", "//assert", `simclient.Assert(r.StatusCode != 418, "no teapot")`)
	command(t, cli.ExitInconclusive, campaign, "inconclusive: "+gap)
	edit("cluster.toml", "operations =", "unjudged =")
	command(t, cli.ExitPass, campaign)
}

func TestPassedTrialIsRemembered(t *testing.T) {
	enterJudgingClient(t)
	useJudge("get")
	command(t, cli.ExitPass, "campaign mixed --seeds 1 --workers 1")
	isRemembered := func() bool {
		system := cluster.NewSystem(must(programs.Open("cluster.toml", nil)))
		err := system.Compile(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		refuse := func(*scenarios.Case, scenarios.RunOptions) (*scenarios.Result, error) {
			return nil, errors.New("a further run")
		}
		return system.TryJudge(refuse).Objected > 0
	}
	if !isRemembered() {
		t.Error("the trial runs again")
	}
	edit("client/main.go", "//assert", "println()")
	if isRemembered() {
		t.Error("the trial counts for another client")
	}
}

func TestFindingOfAServersAssertionIsOnlyGone(t *testing.T) {
	enterJudgingClient(t)
	const night = "campaign calm --seeds 1-6 --workers 1 --shrink 0 --store store --night "
	useJudge("get")
	edit("main.go", "import (", `import ("mine/simclient";`)
	edit("main.go", "w.Write(value)", `simclient.Assert(len(value) == 0, "empty"); w.Write(value)`)
	command(t, cli.ExitViolation, night+"1")
	edit("main.go", "len(value) == 0,", "len(value) >= 0,")
	command(t, cli.ExitPass, night+"2")
	simrun(t, cli.ExitPass, "report store assertion", "proves no fix, because this changed too: the servers' own check")
}

func TestFindingOfAChangedClientIsOnlyGone(t *testing.T) {
	enterJudgingClient(t)
	const night = "campaign calm --seeds 1-6 --workers 1 --shrink 0 --store store --night "
	useJudge("get")
	edit("main.go", "w.Write(value)", "w.Write(value[1:])")
	command(t, cli.ExitViolation, night+"1")
	edit("main.go", "value[1:]", "value[2:]")
	useJudge("times")
	command(t, cli.ExitPass, night+"2")
	simrun(t, cli.ExitPass, "report store own-judge", "proves no fix, because this changed too: the client's program")
	if testlevel.WithRepeats() {
		edit("main.go", "value[2:]", "value")
		useJudge("get")
		command(t, cli.ExitPass, night+"3")
		simrun(t, cli.ExitPass, "report store own-judge", "Fixed since night 3")
	}
}
