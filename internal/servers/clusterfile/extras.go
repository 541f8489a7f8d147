package clusterfile

// This file connects the keys for positions, watches, transactions and leases: see requests.Extras.

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

// extraKeys are those that only the request of an operation can have.
var extraKeys = new(keySet)

// readExtras reads them from the table of the request for an operation.
func (c *RequestClient) readExtras(t table, operation string, r *requests.Request) {
	c.readWatch(t, operation, r)
	c.readTransaction(t, operation, r)
	c.readPositions(t, operation, r)
	c.checkQueue(t, operation, *r)
}

// sampleInputs returns the placeholders of requests.Inputs that the request for an operation can have, with sample values.
func (c *RequestClient) sampleInputs(operation string) map[string]string {
	all := map[string]string{}
	if operation == "acquire" || operation == workplan.Renew {
		all = workplan.TTLInputs(time.Second)
	}
	if c.isWatch(operation) {
		all[requests.From], all[requests.After] = "2", "1"
	}
	c.addTransactionSamples(operation, all)
	if slices.Contains(c.unjudged, operation) {
		all[workplan.RecentPosition] = "1"
	}
	return all
}

// readOperation is readRequest for an operation, or for the key create.
func (c *RequestClient) readOperation(client table, name string, result requests.Result) requests.Request {
	t := requestTable(client, name, client.value(name))
	requestForm.check(t)
	r := c.requestIn(t, client, name, result)
	c.readExtras(t, name, &r)
	inputs := c.sampleInputs(name)
	hasInput := slices.ContainsFunc(r.Placeholders(), func(name string) bool { return inputs[name] != "" })
	if hasInput || c.isOptional(name) || !reflect.ValueOf(r.Extras).IsZero() {
		c.Extended = true
	}
	return r
}

// isOptional reports whether an operation is one of workplan.OptionalOperationsOf, and not an unjudged one with such a name.
func (c *RequestClient) isOptional(name string) bool { return slices.Contains(c.optional, name) }

// optionalOperations returns RequestClient.optional, which all clients share.
func (f *File) optionalOperations() []string {
	for _, r := range f.Clients {
		if r.Requests != nil {
			return r.Requests.optional
		}
	}
	return nil
}

// optionalOperations returns those of the model whose names the file does not use for unjudged operations.
func optionalOperations(file table) map[string]workplan.Answer {
	load := keyWorkload.read(file)
	taken := load.table(keyUnjudged.name).keys()
	for _, client := range keyClients.read(file) {
		taken = slices.Concat(taken, keyReserved.read(client), keyClientFinal.read(client))
	}
	all := workplan.OptionalOperationsOf(modelOf(file))
	maps.DeleteFunc(all, func(name string, _ workplan.Answer) bool {
		return slices.Contains(taken, name) && !load.table(keyOperations.name).has(name)
	})
	return all
}
