package clusterfile

import (
	"cmp"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
)

var (
	keyPositions = declare(workloadKeys, "positions", aWordOfWorkload("store", "key", "key-until-delete"), about{
		doc:     "Whether positions count for the whole store, for each key, or for each key until it is deleted.",
		example: `"store"`,
	})
	keyOwnPosition = declare(extraKeys, "position", aTrimmedText(), about{
		doc:     "The field with the revision, offset, id or token of this write, or of the value that was read.",
		example: `"header:ETag"`,
	})
	keyCurrentPosition = declare(extraKeys, "current_position", aTrimmedText(), about{
		doc:     "The field with the position that the server has reached.",
		example: `"header.revision"`,
	})
)

func (c *RequestClient) readPositions(t table, operation string, r *requests.Request) {
	r.Extras.Position = c.readPlace(t, keyOwnPosition)
	r.Extras.CurrentPosition = c.readPlace(t, keyCurrentPosition)
	if operation == workload.Next && c.isOptional(operation) {
		r.Extras.Position = cmp.Or(r.Extras.Position, r.Field, ".")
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
