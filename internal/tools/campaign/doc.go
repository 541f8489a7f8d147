// Package campaign makes many runs. It hands seeds to workers, adds up what happened, and writes a
// seed file for the first run of each kind of violation.
//
// The runs of a campaign have numbers from 0 on. With k scenarios, run i has scenario i%k and seed
// First + i/k. Workers take the runs in this order, and each worker has a runner of its own, so
// runs share nothing. The results are added up in the same order. So the summary, the digest and
// the findings do not depend on the number of workers. A campaign that ends early, by time or by an
// interrupt, has made the first runs of this sequence.
//
// A run that does not end within Config.Hang is a finding too. The campaign asks it to stop,
// abandons its worker if it does not, and continues.
//
// The package also replays seed files, runs a case twice to compare the steps, and reads lists of
// known violations.
package campaign
