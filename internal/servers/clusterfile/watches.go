package clusterfile

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

var (
	keyWatches = declare(workloadKeys, "watches", aWordOfWorkload(workplan.EveryChange, workplan.NewestChange), about{
		doc:     "Whether a watch sends every change, or may skip to the newest change of a key.",
		example: `"newest-change"`, otherwise: "`\"every-change\"`",
	})
	keyWatchRepeats = declare(workloadKeys, "watch_repeats", aFlag(), about{
		doc:     "With `true`, a watch may send an event again, also one from before its start. A blocking query does that when it times out.",
		example: "true",
	})

	watchKeys = new(keySet)

	keyEvents = declare(watchKeys, "events", aTrimmedText(), about{
		doc: "The field of each message that holds the list of events.", example: `"result.events"`, otherwise: "the whole message",
	})
	keyEventKey = declare(watchKeys, "event_key", aTrimmedText(), about{
		doc: "The field of each event that holds the changed key.", example: `"kv.key"`, otherwise: "the `${key}` of the request",
	})
	keyEventValue = declare(watchKeys, "event_value", aTrimmedText(), about{
		doc: "Required. The field of each event that holds the new value.", example: `"kv.value"`,
	})
	keyEventPosition = declare(watchKeys, "event_position", aTrimmedText(), about{
		doc: "Required. The field of each event that holds the position of the change, such as its revision.", example: `"sse:id"`,
	})
	keyDeleted = declare(watchKeys, "deleted", aTrimmedText(), about{
		doc: "The client treats an event that contains this text as a delete. For server-sent events, you can give the event type " +
			"instead.", example: `"DELETED"`, otherwise: "a delete has no value",
	})
	keyHeartbeats = declare(watchKeys, string(requests.Heartbeat), aList(), about{
		doc: "The client ignores a message that contains one of these texts. For server-sent events, you can give event types " +
			"instead.", example: `["BOOKMARK"]`,
	})
	keyKeyPrefix = declare(watchKeys, "key_prefix", aText(), about{
		doc: "The prefix of the keys in events. With `\"/test/\"`, an event for `/test/k0` is about the key `k0`.", example: `"/test/"`,
	})
	_ = declare(watchKeys, string(requests.Compacted), aRule(), about{
		doc: "With such a response or message, the server refuses a watch because it has already compacted the requested position. " +
			"That is not a violation.", example: "[410]",
	})
)

func (c *RequestClient) isWatch(operation string) bool {
	return operation == workplan.Watch && c.isOptional(operation)
}

func (c *RequestClient) readWatch(t table, operation string, r *requests.Request) {
	if !c.isWatch(operation) {
		refuseKeys(t, "is only for the operation watch of the model kv, if that is not under unjudged", watchKeys.keys...)
		return
	}
	refuseKeys(t, "is not for a watch: name its fields with events, event_key, event_value and event_position",
		append([]*declaration{keyJSON.declaration, keyValueVersion.declaration}, extraKeys.keys...)...)
	sent := r.Placeholders()
	fields := &requests.EventFields{
		List: keyEvents.read(t), Key: keyEventKey.read(t), Value: keyEventValue.read(t), Position: keyEventPosition.read(t),
		Deleted: keyDeleted.read(t), KeyPrefix: keyKeyPrefix.read(t), OneKey: slices.Contains(sent, "key"),
	}
	r.Extras.Events = fields
	r.Rules = append(c.readRules(t, requests.Compacted), r.Rules...)
	heartbeats := keyHeartbeats.read(t)
	for _, part := range heartbeats {
		r.Rules = append(r.Rules, requests.Rule{Means: requests.Heartbeat, Part: part})
	}
	switch {
	case c.Redis:
		keyRequest.fail(t, "a watch needs HTTP, gRPC or a client program")
	case asksForUpgrade(r):
		keyRequest.fail(t, "has the header Upgrade, but the built-in client has no WebSockets: watch from a client program")
	case slices.Contains(heartbeats, ""):
		keyHeartbeats.fail(t, `has an empty text, which is in all messages: name a part of a heartbeat, like "BOOKMARK"`)
	case strings.HasPrefix(fields.Position, requests.HeaderPrefix):
		keyEventPosition.fail(t, `cannot be a header, because each event needs its own position: name a field, like "revision"`)
	case !slices.Contains(sent, requests.From) && !slices.Contains(sent, requests.After):
		keyRequest.fail(t, "must send ${from}, the first position that the watch wants, or ${after}, the one before it; "+
			"raftsim cannot tell which events a feed owes if that can only start now")
	case fields.Key == "" && !fields.OneKey:
		keyEventKey.fail(t, `must name the field of an event that has its key, like "key", unless the request sends ${key}`)
	case fields.Value == "":
		keyEventValue.fail(t, `must name the field of an event that has its value, like "value"`)
	case fields.Position == "":
		keyEventPosition.fail(t, `must name the field of an event that has its position, like "revision"`)
	case c.GRPC && t.err == nil:
		c.Types.useEvents(fields)
	}
}

func asksForUpgrade(r *requests.Request) bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(r.Headers)), func(name string) bool { return strings.EqualFold(name, "Upgrade") })
}

func refuseKeys(t table, why string, keys ...*declaration) {
	for _, d := range keys {
		if d.in(t) {
			d.fail(t, "%s", why)
		}
	}
}

// useEvents adds the fields of events to the last request.
func (types *Types) useEvents(fields *requests.EventFields) {
	types.Wanted.Calls[len(types.Wanted.Calls)-1].IsWatch = true
	for _, place := range []string{fields.Key, fields.Value, fields.Position} {
		path, isOfMessage := strings.CutPrefix(place, requests.MessagePrefix)
		if !isOfMessage && fields.List != "" {
			path = fields.List + ".0." + path
		}
		types.usePath(path)
	}
}

// checkWatch refuses a watch of all keys whose positions count for each key. c may be nil.
func (c *RequestClient) checkWatch(load, client table) {
	if c == nil {
		return
	}
	fields := c.Operations[workplan.Watch].Extras.Events
	isOfStore := strings.EqualFold(strings.TrimSpace(keyPositions.read(load)), "store")
	if fields != nil && !fields.OneKey && !isOfStore {
		client.fail(workplan.Watch, `watches all keys, so [workload] needs positions = "store"; for one key, send ${key}`)
	}
}
