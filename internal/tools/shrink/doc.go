// Package shrink makes a failing case small: the same bug with the fewest disturbances, operations
// and servers, and with calm options.
//
// It writes down everything that happened in the failing run, and then takes away what the failure
// does not need: disturbances, operations, servers, clients and keys; options that can have their
// defaults; at last it rounds times. Large pieces of everything go first, because runs with fewer
// servers and operations cost less. Each candidate is run. It replaces the best case so far only if
// it still shows the same bug.
//
// A long noisy run is first replaced by a short one: the timed faults keep their order and move
// together, and the rest is drawn anew. Many late messages are replaced by a few that are later. In
// the first round each pass has a budget of steps.
//
// Deleting ends at a case of which no part can go alone, and that case may be a long one, or need
// five servers where three would do. Then the search looks for other runs that show the bug, and
// deletes their lines:
//
//   - lower limits of the servers, with fewer operations
//   - short runs of other seeds of the scenario, with three servers
//   - fewer servers, with other election timeouts and other clients
//   - another order of deletion
//   - other operations
//   - short runs in which messages are lost and late at random
//
// The smallest case counts. Each server after the third counts like 24 disturbances.
//
// Real servers are chaotic (see scenarios.Description), and have a search of their own, which makes few runs. It cuts
// the run at the violation, and deletes groups of lines that all earlier tries show to be needless. Then it takes away
// servers and clients, replaces faults by simpler ones, and makes the options of operations plain.
//
// Go tests have only delays of goroutines. Their search finds the last needed one, and makes new runs with fewer delays at its place.
//
// # The same bug
//
// A smaller case may fail for another reason than the original. A candidate counts as the same bug
// if it breaks the same rule, and if no rule is broken before that which the original run did not
// break before it. In a chaotic system, the findings of the original run may come in any order. So a case cannot slide from one bug to another that merely ends in the same way.
//
// # Is it fixed?
//
// Another build of real servers or Go tests gives a case another run, which may pass by luck. [CountSimilar] counts how many
// similar runs fail while the bug is there. [Recheck] makes the same runs with the other build, and [Comparison.Answer] decides.
//
// # The same result
//
// The search has no clock, and what it draws depends only on the case. The same case gives the same
// small case, byte for byte, on any machine and with any number of workers: candidates are tried in
// a fixed order, several at a time, and the first one in order that fails is taken. Only
// Config.Context, when it is done, makes a result depend on time; the best case so far is valid
// then too.
package shrink
