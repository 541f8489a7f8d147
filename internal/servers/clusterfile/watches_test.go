package clusterfile

import (
	"strings"
	"testing"
)

func TestMistakesWithWatches(t *testing.T) {
	const file = `version = 1
server.package = '.'
workload.positions = 'store'
[[client]]
http = 1
get = 'GET /${key}'
put = { request = 'PUT /${key}/${value}', position = '.' }
watch = { request = 'GET /${from}', event_key = 'k', event_value = 'v', event_position = 'p' }
`
	for _, c := range []struct{ old, with, want string }{
		{"${from}", "", "must send ${from}"},
		{"event_key = 'k',", "", "that has its key"},
		{"'v'", "''", "that has its value"},
		{"event_position", "position", "is not for a watch"},
		{" position", " event_position", "only for the operation watch"},
		{"'store'", "'key'", "watches all keys"},
		{"${from}", "now", "can only start now"},
		{"'p'", "'header:Index'", "cannot be a header"},
		{"'p'", "'p', headers.upgrade = 'websocket'", "no WebSockets"},
		{"'p'", "'p', heartbeats = ['']", "empty"},
		{"'store'", "'store'\nworkload.watches = 'newest'", "must be every-change or newest-change"},
		{"http", "redis", "needs HTTP, gRPC"},
	} {
		_, err := Parse(FileName, []byte(strings.Replace(file, c.old, c.with, 1)), testFaults)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
