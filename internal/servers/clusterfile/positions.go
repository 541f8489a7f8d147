package clusterfile

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

var (
	keyPositions = declare(workloadKeys, "positions", aWordOfWorkload("store", "key", "key-until-delete"), about{
		doc: "How the server counts its [positions](../servers/positions.md), such as revisions. With `store`, all keys share one " +
			"counter. With `key`, each key has its own counter. With `key-until-delete`, the counter of a key may also restart " +
			"after that key is deleted.",
		example: `"store"`,
	})
	keyOwnPosition = declare(extraKeys, "position", aTrimmedText(), about{
		doc: "The field of the response that holds a [position](../servers/positions.md): a revision, offset, id or fencing token. " +
			"For a write, it is the position of that write. For a read, it is the position of the write that stored the value.",
		example: `"header:ETag"`,
	})
	keyCurrentPosition = declare(extraKeys, "current_position", aTrimmedText(), about{
		doc:     "The field of the response that holds the newest position of the server, such as its current revision.",
		example: `"header.revision"`,
	})
)

func (c *RequestClient) readPositions(t table, operation string, r *requests.Request) {
	r.Extras.Position = c.readPlace(t, keyOwnPosition)
	r.Extras.CurrentPosition = c.readPlace(t, keyCurrentPosition)
	if operation != workplan.Next || !c.isOptional(operation) || keyOwnPosition.in(t) {
		return
	}
	r.Extras.Position, r.Field = cmp.Or(r.Field, "."), ""
	if c.GRPC && !keyJSON.in(t) {
		keyOwnPosition.fail(t, `must name the field of the response that has the id, like position = "id"`)
	}
}

// readPlace reads a key that says where a response has a number.
func (c *RequestClient) readPlace(t table, k key[string]) string {
	place := k.read(t)
	name, isHeader := strings.CutPrefix(place, requests.HeaderPrefix)
	switch {
	case !k.in(t):
	case name == "":
		k.fail(t, `must name a field like "header.revision" or a header like "header:ETag", or be "." for the whole response`)
	case isHeader && (c.Redis || c.GRPC):
		k.fail(t, `can name a header only with HTTP: name a field of the response, like "revision"`)
	case c.GRPC:
		c.Types.usePath(place)
	}
	return place
}

// positionRequests returns what the requests of a client do with positions. c may be nil.
func (c *RequestClient) positionRequests(load, client table) (p workplan.PositionRequests) {
	if c == nil {
		return p
	}
	for _, name := range slices.Sorted(maps.Keys(c.Operations)) {
		r := c.Operations[name]
		fields := positionFields(name, r)
		p.Fields = append(p.Fields, fields...)
		sends := slices.Contains(r.Placeholders(), workplan.RecentPosition)
		if sends {
			p.Senders = append(p.Senders, name)
		}
		if r.Extras.Events != nil {
			p.SendsAfter = slices.Contains(r.Placeholders(), requests.After)
		}
		usesCreate := c.Create != nil && (name == "cas" || r.HasVersion())
		switch {
		case name == workplan.Next && c.isOptional(name) && !slices.Contains(r.Placeholders(), "key"):
			p.SharesIDs = true
		case (sends || fields != nil) && !keyPositions.in(load):
			client.fail(name, `has a position, so [workload] must say what that counts for: add positions = "store" or "key"`)
		case usesCreate && len(fields) != len(positionFields(name, *c.Create)):
			keyCreate.fail(client, "replaces %s, so both or neither must have the keys position and current_position", name)
		}
	}
	return p
}

func positionFields(operation string, r requests.Request) (all []workplan.PositionField) {
	if place := r.Extras.Position; place != "" {
		all = append(all, workplan.PositionField{Operation: operation, Place: place})
	}
	if place := r.Extras.CurrentPosition; place != "" {
		all = append(all, workplan.PositionField{Operation: operation, Place: place, IsCurrent: true})
	}
	return all
}

// SendsVersions reports whether cas has ${version} as its only condition. Only then must versions be unique. c may be nil.
func (c *RequestClient) SendsVersions() bool {
	return c != nil && c.Operations["cas"].HasVersion() && !slices.Contains(c.Operations["cas"].Placeholders(), "old")
}
