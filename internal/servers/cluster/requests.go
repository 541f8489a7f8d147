package cluster

import (
	"encoding/json"
	"fmt"

	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios/stage"
)

// installRequests gives a client its table, with the servers and the settings of the run.
func (n *node) installRequests() {
	w, t := n.world, n.role.Requests.Table
	if n.Proc == workload.Inspector {
		t.Operations = map[string]requests.Request{clusterfile.KeyInspect: n.role.Inspection.Request}
	}
	t.Settings = make(map[string]string)
	for i, s := range w.file.Settings {
		t.Settings[s.Name] = w.values[i]
	}
	for _, s := range w.servers() {
		t.Servers = append(t.Servers, requests.Server{
			Name: stage.NameOf(s.Proc), Address: clusterfile.AddressOf(s.Proc).String(), Port: s.expand(n.role.Requests.Port), Asked: n.asks(s),
		})
	}
	text, _ := json.Marshal(t) // the type allows no error
	if errno := n.files.Put(requests.TablePath, text, 0o600); errno != 0 {
		w.fail(n.Proc, fmt.Errorf("the file %s cannot be written: %v", requests.TablePath, errno))
	}
}
