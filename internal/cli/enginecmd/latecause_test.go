package enginecmd

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/tools/campaign"
)

func TestALaterNightFindsTheCauseOfAStoredSymptom(t *testing.T) {
	enterMissingSync(t)
	const symptom = "LIN/not-linearizable: get missed a write after a power loss"
	const cause = "DUR/missing-sync: the rename in main.put, called by main.serve"
	const night = "--cluster . campaign mixed --shrink 0 --workers 1 -v --store store --known known.toml --seeds 3 --night "
	const runsOfACase = 4 // itself, the trial without its cause, and two kills
	list := func(findings ...string) {
		var text strings.Builder
		for _, finding := range findings {
			text.WriteString(strings.Join(campaign.KnownLines(finding), "\n") + "\n")
		}
		must(0, os.WriteFile("known.toml", []byte(text.String()), 0o644))
	}
	list()
	out := simrun(t, cli.ExitViolation, night+"1 --experiments off", "Do not list "+symptom, "finish: ")
	out += simrun(t, cli.ExitViolation, "--cluster . report store --format markdown", "Do not list it yet")
	if strings.Contains(out, "[[known]]") {
		t.Errorf("an entry for the symptom is offered:\n%s", out)
	}
	list(symptom, cause)
	simrun(t, cli.ExitPass, night+"2", "known.toml:1: Delete this entry", "stored cases: reproduced 1")
	const cases = 2 // of the symptom, and of its cause
	out = simrun(t, cli.ExitPass, night+"3", "known.toml:1: Delete this entry", "stored cases: reproduced "+strconv.Itoa(cases))
	for _, row := range regexp.MustCompile(`(?:stored cases|deciding trials) +(\d+) `).FindAllStringSubmatch(out, -1) {
		if must(strconv.Atoi(row[1])) > cases*runsOfACase {
			t.Errorf("too many runs:\n%s", out)
		}
	}
	simrun(t, cli.ExitPass, "--cluster . report store --format markdown", "Delete this entry")
}
