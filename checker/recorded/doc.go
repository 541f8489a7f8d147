// Package recorded reads histories that other programs have written, and judges them with
// [raftsim/checker]. docs/reference/recorded-histories.md describes the formats for their users.
//
// # Formats
//
// In JSON lines, each line is an operation. Without end its outcome is unknown:
//
//	{"client": 1, "op": "put", "key": "x", "value": "a", "start": 10, "end": 25}
//	{"client": 1, "op": "cas", "key": "x", "old": "a", "value": "b", "start": 40}
//
// In the histories of Jepsen, two events stand for an operation. They are maps in EDN or JSON, or
// lines of a log:
//
//	{:process 0, :type :invoke, :f :write, :value 3, :time 10}
//	INFO  jepsen.util - 0	:ok	:write	3
//
// # How a file is read
//
// Each format has a reader that only makes entries (entry.go, log.go). The values of an entry keep
// their type and structure. All later steps are the same for all formats, so one history has one
// verdict:
//
//  1. builder.go pairs the events;
//  2. keys.go finds the keys;
//  3. outcome.go finds the outcome of each operation, and what it wrote and saw;
//  4. order.go decides between the times and the order of the lines;
//  5. content.go and lock.go turn values into the texts that the checker compares.
//
// A step that can read the file in two ways takes the way of its [Choice] in [Options], or else the
// one that fits the file. It records a [Reading]. So does a step that leaves out a field.
//
// Histories of transactions take a shorter way (transactions.go), which never holds the whole file.
package recorded
