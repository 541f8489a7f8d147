//go:build linux && (amd64 || arm64)

package build

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/program"
)

const forkPath = "example.test/raft"

// fork returns the least that looks like hashicorp/raft, with some texts replaced. It lacks the places for frequent snapshots.
func fork(replace ...string) map[string]string {
	return map[string]string{
		"go.mod": "module " + forkPath + "\ngo 1.12\n", "future.go": "package raft\n", "replication.go": "package raft\n",
		"raft.go": strings.NewReplacer(replace...).Replace(`package raft
import "runtime"
type FSMSnapshot interface{}
type SnapshotSink interface{ Create(uint64); InstallSnapshot() }
type Raft struct{ snapshots, trans SnapshotSink }
var req struct{ index, LastLogIndex uint64 }
func (r *Raft) setLastSnapshot(uint64) {}
func (r *Raft) takeSnapshot() { r.snapshots.Create(req.index); r.setLastSnapshot(1) }
func (r *Raft) sendLatestSnapshot() { r.trans.InstallSnapshot() }
func (r *Raft) installSnapshot() { r.snapshots.Create(1); r.setLastSnapshot(1) }
func (r *Raft) restoreSnapshot() { r.setLastSnapshot(1) }
func NewRaft() { new(Raft).restoreSnapshot(); _, file, line, _ := runtime.Caller(0); print(file, line) }
`),
	}
}

// moduleThatUses writes a program with one statement, and runs go commands in its folder.
func moduleThatUses(t *testing.T, library, statement string, commands ...string) string {
	dir := folderWith(t, map[string]string{
		"go.mod":  "module own\ngo 1.26\n",
		"main.go": fmt.Sprintf("package main\nimport raft %q\nfunc main() { %s }\n", library, statement),
	})
	for _, command := range commands {
		_, err := newBuilder(t.Context(), Source{}, dir).run(strings.Fields(command)...)
		check(t, err)
	}
	return dir
}

func serveForks(t *testing.T) {
	ownCache(t)
	serveModules(t, map[string]map[string]string{
		forkPath + "@v1.0.0": fork(), forkPath + "@v1.1.0": fork(),
		forkPath + "@v1.2.0": fork("takeSnapshot", "other"), forkPath + "@v1.3.0": fork("LastLogIndex", "Other"),
	})
}

const getFork = "get " + forkPath + "@v1.0.0"

func TestHooksKeepNamesAndVersionsInEachLayout(t *testing.T) {
	serveForks(t)
	checkout := folderWith(t, fork())
	for name, c := range map[string]struct {
		source   Source
		commands []string
		isRepeat bool
	}{
		"downloaded":      {},
		"vendor":          {commands: []string{"mod vendor"}},
		"workspace":       {commands: []string{"work init ."}, isRepeat: true},
		"replaced":        {commands: []string{"mod edit -replace " + forkPath + "=" + forkPath + "@v1.1.0", "mod tidy"}, isRepeat: true},
		"version":         {source: Source{Version: "v1.1.0"}, isRepeat: true},
		"checkout":        {source: Source{Checkout: checkout}},
		"debug":           {source: Source{Debug: true}, isRepeat: true},
		"cover":           {source: Source{Cover: true}},
		"cover in vendor": {source: Source{Cover: true}, commands: []string{"mod vendor"}, isRepeat: true},
	} {
		if c.isRepeat && !testlevel.WithRepeats() {
			continue
		}
		t.Run(name, func(t *testing.T) {
			s := c.source
			s.Module, s.Dir = forkPath, moduleThatUses(t, forkPath, "raft.NewRaft()", append([]string{getFork}, c.commands...)...)
			plain := mustBuild(t, s)
			s.RaftHooks = true
			hooked := mustBuild(t, s)
			want := program.RaftLibrary{Path: forkPath, Version: plain.Version, Reports: true, Misfit: "its Raft.runFSM differs from that of the known releases"}
			if !slices.Equal(hooked.Raft, []program.RaftLibrary{want}) || hooked.Version != plain.Version {
				t.Errorf("version %q has %+v, want %+v", hooked.Version, hooked.Raft, want)
			}
			if code, _ := os.ReadFile(hooked.Path); !bytes.Contains(code, []byte("raft.simReport")) {
				t.Error("the program has no hook")
			}
			if got, want := outputOf(t, hooked), outputOf(t, plain); got != want {
				t.Errorf("a stack has %s, want %s", got, want)
			}
		})
	}
}

func TestALibraryThatModulesTxtLacksIsKnown(t *testing.T) {
	serveForks(t)
	dir := moduleThatUses(t, forkPath, "raft.NewRaft()", getFork, "mod vendor", "mod edit -go=1.22 -droprequire="+forkPath)
	if err := os.WriteFile(dir+"/vendor/modules.txt", nil, 0o644); err != nil {
		t.Fatal(err)
	}
	e := mustBuild(t, Source{Dir: dir, RaftHooks: true})
	if _, isListed := e.Packages[forkPath]; !e.Hooked || !isListed {
		t.Errorf("the build gives %+v", e)
	}
}

func TestALibraryThatDoesNotFitStaysUnchanged(t *testing.T) {
	serveForks(t)
	dir := moduleThatUses(t, forkPath, "raft.NewRaft()", getFork)
	for version, misfit := range map[string]string{"v1.2.0": "takeSnapshot", "v1.3.0": "does not compile"} {
		s := Source{Dir: dir, Module: forkPath, Version: version}
		plain := mustBuild(t, s)
		s.RaftHooks = true
		e := mustBuild(t, s)
		if e.Hash != plain.Hash || e.Hooked || len(e.Raft) != 1 || e.Raft[0].Reports || !strings.Contains(e.Raft[0].Misfit, misfit) {
			t.Errorf("%s gives %+v", version, e)
		}
	}
}

func TestALibraryWithoutANodeIsNotListed(t *testing.T) {
	serveForks(t)
	if e := mustBuild(t, Source{Dir: moduleThatUses(t, forkPath, "print(new(raft.Raft))", getFork), RaftHooks: true}); e.Raft != nil {
		t.Errorf("got %+v", e.Raft)
	}
}

func TestHooksFitTheReleases(t *testing.T) {
	if !testlevel.Night() {
		t.Skip("this test downloads and compiles many releases")
	}
	const oldMetrics, oldProtobuf = "github.com/armon/go-metrics@v0.4.1", "github.com/golang/protobuf@v1.5.4"
	for _, c := range []struct{ module, folder, function, versions, with string }{
		{module: "github.com/hashicorp/raft", function: "raft.NewRaft", versions: "v0.1.0 v1.0.0", with: oldMetrics + " github.com/hashicorp/go-msgpack@v0.5.5"},
		{module: "github.com/hashicorp/raft", function: "raft.NewRaft", versions: "v1.1.2 v1.3.11 v1.5.0 v1.7.3 v1.8.0"},
		{module: "github.com/coreos/etcd", folder: "raft", function: "raft.StartNode", versions: "v3.2.32+incompatible v3.3.27+incompatible", with: oldProtobuf + " github.com/gogo/protobuf@v1.3.2"},
		{module: "go.etcd.io/etcd", folder: "raft", function: "raft.StartNode", versions: "v0.5.0-alpha.5.0.20200910180754-dd1b699fc489"},
		{module: "go.etcd.io/etcd/raft/v3", function: "raft.StartNode", versions: "v3.5.12"},
		{module: "go.etcd.io/raft/v3", function: "raft.StartNode", versions: "v3.6.0 v3.7.0"},
		{module: "github.com/lni/dragonboat/v3", function: "(*raft.NodeHost).StartCluster", versions: "v3.3.5 v3.3.8"},
		{module: "github.com/lni/dragonboat/v4", function: "(*raft.NodeHost).StartReplica", versions: "v4.0.0-20221229082114-168790480b9e"},
	} {
		for version := range strings.FieldsSeq(c.versions) {
			t.Run(c.module+"@"+version, func(t *testing.T) {
				want := program.RaftLibrary{Path: filepath.Join(c.module, c.folder), Version: version, Reports: true, Frequent: !strings.Contains(c.module, "dragonboat")}
				dir := moduleThatUses(t, want.Path, "print("+c.function+")", "mod edit -require "+strings.Join(strings.Fields(c.module+"@"+version+" "+c.with), " -require "), "list -mod=mod -deps")
				if e := mustBuild(t, Source{Dir: dir, RaftHooks: true}); !slices.Equal(e.Raft, []program.RaftLibrary{want}) {
					t.Errorf("got %+v, want %+v", e.Raft, want)
				}
			})
		}
	}
}
