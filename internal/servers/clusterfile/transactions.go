package clusterfile

import (
	"slices"
	"strings"

	"raftsim/internal/check/txn"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

var (
	keyIsolation = declare(workloadKeys, "isolation", aWordOfWorkload(txn.LevelNames()...), about{
		doc:     "The isolation level of [transactions and listings](../servers/transactions.md).",
		example: `"snapshot"`, otherwise: "`\"strict-serializable\"`",
	})
	keyRowValue = declare(extraKeys, "row_value", aTrimmedText(), about{
		doc:     "Only for `scan` and `take`: the field of each row that has the value.",
		example: `"value"`, otherwise: "the whole row",
	})
	keyRowKey = declare(extraKeys, "row_key", aTrimmedText(), about{
		doc: "Only for `scan`, together with `row_value`: the field of each row that holds the key. The key may have a prefix, as in " +
			"`/test/k0`. Without `row_key`, raftsim usually cannot notice a value under the wrong key.",
		example: `"key"`,
	})
)

// placeholdersOfTransaction returns those that the request for an operation must send.
func (c *RequestClient) placeholdersOfTransaction(operation string) []string {
	switch {
	case !c.isOptional(operation):
	case operation == workplan.PutBoth:
		return []string{"key", "value", workplan.OtherKey, workplan.OtherValue}
	case operation == workplan.GetPut:
		return []string{"key", "value", workplan.OtherKey}
	}
	return nil
}

func (c *RequestClient) addTransactionSamples(operation string, samples map[string]string) {
	for name, sample := range map[string]string{workplan.OtherKey: "k0", workplan.OtherValue: "c1-1"} {
		if slices.Contains(c.placeholdersOfTransaction(operation), name) {
			samples[name] = sample
		}
	}
}

func (c *RequestClient) readTransaction(t table, operation string, r *requests.Request) {
	is := func(name string) bool { return operation == name && c.isOptional(name) }
	for _, name := range c.placeholdersOfTransaction(operation) {
		if !slices.Contains(r.Placeholders(), name) {
			keyRequest.fail(t, "must send ${%s}, in its request, body or headers", name)
		}
	}
	r.Extras.ReadsInTransaction = is(workplan.Scan) || is(workplan.GetPut)
	if commands := r.Multi(); c.Redis && commands != nil {
		checkMulti(t, operation, commands)
	}
	r.Extras.RowKey, r.Extras.RowValue = keyRowKey.read(t), keyRowValue.read(t)
	switch {
	case is(workplan.Txn):
		keyRequest.fail(t, "txn needs a client program: write the requests scan, put-both and get-put")
	case keyRowValue.in(t) && !is(workplan.Scan) && (r.Result != requests.Messages || keyRowKey.in(t)):
		keyRowValue.fail(t, "is only for the operation scan of the model kv, and without row_key for take: remove it")
	case keyRowKey.in(t) && r.Extras.RowValue == "":
		keyRowKey.fail(t, `needs the field with the value too, like row_value = "value"`)
	case !c.GRPC || !r.Extras.ReadsInTransaction:
	case r.Field == "":
		keyJSON.fail(t, `must name the field of the response that has the result, like json = "values"`)
	default:
		c.Types.useRead(*r)
	}
}

// scannedKeys returns the keys of a scan with MGET, whose values Redis sends in that order. c may be nil.
func (c *RequestClient) scannedKeys() []string {
	if c == nil || !c.Redis || !c.isOptional(workplan.Scan) {
		return nil
	}
	r := c.Operations[workplan.Scan]
	if len(r.Words) == 0 || !strings.EqualFold(r.Words[0], "MGET") || len(r.Placeholders()) > 0 {
		return nil
	}
	return r.Words[1:]
}

func checkMulti(t table, operation string, commands [][]string) {
	const example = `"MULTI; GET ${other}; SET ${key} ${value}; EXEC"`
	last := strings.Join(commands[len(commands)-1], " ")
	switch {
	case !slices.Contains([]string{workplan.Scan, workplan.PutBoth, workplan.GetPut}, operation):
		keyRequest.fail(t, "MULTI is only for scan, put-both and get-put: write one command")
	case len(commands[0]) > 1 || !strings.EqualFold(last, "EXEC"):
		keyRequest.fail(t, `must have "; " between its commands and end with EXEC, like %s`, example)
	case operation == workplan.GetPut && !slices.Contains(requests.Request{Words: commands[1]}.Placeholders(), workplan.OtherKey):
		keyRequest.fail(t, "must read ${other} first, like %s", example)
	}
}

// useRead adds the fields of a scan or a get-put to the last request.
func (types *Types) useRead(r requests.Request) {
	if len(types.Wanted.Calls) == 0 {
		return
	}
	last := &types.Wanted.Calls[len(types.Wanted.Calls)-1]
	last.IsText = !r.Base64
	if r.Extras.RowKey != "" {
		types.usePath(r.Field + ".0." + r.Extras.RowKey)
	}
	if r.Extras.RowValue != "" {
		last.Paths[0] = requests.PartsOf(r.Field + ".0." + r.Extras.RowValue)
	}
}

// usesKey reports whether a request sends its key, or selects it from a listing.
func usesKey(r requests.Request) bool {
	if r.Result != requests.Value && r.Result != requests.List {
		r.Field = ""
	}
	return slices.Contains(r.Placeholders(), "key")
}
