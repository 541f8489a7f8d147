package clusterfile

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

var (
	keyVisibility = declare(workloadKeys, "visibility_timeout", aDuration(time.Millisecond, 10*time.Minute), about{
		doc:     "Required for a [queue](../servers/queues.md) with `ack`: the time after which a message without its `ack` is delivered again.",
		example: `"2s"`, otherwise: "a `take` removes its message",
	})
	keyOrdered = declare(workloadKeys, "ordered", aFlag().or(false), about{
		doc:     "Only for the model `queue`: the first deliveries of messages have the order of their enqueues.",
		example: "true",
	})
	keyExactlyOnce = declare(workloadKeys, "exactly_once", aFlag().or(false), about{
		doc: "Only for the model `queue`: each message is delivered once. With `ack`, it comes back only after `visibility_timeout`, and " +
			"the server refuses an `ack` that comes too late to remove it.",
		example: "true",
	})
	keyBatch = declare(workloadKeys, "batch", aNumber(1, 100_000), about{
		doc:     "Only for the model `queue`: the most messages that one `take` returns. A `take` without a response may have got that many.",
		example: "10", otherwise: "1",
	})
)

func readQueue(t table) workplan.Queue {
	return workplan.Queue{Visibility: keyVisibility.read(t), Ordered: keyOrdered.read(t), ExactlyOnce: keyExactlyOnce.read(t), Batch: int(keyBatch.read(t))}
}

// isAck tells the request of the model queue from an unjudged one with the same name.
func isAck(operation string, r requests.Request) bool {
	return operation == workplan.Ack && r.Result == requests.Truth
}

// receiptsOf returns the placeholders of an ack that stand for fields of a delivery.
func receiptsOf(operation string, r requests.Request) []string {
	return slices.DeleteFunc(r.Placeholders(), func(name string) bool {
		word, _, _ := strings.Cut(name, " ")
		return word != requests.Receipt || !isAck(operation, r)
	})
}

func (c *RequestClient) checkQueue(t table, operation string, r requests.Request) {
	receipts := receiptsOf(operation, r)
	namesMessage := len(receipts) > 0 || slices.Contains(r.Placeholders(), "value")
	switch {
	case isAck(operation, r) && (!namesMessage || slices.Contains(receipts, requests.Receipt)):
		keyRequest.fail(t, "must send ${value}, or a field of the response to take, like ${receipt id}")
	case r.Result != requests.Messages || !c.GRPC:
	case r.Field == "":
		keyJSON.fail(t, `must name the field of the response that has the message, like json = "body"`)
	default:
		c.Types.useRead(r)
	}
}

// checkBulkQueues refuses bulk writes that could go to the only queue. No read can tell, because a take changes the queue.
func (f *File) checkBulkQueues(t table) {
	if f.Plan != nil && f.Plan.IsQueue() && f.Plan.Keys == 1 && f.AsksForBulkWrites() {
		keyBulkWrites.fail(t, "needs further queues: remove it, or raise keys under [workload]")
	}
}
