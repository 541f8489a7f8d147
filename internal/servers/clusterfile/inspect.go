package clusterfile

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
)

// KeyInspect is the key of a client that asks servers for their state.
const KeyInspect = "inspect"

// Inspection is the value of that key.
type Inspection struct {
	Operation        string
	Request          requests.Request // of a client with requests
	position, digest string           // the fields of its answer
}

var (
	inspectKeys = new(keySet)
	inspectForm = requestFormWith("inspect", inspectKeys)

	keyInspect = declare(clientKeys, KeyInspect, anInspection(), about{
		doc: "raftsim asks each server for its state, and compares the replicas. Give the keys of a request, together with " +
			"`position` and `digest`. For a Go client, give the name of an operation that returns a `simclient.State`. Only one " +
			"`[[client]]` may have this key.",
		example: `{ request = "GET /status", position = "index", digest = "hash" }`,
	})
	keyPosition = declare(inspectKeys, "position", aText(), about{
		doc:     "Required. The field of the response with the position of the replica, such as its applied index.",
		example: `"index"`,
	})
	keyDigest = declare(inspectKeys, "digest", aText(), about{
		doc:     "Required. The field of the response with a hash of the state at that position.",
		example: `"hash"`,
	})
)

func anInspection() valueType[any] {
	either := tableOr(inspectForm, aText().schema)
	return typeOf(syntax{words: "table, or text", schema: either, forms: []*form{inspectForm}}, table.value)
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
		name, _ := keyInspect.read(t).(string)
		if strings.TrimSpace(name) == "" {
			t.fail(KeyInspect, `must name an operation of the client program that returns a simclient.State, like "inspect"`)
		}
		return &Inspection{Operation: strings.TrimSpace(name)}
	}
	values := requestTable(t, KeyInspect, keyInspect.read(t))
	inspectForm.check(values)
	i := &Inspection{Operation: KeyInspect, position: keyPosition.read(values), digest: keyDigest.read(values)}
	if i.position == "" || i.digest == "" {
		t.fail(KeyInspect, `must have a request and two fields of its response, like { request = "GET /status", position = "index", digest = "hash" }`)
	}
	i.Request = client.requestIn(values, t, KeyInspect, requests.Value)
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
func (i *Inspection) Read(answer string) (messages.State, error) {
	if answer == "" {
		return messages.State{}, errors.New("the answer is empty, or counts as missing, like the status 404")
	}
	number, _ := requests.FieldOf(answer, i.position)
	position, err := strconv.ParseUint(number, 10, 64)
	digest, found := requests.FieldOf(answer, i.digest)
	if err != nil || !found {
		return messages.State{}, fmt.Errorf("the key inspect needs a number in %s, and the field %s, but the answer is %.100q", i.position, i.digest, answer)
	}
	return messages.State{Position: position, Digest: digest}, nil
}
