package clusterfile

import (
	"strings"
	"testing"
)

func TestWrongKeyFormed(t *testing.T) {
	const file = "version = 1\n[[server]]\npackage = '.'\n#server\n[[client]]\nhttp = 80\nget = 'GET /${key}'\nput = 'PUT /${key}/${value}'\n#client\n"
	for _, c := range []struct{ at, line, want string }{
		{at: "#server", line: "formed = { answer = 'get' }", want: ":4: "},
		{at: "#server", line: "formed = 'ready'", want: ":4: "},
		{at: "#server", line: "formed = { log = '${nmae}' }", want: ":4: "},
		{at: "#server", line: "formed = { log = '${on n9 ready}' }", want: ":4: server.formed: the text is empty"},
		{at: "#server", line: "formed = { log = '${later ready}' }", want: ":4: server.formed: the text is empty"},
		{at: "#server", line: "formed = { each = true }", want: "put the key into a [[client]]"},
		{at: "#client", line: "formed = { log = 'ready' }", want: "put the key into a [[server]]"},
		{at: "#client", line: "formed = { answer = 'status' }", want: "needs a request for the operation status"},
		{at: "#client", line: "formed = { answer = 'cas' }", want: ":9: client.formed has \"cas\""},
		{at: "#client", line: "formed = { request = 'GET /', okay = [200] }", want: ":9: "},
	} {
		_, err := Parse(FileName, []byte(strings.Replace(file, c.at, c.line, 1)), testFaults)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want an error with %q", c.line, err, c.want)
		}
	}
}
