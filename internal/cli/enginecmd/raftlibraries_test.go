package enginecmd

import (
	"cmp"
	"os"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
)

func TestInitReadsTheTermsOfRaftLibraries(t *testing.T) {
	const hashicorp, dragonboat = "github.com/hashicorp/raft ", "github.com/lni/dragonboat/"
	for _, c := range []struct{ require, line, group string }{
		{require: hashicorp + "v1.7.2", line: "[INFO]  raft: election won: term=12 tally=2"},
		{require: hashicorp + "v1.3.10", line: `{"@message":"election won","@timestamp":"2026-01-01","tally":2,"term":12}`},
		{require: hashicorp + "v1.3.9", line: `entering candidate state: node="Node at n1:7000 [Candidate]" term=12`},
		{require: hashicorp + "v1.1.1", line: "Node at n1:7000 [Candidate] entering Candidate state in term 12"},
		{require: "go.etcd.io/raft/v3 v3.6.0", line: `{"msg":"8e9e became leader at term 12"}`},
		{require: "(\n\t" + hashicorp + "v1.7.2 // indirect\n\tgo.etcd.io/etcd/raft/v3 v3.5.16\n)", line: "1 became leader at term 12"},
		{
			require: dragonboat + "v4 v4.0.0-20240618143154-6a1623140f27", group: "00128",
			line: "[INFO] [f:1,l:4,t:12,c:3,a:3] [00128:00002] t12 became leader",
		}, {
			require: dragonboat + "v3 v3.1.5", group: "00128",
			line: "[f-idx:1,l-idx:4,logterm:12,commit:3,applied:3] [00128:00002] term 12 became the leader",
		},
		{require: hashicorp + "v1.7.2 // indirect"},
		{require: "github.com/hashicorp/raft-boltdb v1.0.0"},
	} {
		t.Run(c.require, func(t *testing.T) {
			enterModule(t, map[string]string{"cmd/node/main.go": mainFile})
			must(0, os.WriteFile("go.mod", []byte("module mine\n\nrequire "+c.require+"\n"), 0o644))
			simrun(t, cli.ExitPass, "init cluster")
			f := must(programs.LoadFile("."))
			text := must(f.TrialPlace().Expand(cmp.Or(f.Servers[0].LeadsTerm, f.Servers[0].LeadsLog)))
			got, _ := clusterfile.NewPattern(text).Match([]byte(c.line))
			if (text == "") != (c.line == "") || text != "" && (got.Term != 12 || got.Group != c.group) {
				t.Errorf("%q reads %+v", text, got)
			}
		})
	}
}
