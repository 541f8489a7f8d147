package help

import (
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/subject"
)

// helpOf returns the examples of a command, and the groups of its flags.
func (h *Helper) helpOf(cmd *cobra.Command) subject.Help {
	var all subject.Help
	switch scenario := h.exampleScenario(); {
	case !cmd.HasParent():
		all.Example("Search for bugs with 200 seeds of each scenario.", "campaign --seeds 1-200")
	case cmd.GroupID == GroupSearch:
		all = searchHelp(cmd.Name(), scenario)
	case cmd.GroupID == GroupSeedFile:
		all = seedFileHelp(cmd.Name(), scenario)
	case cmd.GroupID == GroupStore:
		all = storeHelp(cmd.Name())
	case cmd.GroupID == GroupBuiltin:
		all = measureHelp()
	case cmd.Name() == "bundle":
		all.Example("Pack only this program.", "bundle -o bundle.tar.gz")
		all.Example("Show the origin and the content of a bundle.", "bundle --list bundle.tar.gz")
	default:
		all = otherHelp(cmd.Name())
	}
	if h.target.Source() != nil {
		added := h.target.Source().Help(cmd)
		all.Examples = append(all.Examples, added.Examples...)
		all.Groups = append(all.Groups, added.Groups...)
	}
	return all
}

// exampleScenario returns a scenario that this program has.
func (h *Helper) exampleScenario() string {
	const usual = "mixed"
	names := h.target.Own().Names(false)
	if len(names) == 0 || slices.Contains(names, usual) {
		return usual
	}
	return names[0]
}

func searchHelp(command, scenario string) (h subject.Help) {
	switch command {
	case "campaign":
		h.Example("Search for ten minutes, and keep the results for later campaigns.", "campaign "+scenario+" --time 10m --store store")
		h.Group("Runs", "seeds", "time", "shard", "set", "workers", "hang", "stop-at")
		h.Group("Verdict", "known", "ignore", "max-inconclusive", "require-control")
		h.Group("Output", "out", "shrink", "pages", "format", "verbose", "quiet")
		h.Group("Store", "store", "night", "build", "checkpoint")
	case "run":
		h.Example("Print a run as a story.", "run "+scenario+" --seed 7 --story")
		h.Example("Check that a run repeats, and write its seed file.", "run "+scenario+" --seed 7 --twice --save run.seed")
		h.Group("Run", "seed", "set", "twice", "hang")
		h.Group("Seed file", "out", "save", "force")
		h.Group("Output", "story", "trace", "format", "verbose", "quiet")
	case "list":
		h.Example("List the scenarios.", "list")
		h.Example("Explain each fault, and its line in a seed file.", "list faults")
		h.Example("Explain the rules of one property.", "list --rules LIN")
		h.Group("Lists", "disturbances", "options", "counters", "rules", "exemptions", "calls")
		h.Group("Output", "format")
	}
	return h
}

func seedFileHelp(command, scenario string) (h subject.Help) {
	switch command {
	case "replay":
		h.Example("Print the run of a file as a story.", "replay bug.seed --story")
		h.Example("After a fix, replay all files that campaigns have written.", "replay simrun-out")
		h.Group("Runs", "search", "known", "workers", "hang", "stop-at")
		h.Group("Seed files", "explicit", "force", "measure")
		h.Group("Output", "story", "trace", "format", "verbose", "quiet")
	case "shrink":
		h.Example("Write bug-small.seed.", "shrink bug.seed")
		h.Example("Try at most 500 cases.", "shrink bug.seed --runs 500 -o small.seed")
		h.Group("Search", "rule", "fewest", "time", "runs", "workers", "hang")
		h.Group("Output", "out", "force", "format")
	case "explain":
		h.Example("Explain a shrunk case.", "explain bug-small.seed")
		h.Example("Add what all servers log about a name.", "explain bug-small.seed --follow orders")
		h.Example("Write the same for an issue tracker, with the seed file at the end.", "explain bug-small.seed --format markdown")
		h.Group("Run", "passing", "hang")
		h.Group("Output", "follow", "all", "format")
	case "view":
		h.Example("Show a failure.", "view bug-small.seed -o bug.html")
		h.Example("Show one seed of a scenario.", "view "+scenario+" --seed 7")
		h.Group("Run", "seed", "set", "hang")
		h.Group("Output", "out", "force", "format")
	case "likelihood":
		h.Example("Make 50 runs from each of 20 moments.", "likelihood bug.seed --runs 50")
		h.Group("Runs", "points", "runs", "workers")
		h.Group("Output", "format")
	case "bisect":
		h.Example("Search the last 50 commits.", "bisect bug-small.seed --good HEAD~50")
		h.Group("Search", "good", "bad", "package", "search", "known", "workers")
		h.Group("Output", "format")
	case "export":
		h.Example("Keep a failure as a Go test.", "export bug-small.seed --go -o bug_test.go")
		h.Example("Write one seed of a scenario as a trace.", "export "+scenario+" --seed 7 --perfetto -o trace.json")
		h.Example("Get logs and files just before and after a fault.", "export bug-small.seed --folder run --at before:0.1,after:0.1")
		h.Group("Formats", "go", "record", "folder", "perfetto", "shiviz", "jepsen", "porcupine")
		h.Group("Run", "seed", "set", "at", "hang")
		h.Group("Output", "out", "force", "package", "catalogue")
	}
	return h
}

func storeHelp(command string) (h subject.Help) {
	switch command {
	case "report":
		h.Example("Check the last night.", "report store")
		h.Example("Write a page with plots over the nights.", "report store -o store/report.html")
		h.Group("Night", "night", "shards")
	case "merge":
		h.Example("Add two shards to the store.", "merge store shard-1 shard-2 --out store --night 2027-03-31 --shards 2")
		h.Group("Night", "night", "shards", "not-first", "number", "before")
	case "prune":
		h.Example("Keep the last 30 nights whole.", "prune store --keep 30")
		h.Group("Nights", "keep")
	}
	h.Group("Output", "out", "format", "verbose")
	return h
}

func measureHelp() (h subject.Help) {
	h.Example("Print all tables.", "measure")
	h.Example("Compare the protocols at your own sites.", "measure wan --sites sites.csv --plot wan.svg")
	h.Group("Runs", "seed", "sites")
	h.Group("Output", "plot", "force", "format")
	return h
}

func otherHelp(command string) (h subject.Help) {
	switch command {
	case "init":
		h.Example("Write the jobs for GitHub Actions, with four machines each night.", "init ci github --shards 4 --source URL")
		h.Group("Jobs", "shards", "time", "source")
	case "check":
		h.Example("Check the history of a key-value store.", "check history.jsonl --model kv")
		h.Example("Check a history of Jepsen.", "check history.edn --model register")
		h.Group("Checker", "model", "initial", "release", "steps")
		h.Group("How to read the file", "compare", "empty", "errors", "failed", "keys", "nil-reads", "order", "written")
		h.Group("Output", "format")
	case "version":
		h.Example("Print the versions for a script.", "version --format json")
		h.Group("Output", "format")
	case "help":
		h.Example("Show the examples and flags of campaign.", "help campaign")
	case "completion":
		h.Example("Show how to load the script for bash.", "completion bash --help")
	case "bash", "zsh", "fish", "powershell":
		h.Example("Print the script.", "completion "+command)
	}
	return h
}
