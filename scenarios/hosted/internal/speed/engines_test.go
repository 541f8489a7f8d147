//go:build linux && (amd64 || arm64)

package speed

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted"
	"raftsim/scenarios/hosted/build"
	"raftsim/scenarios/hosted/internal/machinecode"
	"raftsim/sim"
)

const node = "../../hashicorp/node"

// BenchmarkEngines runs hashicorp/node as WebAssembly and as native servers, in turn. The case has three servers,
// four clients, no faults, and the judges of each engine. These things differ:
//
//   - The clients of WebAssembly are a part of the simulator. Native clients are four more processes with TCP.
//   - Only WebAssembly judges the elections and the applied entries. A native server writes them to a file.
//   - The operations after the 20 seconds differ. The results show the virtual length and the operations of both.
func BenchmarkEngines(b *testing.B) {
	wasm, native := webAssemblyNode(b), nativeNode(b)
	engines := []struct {
		name       string
		cat        *scenarios.Catalogue
		c          *scenarios.Case
		operations uint64
		meter
	}{{name: "wasm", cat: wasm, c: steady(b, wasm)}, {name: "native", cat: native, c: steady(b, native)}}
	for number := range uint64(3) { // the highest values of the first settings, as in testdata/cluster.toml
		c := engines[0].c
		c.Overrides = append(c.Overrides, sim.Disturbance{Key: sim.MakeKey(hosted.PurposeSetting, sim.Subject{Epoch: number}), Value: sim.Value{N: 1000}})
	}
	for b.Loop() {
		for i := range engines {
			e := &engines[i]
			e.measure(b, func() time.Duration {
				res := run(b, e.cat, e.c)
				e.operations += res.Counts.Operations.Completed
				return time.Duration(res.Virtual)
			})
		}
	}
	for _, e := range engines {
		b.ReportMetric(e.total().Seconds()/float64(b.N), e.name+"-CPU-s")
		b.ReportMetric(e.virtual.Seconds()/float64(b.N), e.name+"-virtual-s")
		b.ReportMetric(float64(e.operations)/float64(b.N), e.name+"-operations")
	}
	engines[1].report(b)
	b.ReportMetric(engines[0].total().Seconds()/engines[1].total().Seconds(), "times-as-fast")
}

// steady returns a case with about 100 operations in each virtual second, half of them reads.
func steady(b *testing.B, cat *scenarios.Catalogue) *scenarios.Case {
	c, err := campaign.Case(cat, "calm", 1, []string{
		"cluster.nodes=3", "workload.clients=4", "workload.keys=3", "workload.pause=25ms", "workload.attempt_timeout=1s",
		"workload.operation_timeout=1s", "disk.sync_latency=1ms", "run.window=20s",
	})
	if err != nil {
		b.Fatal(err)
	}
	c.Base.Noisy = false
	return c
}

func webAssemblyNode(b *testing.B) *scenarios.Catalogue {
	code, err := build.Program(node, false)
	if err != nil {
		b.Fatal(err)
	}
	p, err := hosted.NewProgram("node", code, machinecode.Folder(code))
	if err != nil {
		b.Fatal(err)
	}
	return catalogue(b, hosted.Scenarios(p))
}

// nativeNode makes a module with a copy of the node that takes its commands from TCP.
func nativeNode(b *testing.B) *scenarios.Catalogue {
	check := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	dir := b.TempDir()
	check(os.CopyFS(dir, os.DirFS("testdata")))
	check(os.CopyFS(filepath.Join(dir, "node"), os.DirFS(node)))
	here, err := filepath.Abs("../..")
	check(err)
	change := func(from, to string, oldNew ...string) {
		text, err := os.ReadFile(filepath.Join(here, "hashicorp", from))
		check(err)
		check(os.WriteFile(filepath.Join(dir, to), []byte(strings.NewReplacer(oldNew...).Replace(string(text))), 0o644))
	}
	change("node/main.go", "node/main.go", "guest.Serve(", "serve(")
	change("go.sum", "go.sum")
	check(os.CopyFS(filepath.Join(dir, "store"), os.DirFS(filepath.Join(here, "hashicorp", "store"))))
	change("go.mod", "go.mod", "=> ../../..", "=> "+filepath.Join(here, "../.."), "=> ../\n", "=> "+here+"\n"+
		")\nrequire raftsim/scenarios/hosted/simclient v0.0.0\nreplace (\nraftsim/scenarios/hosted/simclient => "+filepath.Join(here, "simclient")+"\n")
	return clusterAt(b, dir)
}
