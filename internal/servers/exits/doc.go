// Package exits judges and names the ends of real servers and their clients, and the failures that a server survives: recovered
// panics, lost threads, crashed children and data races. A Watch follows one process. It gets the facts of the cluster from a
// Host, adds violations and exemptions to the run, and returns a Verdict. It never stops or starts a process.
//
// The manual lists the exits that break no rule. These are the finer conditions.
//
//   - The cause of an exit is the last fatal line of the log, or else the last error, or else the last line. If the server has
//     just read a file that a power loss has broken, the name has FILE in place of that file's name, because one bug can break a
//     different file in each run.
//   - After a disk error, a text of may_exit must be in the message of the panic or in the name of the finding. In a binary, it
//     can also be in the lines that the aborting thread has logged since the error. A thread that uses a socket has probably resumed
//     its work, so its earlier lines do not count (aborts.go).
//   - Before and after the faults, a server may fail to join at most maxRetries times (joining.go).
//   - If the handler of a fatal signal aborts, exits or sends the signal again, the stack at the fault still names the crash. If
//     it has left by longjmp, the fault is over, and a later end has its own name.
//   - The log is searched for the report of a panic only after Go's runtime has told of a recovered one (recovered.go).
package exits
