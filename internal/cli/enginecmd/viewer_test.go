package enginecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/browsertest"
	"raftsim/internal/dev/testlevel"
)

// TestFileOfAPageConfirmsAFix saves the starter's missing sync in a browser, from the page of the campaign's file and from that of its seed.
func TestFileOfAPageConfirmsAFix(t *testing.T) {
	testlevel.Repeats(t, "TestLaterViolationIsHandedOn")
	buildsServers(t)
	c := browsertest.New(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster .")
	correct := must(os.ReadFile("sim/server/main.go"))
	edit("sim/server/main.go", "check(folder.Sync())", "")
	simrun(t, cli.ExitViolation, "--cluster . campaign mixed --workers 1 --shrink 0 --stop-at LIN --seeds 1-40")
	found := must(filepath.Glob("simrun-out/*.seed"))[0]
	seed := strings.TrimSuffix(found[strings.LastIndex(found, "-")+1:], ".seed")
	open := func(arguments string, parts ...string) {
		simrun(t, cli.ExitPass, "--cluster . view -o page.html "+arguments, parts...)
		c.Open("file://"+must(filepath.Abs("page.html")), 1366, 768, false)
		c.Wait("document.body?.dataset.digest")
	}
	save := func(name string) string { return c.Download("$('save').click()", name) }

	open(found)
	c.Shows("#verdict", "A sync of the folder is missing")
	if saved := save(filepath.Base(found)); saved != string(must(os.ReadFile(found))) {
		t.Errorf("the page saves another file than the campaign's own:\n%s", saved)
	}
	open("mixed --seed " + seed)
	must(0, os.WriteFile("saved.seed", []byte(save("mixed-seed-"+seed+".seed")), 0o644))
	simrun(t, cli.ExitPass, "export saved.seed --porcupine", "<title>Porcupine</title>", "loses power")

	must(0, os.WriteFile("sim/server/main.go", correct, 0o644))
	simrun(t, cli.ExitPass, "replay saved.seed", "passes now")
	open(found, "This is not the recorded run")
	c.Shows("#notice", "The seed file records the violation LIN/not-linearizable")
}
