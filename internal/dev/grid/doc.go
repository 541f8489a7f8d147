// Package grid guards against wrong passes of real servers. It has only tests.
//
// The server in testdata/store has bugs behind switches. A cell is a campaign with one of them, or with none, in one setup:
// a promise with a kind of client, a key that excuses something, a slow start, or the known entries of another bug. The cell
// must fail with a finding of its bug. It must pass if it has no bug, or if permits_test.go gives a reason.
// That file also lists the few pairs of bugs that do the same harm, and so have one name.
//
// To run one cell:
//
//	RAFTSIM_NIGHTLY=1 go test ./internal/dev/grid -run TestGrid/old-read/known-exit
package grid
