// Package abi is the layout of the memory that the host shares with a guest.
//
// The guest appends its calls to a queue. It goes on if it can predict the result from a hint. Otherwise it
// passes the turn to the host, which serves the queue and answers the last call. The host also says which
// arguments each call has, so a new call needs no change of the guest.
//
// Each change of abi.go compiles all packages of all guests again.
package abi

import _ "embed"

// Source is the text of abi.go.
//
//go:embed abi.go
var Source string

// ReportSource is the text of reports.go.
//
//go:embed reports.go
var ReportSource string

// SignalSource is the text of signals.go.
//
//go:embed signals.go
var SignalSource string

// TestSource is the text of tests.go.
//
//go:embed tests.go
var TestSource string

// CSource is the text of c.go.
//
//go:embed c.go
var CSource string

// RaftSource is the text of raft.go.
//
//go:embed raft.go
var RaftSource string

// ActSource is the text of acts.go.
//
//go:embed acts.go
var ActSource string
