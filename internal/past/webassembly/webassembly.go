// Package webassembly recognises the files of simrun-hosted, which ran programs as WebAssembly up to the release 2ea5a254.
// No command can run their cases, so nothing can show that such a finding is fixed.
package webassembly

// Application is the option workload.application in their seed files.
const Application = "hosted"

// Problem says why such a seed file does not run, and names the step of the upgrade.
const Problem = "the file is for a WebAssembly program, which raftsim no longer runs, so the finding may still be there: " +
	"write a cluster.toml for the program, and search again, with a new store if you have one (docs/start/upgrading.md#from-2ea5a254-2027-01-09)"

// SeedFile is the error of a parser that gets such a file. It has what the parser could read without the engine.
type SeedFile struct {
	Err  error  // Problem, with the name of the file
	Text string // of the whole file

	Scenario, Seed string
	// These are the recorded result. They are empty if the file has none.
	Verdict, Signature, Identity, Digest string
}

func (f *SeedFile) Error() string { return f.Err.Error() }
func (f *SeedFile) Unwrap() error { return f.Err }

// HasCounted reports whether the counters in a store are those of such runs. The engine gave each campaign two counters
// that no other system has together, also if they stayed zero.
func HasCounted(counters map[string]uint64) bool {
	_, hasMoments := counters["moment_started"]
	_, hasRefusals := counters["requests_refused"]
	return hasMoments && hasRefusals
}
