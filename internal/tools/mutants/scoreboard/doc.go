// Package scoreboard measures how fast judges find the planted bugs. It hunts each bug from several
// seeds, and once more with only those judges that see what clients see.
//
// One program contains nearly all bugs; see package combine. Each result is a line in a file, so
// that an interrupted measurement can continue.
package scoreboard
