package abi

// This file is also compiled into the runtime of Go tests.

// With the bit SimYields, the result of SimPlace is a rank from 1 to SimLastRank, and not the length of a delay.
const SimYields, SimLastRank = 1 << 60, 999

// These are further kinds of SimPlace. A guest makes them if the host has written 1 to the third argument of SimBeginsTest.
const (
	SimActs    = 16 + iota // the goroutine goes on after any delay
	SimOffers              // its next select has a case; the third argument is the position, perhaps with SimCaseSends
	SimIsReady             // that select could take the case at this position at once
	SimChooses             // it has taken a case; the third argument is 1 + the position, or 0 for the default
	SimMakes               // it has made a channel, perhaps at the address of an old one
)

// SimMostCases bounds the reported cases of one select.
const SimMostCases, SimCaseSends = 64, 1 << 8
