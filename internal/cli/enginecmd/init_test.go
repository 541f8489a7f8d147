package enginecmd

import (
	"os"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/servers/programs"
)

const mainFile = "package main\n\nfunc main() {}\n"

func TestLikeliestServerComesFirst(t *testing.T) {
	enterModule(t, map[string]string{
		"lib.go": "package mine\n", "gen.go": "//go:build ignore\n\n" + mainFile, "cmd/a/main.go": mainFile, "cmd/kvd/main.go": mainFile,
		"cmd/kvctl/main.go": "package main\n\nimport _ \"net/http\"\n", "only/a_test.go": mainFile, "vendor/a/main.go": mainFile,
		"other/go.mod": "module other\n", "other/main.go": mainFile,
	})
	finds := func(folder string, want ...string) {
		t.Helper()
		if got := mainPackages(folder); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", folder, got, want)
		}
	}
	finds(".", "./cmd/kvd", "./cmd/a", "./cmd/kvctl")
	finds("cmd/a", ".")
	finds("new")
	must(0, os.Remove("go.mod"))
	finds(".")
	must(0, os.WriteFile("go.work", nil, 0o644))
	finds(".", "./cmd/kvd", "./cmd/a", "./other", "./cmd/kvctl")
}

func TestInitWritesAQueue(t *testing.T) {
	enterModule(t, map[string]string{"cmd/node/main.go": mainFile})
	for _, folder := range []string{".", "new"} {
		simrun(t, cli.ExitPass, "init cluster --model queue "+folder, "run calm")
		if plan := must(programs.LoadFile(folder)).Plan; !plan.Queue.HasAck() {
			t.Errorf("%s: %+v", folder, plan)
		}
	}
	simrun(t, cli.ExitUsage, "init cluster other --model queue --sample", "queue without --sample")
	simrun(t, cli.ExitUsage, "init cluster other --model lock", "must be kv")
}

func TestInitNamesTheServerOfTheModule(t *testing.T) {
	enterModule(t, map[string]string{"cmd/node/main.go": mainFile, "cmd/bench/main.go": mainFile, "cmd/node/sim/mine.txt": ""})
	simrun(t, cli.ExitPass, "init cluster", "with the server ./cmd/node", "--cluster . run calm")
	must(programs.LoadFile("."))
	text := string(must(os.ReadFile("cluster.toml")))
	if !strings.Contains(text, "package = \"./cmd/node\" # CHANGE if the server is another one: ./cmd/bench\n") || !strings.Contains(text, `model = "ext4"`) || !isFile("sim/client/main.go") {
		t.Error(text)
	}
	simrun(t, cli.ExitUsage, "init cluster", "cluster.toml exists")
	simrun(t, cli.ExitPass, "init cluster cmd/bench --sample", "a server and a client")
	simrun(t, cli.ExitPass, "init cluster cmd/node", "with the server in the same folder\n")
	if isFile("cmd/node/sim/go.mod") {
		t.Error("the command has written into the user's folder sim")
	}
	if help := simrun(t, cli.ExitPass, "init cluster --help", "--sample"); strings.Contains(help, "--format") || strings.Contains(help, "--faults") {
		t.Errorf("the help offers flags that the command refuses:\n%s", help)
	}
	simrun(t, cli.ExitUsage, "init cluster new --faults kill", "takes no --faults")
}

func TestInitWritesAndLinksTheSchema(t *testing.T) {
	published := string(must(os.ReadFile("../../../docs/reference/cluster.schema.json")))
	enterModule(t, map[string]string{"own/main.go": mainFile, "kept/cluster.schema.json": "{}"})
	for folder, want := range map[string]string{"own": published, "sample": published, "kept": "{}"} {
		simrun(t, cli.ExitPass, "init cluster "+folder)
		firstLine, _, _ := strings.Cut(string(must(os.ReadFile(folder+"/cluster.toml"))), "\n")
		link, isLink := strings.CutPrefix(firstLine, "#:schema ")
		if !isLink || string(must(os.ReadFile(folder+"/"+link))) != want {
			t.Errorf("%s: %q does not name the expected schema", folder, firstLine)
		}
	}
}

// The built-in Raft does not have the rules of real servers.
func TestKnownListBesideClusterFile(t *testing.T) {
	enterModule(t, map[string]string{"cluster.toml": "", "known.toml": "[[known]]\nrule = 'CRASH/program-ended'\nreason = 'a test'\n"})
	for _, flags := range []string{"--known known.toml", "--ignore CRASH/program-ended"} {
		simrun(t, cli.ExitUsage, "campaign "+flags, ": for the servers of cluster.toml, add --cluster . (without that: ")
	}
}

func TestInitFitsTheModuleOfTheServer(t *testing.T) {
	buildsServers(t)
	const main = "package main\n\nfunc main() {}\n"
	enterModule(t, map[string]string{"cmd/mine/main.go": main, "cmd/key_server/main.go": main, "api/api.go": "package api\n"})
	t.Setenv("GOWORK", "")
	simrun(t, cli.ExitPass, "init cluster", "with the server ./cmd/mine")
	edit("sim/client/main.go", `"log"`, `"log"; _ "mine/api"`)
	edit("cluster.toml", `"./cmd/mine"`, `"./server"`+"\ndir = 'sim'")
	for _, key := range []string{"args", "get", "put", "missing"} {
		edit("cluster.toml", "\n"+key+" =", "\n# "+key+" =")
	}
	edit("cluster.toml", "count = 3", "count = 1")
	edit("cluster.toml", "port = 8000", "port = 7000")
	edit("cluster.toml", "http = 8000", "dir = 'sim'\npackage = './client'")
	simrun(t, cli.ExitPass, "--cluster . run calm")
}
