// Package kind names the kinds of events that all systems share, and their values. The comment of
// package scenarios/record has the same table for users. A value in brackets may be missing.
package kind

// Package stage writes these. Each step of the kernel begins with one event: Step, Delivered or Lost.
const (
	// Step: a process handles something other than a message. Values: what (timer, sync, restart,
	// last-operations, heal, faults-end, deadline or other), line (as in a trace).
	Step = "step"
	// Sent: a message leaves the process. Values: to, type, epoch (a term, or a client and its
	// operation), key (its subject in a seed file), arrives (a time; -1 if it does not leave).
	Sent = "sent"
	// Delivered: a message arrives. Its cause is the event Sent. Values: from, type, epoch, line,
	// content (the part of the line that describes its bytes), [again] (1 if it had waited for a pause).
	Delivered = "delivered"
	// Lost: a message does not reach the process. Its cause is the event Sent. Values: from, type,
	// epoch, why (fault, cut, queue, replaced or checksum), [line] (if it is a step).
	Lost = "lost"
	// Link: the link from the process is cut, or works again. Values: to, cut (1 or 0).
	Link = "link"
	// Fault: a disturbance strikes. It has no process. Values: name, class, line (as in a seed file),
	// strikes (a list of processes), timed (1 if it strikes between two steps), [for] (its duration),
	// [message] (1 if it strikes one message).
	Fault = "fault"
	// Ended: a process ends. Values: how (crash, power, panic, halt or removal).
	Ended = "ended"
	// Paused and Resumed: a machine stands still, and goes on. Values: [frozen] (1 if the packets of other servers come only after the pause).
	Paused  = "paused"
	Resumed = "resumed"
	// DiskLoss: a power loss has changed a file. Its cause is the event Ended. Values: file, had and
	// has (its bytes before and after; -1 if it does not exist), [damaged] (bytes that differ within has),
	// [from] and [to] (the offsets around the lost bytes), [written] and [last-written] (when these were written),
	// [synced] (when the file was last synced), [sync-failed] (a time), [syncing] and [mapped] (1 if a sync was under way,
	// and for stores to a mapping), [holds] (a list of clients' values that the file no longer has), [keys] (one for each),
	// [reverted] (1 if the damaged bytes only bring back the previous contents of the file), [undone] and [written-as] (see disk.Loss).
	DiskLoss = "disk-loss"
	// DiskCorrupted: a fault has changed synced bytes of a file, or made them unreadable. Values: as for DiskLoss.
	DiskCorrupted = "disk-corrupted"
	// DiskWiped: the machine gets an empty disk. Values: files and bytes (that it has lost), [holds], [keys].
	DiskWiped = "disk-wiped"
	// Violation: a judge finds a rule broken. Values: rule (the signature).
	Violation = "violation"
)

// A system writes these.
const (
	// Started: a process begins a life.
	Started = "started"
	// Panicked: the program fails by itself. Values: reason, stack, [race] (1 if stack has several stacks, each with a title).
	Panicked = "panicked"
	// Invoked: a client begins an operation. Values: number (from 1 for each client), what (in the
	// user's words: "set k0 17"), [key]. A bulk client adds asked (the server), and for a write bulk (1).
	// The event of its read comes with the response, and has began (the time of the request).
	Invoked = "invoked"
	// Handled: a server gets or answers an operation. Values: client (a process), number.
	Handled = "handled"
	// Failed: an attempt of a client fails, or gets no reply in time. Values: number, error, [server].
	Failed = "failed"
	// Completed: a client has its answer. Values: number, answer (in the user's words), [server].
	Completed = "completed"
	// Abandoned: a client gives up. Values: number, [failed] (1 if the operation had no effect; otherwise its outcome is unknown).
	Abandoned = "abandoned"
	// Waits: at a standstill, the process waits for another one. Values: for (a process; "" if it is
	// not known), [since] (a time), [stack]. The text says for what.
	Waits = "waits"
	// Log: the program writes a line. The text is that line. Values: [like] (equal for lines of one kind).
	Log = "log"
	// State: the state of a process from now on. The text is its short form: "leads term 3". Values:
	// status (up, down, paused, gone or spare), [kind] (the name of its table in cluster.toml), and any others. Tools draw these if they are there:
	// role (leader, candidate, asks, follower), term, vote, leader (processes), commit, durable, applied,
	// first and last (indexes of the log), terms (a list of pairs: the index from which a term holds, and
	// the term), snapshot (its index), voters, outgoing, learners (lists of processes), changes (a list of
	// the indexes of entries that change the membership), ahead (of its clock, in ms), syncs (under way).
	State = "state"
	// Inspected: a client has asked the server for its state. Values: part, position and digest, or else error.
	Inspected = "inspected"
	// Differed: the server has another state than other servers at one position. Values: part, position, digest,
	// seen (when it showed that state), since (when it last agreed with another server; 0 if it never did), others
	// (a list of processes), theirs (their digest), odd (1 if it is the odd one; 0 if the others may as well be).
	Differed = "differed"
	// Anomaly: a sentence of the proof that transactions violate their isolation level. Values: name (the mark of the finding).
	Anomaly = "anomaly"
	// Passes: a goroutine of a Go test passes a place during a delay. Values: line (of that delay), place, object (the address of
	// its lock or channel, or 0), near (1 in the package of the delay), own (1 for the delayed goroutine, also after the delay),
	// wakes (1 if a sleep or a timeout of a test ends), incidental (1 inside package testing, logging or output).
	Passes = "passes"
	// Order: a Go test without delays fails. Values: reason (the detail of the violation), passages (their number so far), before
	// (some of the last ones, as sentences), whole (these and the incidental ones), late (one after the failure, or "").
	// A second event can add the late one.
	Order = "order"
	// Situation: a rare situation occurs. Values: name, [milestone] (as a program has reported it). The text describes it.
	Situation = "situation"
	// Told: anything else. A redirect that a client has followed has the values number, server and redirect.
	// After the fault of a failed sync, the value unsynced names its file.
	Told = "told"
)

// These are the kinds in Summary.Given.
const (
	// Line: a line of the case. Values: name, class, line, traced (1 if events of the kind Fault show it).
	Line = "line"
	// Option: an option without its default. Values: key, value, default. The text is its documentation.
	Option = "option"
)
