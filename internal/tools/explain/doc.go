// Package explain says why a run breaks a rule: what the failure needs, what happened before it,
// what was promised, and which step broke the promise. It reads only the record of the run, so it
// works for every system.
//
// What happened is the causal past of the violation: the events that can have had a part in it. An
// event is in the past of a later one on the same process, and of the one that it caused: the
// arrival of a message, the end of a sync, a timer. A rule often compares two events on different
// servers, as when two servers win the same term. Then the past of both counts.
//
// Events are selected by their kinds and values. Their texts are only compared with each other, to
// find repetitions. Of a program's log lines, the numbers in them count too.
// A sentence states what the record shows. It never gives the reason for which a program has acted, or has not acted.
//
// For real servers, the text follows the odd server (odd.go): the one that an inspection has found to differ, or else
// those that faults have struck. It begins at the harm (harm.go), and follows the names in the violation through the logs of
// all servers (names.go). Lost files (disks.go) and log lines are ranked by rules of thumb, which also read words (chooselogs.go).
package explain
