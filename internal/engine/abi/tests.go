package abi

// This file is also compiled into the runtime of guests. In Go tests, SimPlace counts passages in place of time: its
// third argument is the address of the number of passages that make no call.

// These are further kinds of SimPlace.
const (
	SimFollows    = SimAtDisk + 1 + iota // its third argument is twice the number of a followed delay, plus 1 for the goroutine of that
	SimBeginsTest                        // a test that is no subtest begins; the result is its seed
)

// These are the words that follow the callers of a place.
const (
	SimWordOperation = SimFrames - 1 - iota // SimLock, ...
	SimWordGoroutine                        // its id
	SimWordFunction                         // the address at which it began
	SimWordObject                           // its lock or channel
)

// These are the operations at a place.
const (
	SimLock = iota
	SimUnlocked
	SimSend
	SimReceive
	SimClose
	SimSelect
	SimWaitGroup
	SimSystemCall
	SimStart   // the delay is that of the new goroutine
	SimStarted // the delay is that of the goroutine with the go statement
	SimAtomic
	SimAwait // Cond.Wait
	SimWake  // Cond.Signal and Broadcast
)

// SimShared is the result of SimPlace for callers that are the same place as others before them. The host has written the
// address of their number after that of these callers, and the guest counts the passage there.
const SimShared = 1 << 61

// With the bit SimFollow in the length of a delay, the host hears of the passages during it, and of the next ones of its
// goroutine. A test has at most SimFollowed such delays.
const SimFollow, SimFollowed = 1 << 62, 16

// SimStartProgram is the call (strings, their bytes, words, their bytes). Its result is the id of the new process. The strings
// are the path, the working directory, the arguments and the environment, each ended by a zero.
const SimStartProgram = 510

// These are the words of SimStartProgram.
const (
	SimStartArguments    = iota // their number
	SimStartGroup               // the id of the group of processes, 0 for a new one, or SimParentsGroup
	SimStartOrphanSignal        // which the child gets when its parent ends
	SimStartDescriptors         // from here on: the parent's descriptors that become 0, 1, ...
)

// SimParentsGroup is no id of a process.
const SimParentsGroup = 1<<31 - 1
