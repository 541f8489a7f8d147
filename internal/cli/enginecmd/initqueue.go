package enginecmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

const (
	queueModel = `model = "queue"`

	queueClient = `# CHANGE to the requests of your server. See docs/servers/queues.md of raftsim, also for Redis and gRPC.
[[client]]
http = 8000
count = 3
enqueue = { request = "POST /queues/${key}", body = "${value}" }
take = { request = "POST /queues/${key}/take", json = "body" } # the field of the response that has the message
ack = "DELETE /queues/${key}/${receipt id}" # id is another field of that response
missing = [404] # an empty queue, or a refused ack; there are also no_effect and redirect`

	queueWorkload = `[workload]
` + queueModel + `
operations = { enqueue = 1, take = 1, ack = 1 } # if a take removes its message, delete ack and visibility_timeout
visibility_timeout = "2s" # CHANGE to the time after which a message without its ack comes back
ordered = false # true if your server promises the order of the enqueues
exactly_once = false # true if it promises one delivery, apart from those after visibility_timeout`
)

// forQueue returns a writer that replaces the requests and the workload of a key-value store.
func forQueue(write ownWriter) ownWriter {
	return func(cmd *cobra.Command, folder, server string, content []byte) error {
		text := withTable(string(content), "[[client]]", queueClient)
		return write(cmd, folder, server, []byte(withTable(text, "[workload]", queueWorkload)))
	}
}

// withTable replaces the paragraph of a template that has a header.
func withTable(template, header, table string) string {
	paragraphs := strings.Split(template, "\n\n")
	for i, paragraph := range paragraphs {
		if slices.Contains(strings.Split(paragraph, "\n"), header) {
			paragraphs[i] = table
		}
	}
	return strings.Join(paragraphs, "\n\n")
}
