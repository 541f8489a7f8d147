//go:build linux && amd64

package enginecmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

const nightWithList = "--cluster . --faults power campaign mixed --seeds 3-4 --workers 1 --shrink 0 --known known.toml --store store --night "

// paste replaces the known list by the entries of an output.
func paste(out string) {
	entries := regexp.MustCompile(`(?m)^  \[\[known\]\]\n(  ([a-z]+ = .*|  .*|\])\n)+`).FindAllString(out, -1)
	must(0, os.WriteFile("known.toml", []byte(strings.Join(entries, "")), 0o644))
}

// Commit 6242ed6b has written the store, and has printed the entry.
func TestAnEntryWithChecksumsIsGreenAndBroad(t *testing.T) {
	buildsServers(t)
	enterFilesOf(t, "6242ed6b")
	out := simrun(t, cli.ExitPass, nightWithList+"2027-01-05", "known.toml:1 is broad", `callers = ["main.put < main.serve"]`, "does not sync its file")
	simrun(t, cli.ExitPass, "report store", "broad entries, which can hide new bugs: known.toml:1")
	paste(out)
	if out := simrun(t, cli.ExitPass, nightWithList+"2027-01-06") + simrun(t, cli.ExitPass, "report store"); strings.Contains(out, "broad") {
		t.Error(out)
	}
}

func TestAnEntryOutlastsHarmlessEditsButNotANewHarm(t *testing.T) {
	buildsServers(t)
	enterFilesOf(t, "6242ed6b")
	shortenRuns()
	must(0, os.RemoveAll("store"))
	must(0, os.WriteFile("known.toml", nil, 0o644))
	const server = "sim/server/main.go"
	paste(simrun(t, cli.ExitViolation, nightWithList+"1", `symptoms = ["a lost write"`))

	edit(server, "go serve(c)", "go counted(c)")
	edit(server, "func get(", "func counted(c net.Conn) {\n\tserve(c)\n\tlog.Print(\"served\")\n}\n\nfunc get(")
	simrun(t, cli.ExitPass, nightWithList+"2")
	simrun(t, cli.ExitPass, "report store")

	edit(server, "put(key, value)", "save(key, value)")
	edit(server, "func put(", "func save(")
	alone, _, _ := strings.Cut(nightWithList, "--store")
	simrun(t, cli.ExitViolation, alone, "If main.put is now main.save, replace known.toml:1")
	var out string
	for _, night := range []string{"3", "4"} {
		out = simrun(t, cli.ExitPass, nightWithList+night, "known.toml:1 has old names: main.put is now main.save", `callers = ["main.save < main.serve"]`)
		simrun(t, cli.ExitPass, "report store", "main.put is now main.save")
	}
	if report := simrun(t, cli.ExitPass, "report store -v"); strings.Contains(report, "not seen") || strings.Contains(report, "1 new") {
		t.Error(report)
	}
	paste(out)
	simrun(t, cli.ExitPass, nightWithList+"5")

	edit(server, "\treturn string(value)", "\tif err == nil && len(value) == 0 {\n\t\tlog.Fatal(\"an empty file\")\n\t}\n\treturn string(value)")
	if !testlevel.WithRepeats() { // the similar runs of its cases would take minutes, because the server now ends again and again
		must(0, os.RemoveAll("store"))
	}
	const news = `known.toml:1 does not cover a new symptom, "CRASH/program-ended: exit code 1: an empty file`
	simrun(t, cli.ExitViolation, nightWithList+"6", "known.toml:1 does not cover a new symptom", "an empty file")
	simrun(t, cli.ExitViolation, "report store", news)
}
