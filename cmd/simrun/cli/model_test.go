package cli

import (
	"bytes"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

func TestCampaignWithAModelThatAcceptsAll(t *testing.T) {
	t.Chdir(t.TempDir())
	sound := withShelf(t, 0, 0).Scenarios()[0]
	blind, app := sound, *sound.Application.(*workload.Custom)
	app.Model = checker.PorcupineModel("blind", porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, _, _ any) (bool, any) { return true, state },
	})
	blind.Name, blind.Application = "blind", &app
	cat, err := scenarios.NewCatalogue(sound, blind)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	code := Main(cat, strings.Fields("campaign shelf blind --seeds 1-2 --workers 1 --set run.window=1s"), &out, &out)
	if code != 3 || !strings.Contains(out.String(), "inconclusive: the model blind accepted all false responses to put") || strings.Contains(out.String(), "--race") {
		t.Errorf("exit code %d:\n%s", code, &out)
	}
}
