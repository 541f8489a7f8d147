//go:build linux && amd64

package enginecmd

import (
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// rareWriters adds functions to lateServer that write only with the argument all.
const rareWriters = `package main

import ("os"; "slices"; "example.test/lib")

var file *os.File

func shared()    { file, _ = os.Create("log"); file.WriteString("a"); file.Sync() }
func inlined()   { shared() }
func onlySyncs() { file.WriteString("b"); file.Sync() }
func library()   { lib.Save(50) }
func starts()    { go shared() }
func reads()     { os.ReadFile("log"); os.Stdout.WriteString("read\n") }

type box[T any] struct{ name string }

//go:noinline
func (b *box[T]) drop() { os.Remove(b.name) }

func init() {
	if shared(); slices.Contains(os.Args, "all") {
		inlined(); onlySyncs(); library(); reads(); (&box[int]{"x"}).drop(); starts()
	}
}
`

func TestCampaignNamesWritesThatNeverRan(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{
		"main.go": lateServer, "rare.go": rareWriters,
		"lib/go.mod": "module example.test/lib\n",
		"lib/lib.go": `package lib; import "os"; func Save(n int) { if n > 0 { Save(n-1) } else { os.WriteFile("x", nil, 0o600) } }`,
	})
	edit("go.mod", "go 1.24", "go 1.24\nrequire example.test/lib v0.0.0\nreplace example.test/lib => ./lib")
	useFile()
	const campaign = "campaign calm --seeds 1-2 --workers 1"
	for flags, want := range map[string]string{
		" --store store":    "main.(*box[...]).drop main.inlined main.library main.onlySyncs",
		" --server-arg all": "",
	} {
		var names []string
		for _, u := range reportOf(campaign + flags).Evidence.Counts.Unreached {
			names = append(names, u.Function)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("with%s: got %q, want %q", flags, got, want)
		}
	}
	simrun(t, cli.ExitPass, "report store", "main.inlined, main.library and 1 more")
}
