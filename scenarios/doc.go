// Package scenarios turns seeds and files into cases, and cases into results.
//
// To test your own state machine or Raft, you need only [Scenario], [NewCatalogue] and [MakeMixed], and
// [raftsim/scenarios/simtest] to run them. Most other types are for tools.
//
// A [Case] is everything that a run depends on, besides the code: options, a base (a calm world, or
// random faults of a seed), masks that switch off some of these faults, and overrides, which are
// explicit disturbances. A [Scenario] makes a case from a seed. A [SeedFile] holds a case as text.
// A [Runner] runs it.
//
// Package simtest makes many runs under go test, and package workload has the simulated clients.
//
// # Seeds
//
// A scenario draws each option from words of its own, which follow from the seed and the name of
// the option (sim.KnobWords). So a new option changes no other option of a seed.
//
// # Seed files
//
// A seed file is a txtar archive: text for people, then the sections case.toml (options, base and
// masks), overrides (one disturbance a line) and expect (the recorded result). A file that a person
// writes may lack expect.
//
// Files are read strictly, and every error names the file and the line. But they may have what
// editors add: a byte-order mark, other line ends, spaces behind the names of sections. Keys may be
// in any case, each only once. TOML is parsed only after its size, its depth and its number of keys
// were checked, because the parser needs very long for some texts.
//
// With operations = "listed" in case.toml, clients do only the operations that the overrides name
// (Case.ListedOperations). Then deleting a line deletes the operation. Otherwise another operation
// would take its place.
//
// # Results
//
// The signature of a violation is its property and its rule, such as "LC/missing-commitment", and
// has no values. If a run breaks several rules, the first one that says what broke names the
// result. A panic counts only if no other rule of safety is broken, and a missed deadline only if
// nothing else is.
//
// # Other protocols
//
// A scenario may run another protocol in place of Raft ([Protocol]). The protocol says which
// options it takes, and all others must have their defaults. It has a vocabulary of its own, and a
// [World] that runs a [Task]. As a [Describer] it tells the tools its rules and options, and
// what its runs can do. The scenario "register" is an example.
package scenarios
