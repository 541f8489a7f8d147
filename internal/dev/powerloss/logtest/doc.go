// Package logtest tests the log against power losses. It records a workload. For a power loss
// before and after each operation on the disk, it lists all states that the disk may then have. It
// restarts the member from each state, and compares what the member remembers with a model.
//
// What a power loss may leave:
//
//   - Each sector that was written since the last completed sync of its file has its old content,
//     its new content, or one that it had in between. Sectors are independent of each other, and
//     atomic. A sync that has not completed promises nothing.
//   - Each file has its old or its new size. Where it grew and the content was lost, there are
//     zeros or bytes from elsewhere.
//   - Each name that was created, removed or renamed since the last completed sync of the names has
//     its old or its new meaning. Names are independent of each other, so a renamed file may have
//     two names or none.
//
// What must be true in each of these states:
//
//   - The member opens without an error and without a report of damage.
//   - It remembers a state that it was in, with all its bytes, and not an older one than the last
//     completed sync covers. The same is true of its snapshots.
//   - Its incarnation is new.
//   - It can append and restart again, even if the power fails once more while it recovers.
package logtest
