package view_test

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/dev/browsertest"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

var pictures = flag.String("pictures", "", "write screenshots of some pages to this `folder`")

// inBothSchemes calls do with light colours, and with dark ones.
func inBothSchemes(c *browsertest.Chromium, do func(scheme string)) {
	for _, scheme := range []string{"dark", "light"} {
		features := []map[string]string{{"name": "prefers-color-scheme", "value": scheme}}
		c.Call("Emulation.setEmulatedMedia", map[string]any{"features": features})
		do(scheme)
	}
}

// screenshot saves pictures of the page, if the flag asks for them.
func screenshot(t *testing.T, c *browsertest.Chromium, name string) {
	if *pictures == "" {
		return
	}
	inBothSchemes(c, func(scheme string) {
		var shot struct{ Data []byte }
		c.Run("draw()")
		must(t, json.Unmarshal(c.Call("Page.captureScreenshot", nil), &shot))
		must(t, os.WriteFile(filepath.Join(*pictures, name+"-"+scheme+".png"), shot.Data, 0o644))
	})
}

// showsExplanation opens the explanation in a page, and compares its visible text with that of the command.
func showsExplanation(t *testing.T, c *browsertest.Chromium, rec *record.Record) {
	t.Helper()
	e, err := explain.FromRecord(rec, "")
	must(t, err)
	var want strings.Builder
	e.Write(&want, explain.TextOptions{CutShort: rec.CutShort, AsFound: !rec.Searched})
	c.Click(browsertest.MiddleOf("#read"))
	got := c.Run(`[...document.querySelectorAll("#why section")].filter((s) => s.lastChild.checkVisibility())
		.map((s) => s.firstChild.textContent + "\n" + s.lastChild.textContent).join("\n")`)
	if got != want.String() {
		t.Errorf("the page shows\n%s\nbut explain writes\n%s", got, &want)
	}
}

func TestExplanationOfRecord(t *testing.T) {
	for _, name := range []string{"crash", "etcd-shrunk"} {
		t.Run(name, func(t *testing.T) {
			rec := saved(t, name)
			showsExplanation(t, play(t, rec), rec)
		})
	}
}

func TestExplanationOfRun(t *testing.T) {
	c := browser(t)
	c.Open(write(t, &view.Page{Request: guest.Request{Scenario: "canary", Seed: "1"}}), 1440, 900, false)
	c.Wait("document.querySelector('#why section')")
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	must(t, err)
	made, err := cat.Case("canary", 1)
	must(t, err)
	rec, _, err := scenarios.NewRunner(cat).Record(made, nil, nil)
	must(t, err)
	showsExplanation(t, c, rec)
	screenshot(t, c, "raft-explain")
}

// TestLostWrite goes from a lost write on real servers to the wiped disk.
func TestLostWrite(t *testing.T) {
	rec := saved(t, "wiped")
	c := play(t, rec)
	c.Shows("h1 #harm", "a write was lost")
	c.Click(browsertest.MiddleOf("#cause"))
	c.Shows("#why .current", "n1 has its disk wiped")
	c.Shows(".server.picked", "n1")
	screenshot(t, c, "lost-write")
	c.Press("Escape")
	showsExplanation(t, c, rec)
	screenshot(t, c, "lost-write-explain")
	c.Run("goTo(0); draw()")
	c.Click(browsertest.MiddleOf("#why pre button"))
	c.Shows("#clock", c.Run("document.querySelector('#why pre button').textContent"))
}

// TestDownAndLeads checks that the two bars differ in pattern, and that a leader's bar is not grey in any term.
func TestDownAndLeads(t *testing.T) {
	c := play(t, saved(t, "etcd-unshrunk"))
	c.Run("stretch = { from: 0, span: original.now, held: true }; goTo(original.now / 2); draw()")
	c.Shows(".lanes .legend", "down")
	c.Shows(".life-text", "leads")
	screenshot(t, c, "down-and-leads")
	inBothSchemes(c, func(scheme string) {
		alike := c.Run(`[undefined, 1, 2, 3, 4, 5, 6, 7, 8].map(termClass).filter((term) => {
			document.querySelector(".life.is-leader").setAttribute("class", "life is-leader " + term);
			const [leads, down] = [".life.is-leader", ".life.is-down"].map((s) => getComputedStyle(document.querySelector(s)));
			const rgb = leads.stroke.match(/\d+/g);
			return leads.strokeDasharray === down.strokeDasharray || Math.max(...rgb) - Math.min(...rgb) < 40;
		}).join()`)
		if alike != "" {
			t.Errorf("%s: a leader is grey, or has the pattern of a server that is down: %s", scheme, alike)
		}
	})
}
