package cluster

// The key inspect of a [[client]] gives runs an inspector, see package workload. Only a case with the line
// "inspections" has it, so that earlier cases keep their runs.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

const keyInspect = "inspect"

// inspection is the value of that key.
type inspection struct {
	operation        string
	request          requests.Request // of a client with requests
	position, digest string           // the fields of its answer
}

// readInspection returns nil if the table of a client lacks the key.
func (f *File) readInspection(file, t table, client *requestClient) *inspection {
	if !t.has(keyInspect) || client != nil && slices.Contains(operationNames(file, t), keyInspect) {
		return nil
	}
	if f.inspector() != nil {
		t.fail(keyInspect, "an earlier table has this key: keep it in only one")
	}
	if client == nil {
		name, _ := t.value(keyInspect).(string)
		if strings.TrimSpace(name) == "" {
			t.fail(keyInspect, `must name an operation of the client program that returns a simclient.State, like "inspect"`)
		}
		return &inspection{operation: strings.TrimSpace(name)}
	}
	values, _ := t.value(keyInspect).(map[string]any)
	i := &inspection{operation: keyInspect}
	i.position, _ = values["position"].(string)
	i.digest, _ = values["digest"].(string)
	if i.position == "" || i.digest == "" {
		t.fail(keyInspect, `must have a request and two fields of its answer, like { request = "GET /status", position = "index", digest = "hash" }`)
	}
	values = maps.Clone(values)
	delete(values, "position")
	delete(values, "digest")
	i.request = client.readRequest(t, keyInspect, values, requests.Value)
	return i
}

// inspector returns the role with the key, or nil.
func (f *File) inspector() *role {
	if at := slices.IndexFunc(f.roles, func(r *role) bool { return r.inspection != nil }); at >= 0 {
		return f.roles[at]
	}
	return nil
}

// read is a workload.Inspection.Read.
func (i *inspection) read(answer string) (workload.State, error) {
	if answer == "" {
		return workload.State{}, errors.New("the answer is empty, or counts as missing, like the status 404")
	}
	number, _ := requests.FieldOf(answer, i.position)
	position, err := strconv.ParseUint(number, 10, 64)
	digest, found := requests.FieldOf(answer, i.digest)
	if err != nil || !found {
		return workload.State{}, fmt.Errorf("the key inspect needs a number in %s, and the field %s, but the answer is %.100q", i.position, i.digest, answer)
	}
	return workload.State{Position: position, Digest: digest}, nil
}

// addInspector returns nil if the run has no inspections.
func (w *world) addInspector() *workload.Inspection {
	r := w.file.inspector()
	if r == nil || !w.askFlag(purposeInspections) {
		return nil
	}
	w.addNode(workload.Inspector)
	w.stage.Clients = w.stage.Clients[:w.config.Plan.Clients] // so that no fault cuts it off
	how := &workload.Inspection{Operation: r.inspection.operation, Every: w.file.timeout, Life: w.lifeToInspect}
	how.Covers = func(server sim.ProcID) bool { return w.node(workload.Inspector).asks(w.node(server)) }
	if r.requests != nil {
		how.Read = r.inspection.read
	}
	return how
}

// lifeToInspect is a workload.Inspection.Life.
func (w *world) lifeToInspect(server sim.ProcID) uint64 {
	n := w.node(server)
	if !n.mayRun() || n.retired || !w.node(workload.Inspector).asks(n) {
		return 0
	}
	return n.lives
}
