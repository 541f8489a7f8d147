package clusterfile

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
)

// KeyInspect is the key of a client that asks servers for their state.
const KeyInspect = "inspect"

// Inspection is the value of that key.
type Inspection struct {
	Operation        string
	Request          requests.Request // of a client with requests
	position, digest string           // the fields of its answer
}

// readInspection returns nil if the table of a client lacks the key.
func (f *File) readInspection(file, t table, client *RequestClient) *Inspection {
	if !t.has(KeyInspect) || client != nil && slices.Contains(operationNames(file, t), KeyInspect) {
		return nil
	}
	if f.Inspector() != nil {
		t.fail(KeyInspect, "an earlier table has this key: keep it in only one")
	}
	if client == nil {
		name, _ := t.value(KeyInspect).(string)
		if strings.TrimSpace(name) == "" {
			t.fail(KeyInspect, `must name an operation of the client program that returns a simclient.State, like "inspect"`)
		}
		return &Inspection{Operation: strings.TrimSpace(name)}
	}
	values, _ := t.value(KeyInspect).(map[string]any)
	i := &Inspection{Operation: KeyInspect}
	i.position, _ = values["position"].(string)
	i.digest, _ = values["digest"].(string)
	if i.position == "" || i.digest == "" {
		t.fail(KeyInspect, `must have a request and two fields of its answer, like { request = "GET /status", position = "index", digest = "hash" }`)
	}
	values = maps.Clone(values)
	delete(values, "position")
	delete(values, "digest")
	i.Request = client.readRequest(t, KeyInspect, values, requests.Value)
	return i
}

// Inspector returns the role with the key, or nil.
func (f *File) Inspector() *Role {
	if at := slices.IndexFunc(f.Roles, func(r *Role) bool { return r.Inspection != nil }); at >= 0 {
		return f.Roles[at]
	}
	return nil
}

// Read is a workload.Inspection.Read.
func (i *Inspection) Read(answer string) (workload.State, error) {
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
