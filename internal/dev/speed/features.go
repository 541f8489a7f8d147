//go:build linux

package main

import "strings"

// job is a command for sh, whose input grows with $N. The commands of one folder share their files.
type job struct {
	folder  string
	setup   string  // runs once
	input   string  // runs once for each N
	history history // writes the file history; may be nil
	command string  // may write to out
	size    int     // the small N
	exit    int
}

// system is a column of the first table.
type system struct {
	name, setup string
	seedFile    string // writes $N.seed
	size        int
	flags       string // for the commands that read a seed file
	campaign    string // makes the runs from $SEED to $LAST
	runs        int    // the small N of campaign
	fails       bool   // the run of the seed file does, at its end
	hasClients  bool
}

const window = " --seed $SEED --hang 10m --set run.window=${N}s"

var systems = []system{{
	name: "core", size: 6, hasClients: true,
	seedFile: "simrun run mixed --set faults.window=${N}s --save $N.seed" + window,
	campaign: "simrun campaign mixed --seeds $SEED-$LAST --workers 1", runs: 10,
}, {
	name: "failing core", size: 4, fails: true, hasClients: true,
	seedFile: "simrun run canary --save early.seed --force" + window + ` || :
		sed "s/at 2.5s/at $((N - 1))s/" early.seed >late.seed
		simrun replay late.seed --explicit $N.seed || :`,
}, {
	name: "real servers", size: 3, fails: true, hasClients: true, flags: "--cluster .",
	setup:    `simrun init cluster; cp "$ROOT/internal/dev/speed/testdata/lose.go" sim/server`,
	seedFile: "simrun run calm --cluster . --setting cache=false --server-arg -lose-after=$((N - 1))s --save $N.seed" + window + " || :",
	campaign: "simrun campaign mixed --cluster . --seeds $SEED-$LAST --workers 1 --hang 10m", runs: 2,
}, {
	name: "Go tests", size: 50, fails: true,
	setup: `go mod init rounds; cp "$ROOT/internal/dev/speed/testdata/rounds_test.go" .`,
	seedFile: `simrun test --run Fails --env ROUNDS=$N --seed $SEED --shrink 0 --experiments off --out $N || :
		cp $N/*.seed $N.seed`,
	campaign: "simrun test --run Passes --seed $SEED --runs $N --workers 1", runs: 10,
}}

// feature is a row of the first table. In its command, FILE is a seed file with its flags, and RECORD is the saved record.
type feature struct {
	name, command              string
	needsFailure, needsClients bool
	repeatsExit                bool // a failing run gives the exit code 1
}

var features = []feature{
	{name: "campaign"},
	{name: "replay", command: "replay FILE", repeatsExit: true},
	{name: "shrink", command: "shrink FILE --runs 10 -o out", needsFailure: true},
	{name: "explain", command: "explain FILE", needsFailure: true},
	{name: "view", command: "view FILE -o out"},
	{name: "--record", command: "export FILE --record -o out"},
	{name: "--folder", command: "export FILE --folder out"},
	{name: "--perfetto", command: "export FILE --perfetto -o out"},
	{name: "--shiviz", command: "export FILE --shiviz -o out"},
	{name: "--jepsen", command: "export FILE --jepsen -o out", needsClients: true},
	{name: "--porcupine", command: "export FILE --porcupine -o out", needsFailure: true, needsClients: true},
	{name: "saved explain", command: "explain RECORD", needsFailure: true},
	{name: "saved view", command: "view RECORD -o out"},
	{name: "saved --perfetto", command: "export RECORD --perfetto -o out"},
	{name: "saved --jepsen", command: "export RECORD --jepsen -o out", needsClients: true},
}

// job returns a feature for this system. The job has no command if the feature does not apply.
func (s *system) job(f feature) job {
	j := job{folder: s.name, setup: s.setup}
	switch {
	case f.needsFailure && !s.fails, f.needsClients && !s.hasClients:
	case f.command == "":
		j.command, j.size = s.campaign, s.runs
	default:
		files := strings.NewReplacer("FILE", "$N.seed --hang 10m "+s.flags, "RECORD", "$N.record")
		j.input = s.seedFile + files.Replace("\nsimrun export FILE --record -o RECORD")
		j.command, j.size = "simrun "+files.Replace(f.command), s.size
		if f.repeatsExit && s.fails {
			j.exit = 1
		}
	}
	return j
}

// other is a row of the second table: a feature with an input of its own.
type other struct {
	name, unit string
	job
}

const counterTests = `go test -C "$ROOT/docs/counter" -c -o "$PWD/tests"`

var others = []other{
	{"check register", "operations", check("register", register, 0)},
	{"check kv", "operations", check("kv", kv, 0)},
	{"failing kv", "operations", check("kv", lostWrites, 1)},
	{"check lock", "operations", check("lock", lock, 0)},
	{"check list-append", "transactions", check("list-append", transactions("append"), 0)},
	{"check rw-register", "transactions", check("rw-register", transactions("w"), 0)},
	{"simtest", "seeds", job{setup: counterTests, size: 5, command: "./tests -test.run Seeds -sim.seed $SEED -sim.runs $N"}},
	{"casegen", "cases", job{setup: counterTests, size: 5, command: "./tests -test.run Rapid -rapid.seed $SEED -rapid.checks $N"}},
	{"report", "shards", job{
		size: 5, command: "simrun report store$N",
		input: "for i in $(seq $N); do simrun campaign harm --seeds $SEED-$LAST --shard $i/$N --store store$N --night 1; done",
	}},
	{"likelihood", "runs", job{
		setup: "simrun run canary --seed $SEED --save canary.seed || :", size: 2,
		command: "simrun likelihood canary.seed --points 5 --runs $N --workers 1",
	}},
	{"powerloss", "operations", job{
		setup: `go build -C "$ROOT" -o "$PWD/powerloss" ./internal/dev/powerloss`, size: 20,
		command: "./powerloss --seed $SEED --operations $N",
	}},
}

func check(model string, h history, exit int) job {
	return job{history: h, size: 10_000, exit: exit, command: "simrun check history --model " + model}
}
