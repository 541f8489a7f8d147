package cluster

// This file adds the events that only the bug report of an exported folder needs. They do not change the run.

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/run/origin"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/journal"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

func (n *node) noteCommand(b *native.Binary, c native.Config) {
	w := n.world
	if machinecopy.Of(w.stage.Events) == nil {
		return
	}
	var files []string
	for _, f := range n.filesOfTable() {
		files = append(files, f.Path)
	}
	args := slices.Concat([]string{cmp.Or(b.Binary, n.role.Name)}, c.Args[1:])
	w.stage.Events.Add(n.Proc, kind.Command, "", "args", args, "env", c.Env[:len(n.role.Env)], "files", files,
		"address", clusterfile.AddressOf(n.Proc).String(), "versions", n.versionsOf(b), "delay", w.config.Network.Delay, "sync", w.config.Disk.SyncLatency)
}

// versionsOf names a program, and what it is built from. It returns nil for the built-in client.
func (n *node) versionsOf(b *native.Binary) []string {
	if n.role.Requests != nil {
		return nil
	}
	var from origin.Origin
	if n.role == n.world.file.UnderTest()[0] && n.source() == 0 {
		from = n.world.system.Origin()
	}
	return journal.Versions(b, n.role.Builds[n.source()], from)
}

func (w *world) noteRequest(client sim.ProcID, op *history.Operation) {
	if machinecopy.Of(w.stage.Events) == nil {
		return
	}
	o := requests.Asked{Client: op.Client, Number: int(op.Number), Name: op.Name, Server: op.Server, Key: op.Key, Value: op.Value, Old: op.Old}
	n := w.node(client)
	var text string
	if c := n.role.Requests; c != nil && c.Operator == nil {
		r := c.Operations[o.Name]
		if o.Name == "cas" && o.Old == "" && c.Create != nil {
			r = *c.Create
		}
		text = n.wholeRequest(c, r, o)
		for i := 0; o.Number == 1 && i < len(c.Setup); i++ {
			w.stage.Events.Add(client, kind.Setup, "", "server", o.Server, "request", n.wholeRequest(c, c.Setup[i], o))
		}
	}
	w.stage.Events.Add(client, kind.Request, "", "number", o.Number, "name", o.Name, "server", o.Server, "request", text,
		"operator", n.role.Requests != nil && n.role.Requests.Operator != nil)
}

func (n *node) wholeRequest(c *clusterfile.RequestClient, r requests.Request, o requests.Asked) string {
	t := n.tableOf(c, func(*node) bool { return true })
	t.Values, _ = c.ValuesWithSetup(n.place(), r) // without them, the request keeps its placeholders
	return t.WholeRequest(r, o)
}

func (n *node) noteSetup(s *clusterfile.Step) {
	switch events := n.world.stage.Events; {
	case machinecopy.Of(events) == nil:
	case s.Client != nil:
		server := stage.NameOf(cmp.Or(s.To, n.Proc))
		events.Add(n.Proc, kind.Setup, "", "server", server, "request", n.wholeRequest(s.Client, s.Request, requests.Asked{}))
	default:
		program := cmp.Or(n.binaryOf(s).Binary, s.Package, n.role.Name)
		env := n.envOfStep(s)
		slices.Reverse(env) // of two with one name, a shell takes the last
		events.Add(n.Proc, kind.Setup, "", "args", append([]string{program}, n.expandAll(s.Args)...), "env", env)
	}
}
