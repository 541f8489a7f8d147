package cluster

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/engine/linux/system"
	"raftsim/internal/run/stage"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/grpcclient"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

// installRequests gives a client its table, with the servers, the settings and the captured values of the run.
func (n *node) installRequests() {
	w, c := n.world, n.role.Requests
	t, all := n.tableOf(c, n.asks), c.Requests()
	if n.Proc == workplan.Inspector {
		t.Operations = map[string]requests.Request{clusterfile.KeyInspect: n.role.Inspection.Request}
		t.Extended = false
		all = append(all, n.role.Inspection.Request)
	}
	if c.Operator == nil {
		t.Values = n.valuesOf(c, all...)
	} else {
		for i, s := range w.servers() {
			t.Servers[i].Values = s.valuesOf(c, all...)
		}
	}
	n.putTable(c, t)
}

// installStep gives the machine of the steps the table for one request.
func (n *node) installStep(s *clusterfile.Step, server *node) {
	to := n.world.node(cmp.Or(s.To, server.Proc))
	t := n.tableOf(s.Client, func(other *node) bool { return other == to || s.When == clusterfile.Once && other.role == to.role })
	t.Step, t.Values = &requests.Step{Request: s.Request, Server: stage.NameOf(to.Proc), Timeout: s.Timeout}, server.valuesOf(s.Client, s.Request)
	n.putTable(s.Client, t)
}

func (n *node) tableOf(c *clusterfile.RequestClient, asks func(*node) bool) requests.Table {
	w, t := n.world, c.Table
	t.Settings = make(map[string]string)
	for i, s := range w.file.Settings {
		t.Settings[s.Name] = variables.Expand(w.values[i])
	}
	for _, s := range w.servers() {
		t.Servers = append(t.Servers, requests.Server{
			Name: stage.NameOf(s.Proc), Address: clusterfile.AddressOf(s.Proc).String(), Port: s.expand(c.Port), Asked: asks(s),
		})
	}
	if w.file.Certifies {
		own := clusterfile.CertificateOf(n.Proc)
		t.Certificate, t.PrivateKey = own.Certificate, own.PrivateKey
	}
	return t
}

func (n *node) valuesOf(c *clusterfile.RequestClient, all ...requests.Request) map[string]string {
	values, err := c.ValuesWithSetup(n.place(), all...)
	if err != nil {
		n.world.fail(n.Proc, err)
	}
	return values
}

func (n *node) putTable(c *clusterfile.RequestClient, t requests.Table) {
	files := []system.File{{Path: requests.TablePath, Text: t.Text(), Mode: 0o600}}
	if c.GRPC {
		files = append(files, system.File{Path: grpcclient.TypesPath, Text: n.world.system.TypesFile(c.Types), Mode: 0o600})
	}
	n.put(files)
}

// adviseOnCas names the usual mistakes of a file if a cas goes wrong without any fault.
func (w *world) adviseOnCas(all []checker.Violation) {
	at := slices.IndexFunc(w.file.Clients, func(r *clusterfile.Role) bool { return r.Requests != nil && r.Requests.Operations["cas"].Words != nil })
	if at < 0 || w.FaultsSoFar() > 0 {
		return
	}
	c := w.file.Clients[at].Requests
	_, deletes := c.Operations["delete"]
	byVersion := c.Operations["cas"].HasVersion()
	for i, v := range all {
		switch {
		case !judge.IsWrongCas(v):
		case byVersion && deletes:
			all[i].Detail += ". A key must never have one version twice, and version 0 must mean that it has no value, also after a delete"
		case !byVersion && c.Create == nil:
			all[i].Detail += ". A cas that expects no value sends an empty ${old}. If the server needs another request for that, add it to [[client]] as create"
		}
	}
}
