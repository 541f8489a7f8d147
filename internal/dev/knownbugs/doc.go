// Command knownbugs keeps the evidence of the examples true. It replays their stored cases, measures which known bugs general
// campaigns find, and writes the tables of scenarios/hosted/examples/README.md, of the README and of each example.
// Run it in the root of the repository. Without arguments, it lists its flags.
//
//	go run ./internal/dev/knownbugs replay               # each stored case must show its finding
//	go run ./internal/dev/knownbugs check etcd           # the fixed releases must not show their bugs
//	go run ./internal/dev/knownbugs measure --store DIR  # the campaigns for known bugs
//	go run ./internal/dev/knownbugs search --store DIR   # the campaigns for defects
//	go run ./internal/dev/knownbugs bench classic        # how often the search finds planted bugs
//	go run ./internal/dev/knownbugs table --store DIR    # write all tables
//
// # Campaigns
//
// A command uses one core. A signal ends it, and so does --time. The next command resumes from the store, and several can
// share one. A campaign of measure ends when it has hit all bugs that it can find, or has used --budget. It saves the first
// hit of each bug and of each other finding. A campaign of search counts each violation of a run, not only the first.
//
// The result of check is weak if few similar runs show the bug on its own version, or if a fault does not strike on the
// fixed release. The command prints both. If --time leaves a case out, check and replay exit with code 3.
//
// # The benchmark
//
// The command bench measures the search on planted bugs. It has these suites:
//
//   - classic: 18 bugs of a small server without assertions. testdata/classic/bugs.go describes them.
//   - members: 4 bugs of membership changes in that server, with an operator.
//   - reported: 5 more bugs in that server, from public reports.
//   - leases: that server with a correct lease, and without faults of clocks.
//   - races and lab: 2 races between goroutines in that server, and 9 in one with a goroutine for each call. See testdata/lab/bugs.go.
//   - library: 8 edits of hashicorp/raft, in the server of its example with the assertions off. library.go describes them, and the
//     fix of the defect H3 that all suites on that library get.
//   - hkv and ekv: 9 mistakes each, of applications on hashicorp/raft and on etcd's Raft, with their shipped settings. Each
//     has a bugs.go in testdata.
//   - hkv-advised and ekv-advised: the same, with the keys that the summary of a campaign advises.
//   - queue: 4 mistakes of a queue on the classic server. testdata/classic/queue.go describes them.
//
// Name suites, or bugs like vote and library/vote. The bug "none" is the server without a planted bug.
//
//	knownbugs bench classic --seeds 1-100
//	knownbugs bench merge overcommit --inspect --profile leader    # only the seeds of one profile
//	knownbugs bench classic --first --without-leads                # raftsim must find the leader itself
//	knownbugs bench classic members leases --states                # the classic server reports its state
//	knownbugs bench index --seeds 1-1000 --first --store hits --save
//
// Each seed makes one run of the scenario mixed, which ends soon after its first violation. A row has the failing runs of a bug,
// their rate per CPU minute with one standard deviation, the first failing seed, and their profiles. With -v, it lists the findings.
// A table then has the hits for each CPU second by profile, and the number of bugs that each profile finds fastest.
// The counts repeat exactly, and the rates depend on the machine. bench does not resume, and has no use for --time and --budget.
//
// If the correct server of a suite without hashicorp/raft fails, bench exits with code 1. That library has further defects. So its run does
// not count if the known.toml of the suite library has a violation of it, or if the seed also fails without the edit. An edit can still
// lead a run to such a defect: the row "none" shows how frequent they are. --inspect does not change that suite.
//
// With --counts FILE, bench exits with code 1 if a count differs from that file. .ci/nightly uses testdata/counts.txt for the first five suites.
// After a change of the search, run the command of that stage with --rewrite, and review the difference.
//
// testdata/cases has a case for each bug, which passes without the bug. In most of the first five suites, the clocks run at a tenth of their
// speed, so a server starts an election only when its clock jumps. simrun replays all but those of library. This runs all:
//
//	RAFTSIM_NIGHTLY=1 go test ./internal/dev/knownbugs -run DoesHarm -v
//
// # bugs.toml
//
// Each example has one list. A [[bug]] was known before the search. A sign tells its hits from other failing runs:
//
//	release = "etcd v3.7.4"       # the server and the version of the defects
//
//	[[bug]]
//	id = "E2"
//	title = "The periodic commit saves the applied index without the effect of its entry"
//	link = "https://github.com/etcd-io/etcd/issues/13766"
//	version = "v3.5.2"            # "default" is that of go.mod
//	fixed = "v3.5.3"              # a release with the fix, which check tries
//	# first_fixed = "..."         # for the table, if an earlier release has the fix
//	flags = []                    # of the campaign, such as "--setting=sync=2m" or "--cluster=other.toml"; only for documented settings
//	effort = "..."                # of others
//	further = false               # true if it was not on the list when the workload was written
//	control = false               # true for documented behaviour that must fail; it is not counted
//	case = "bugs/E2.seed"         # a run that shows it; a bug that is found must have one
//	origin = "edited"             # of the case: "search" (also if shrunk), "narrowed", "edited" from a hit, or "prepared"
//	# cases = { "bugs/E2-grpc.seed" = "search" }  # further cases, each with its origin; the tables do not count them
//	#                               # they may also fit a [[bug.case_sign]], which campaigns do not use
//	# missed = "search"           # if it is not found: "workload", "fault", "judge" or "search"
//	why = "..."                   # the mechanism, or the cause of the miss
//	[[bug.sign]]                  # a run is a hit if one sign fits
//	rule = "LIN/own-judge"
//	mark = "hashes-differ"        # optional regular expressions for the name of the finding after its rule, and for its text
//	detail = "revision"
//	record = ['^n\d started life=2']  # each must match an event of the run; check -v prints the events
//	order = ['^n{N} goroutine', '!^n{N} started', '^n{N} ended']  # events in this order, and none with ! between them
//	cause = '^n{N} ended'         # it matches the last fault that the violation needs; further runs find that fault
//	absent = ['rename .* is undone']  # none may match; these rule out other bugs with the same symptom
//
// {N} is the number of one server, the same in all patterns of a sign. A [[defect]] is a finding in the release of go.mod:
//
//	[[defect]]
//	title = "A power loss after a snapshot gives a member old data that claims to be current"
//	text = "findings/old-database.md"
//	verdict = "defect"            # or "small defect", "defect or limit"; "limit" and "effect" are not counted
//	search = true                 # a general campaign has found it, with today's workload or an earlier one
//	cases = { "findings/old-database.seed" = "edited" }  # each with its origin
//	without_simulator = true      # a script or a test also shows it
//	[[defect.sign]]               # as above, but without a cause
//
// Campaigns on that release count a violation as "like" the first defect whose sign fits, and any other by its own name.
// The store keeps each run with such another violation as SEED.record.gz, and 30 runs of each defect. Unpack one for
// simrun explain. New signs count these runs again.
package main
