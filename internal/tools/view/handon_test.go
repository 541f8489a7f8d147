package view_test

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/dev/browsertest"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
)

// complete waits until the page shows a run to its end.
func complete(c *browsertest.Chromium) {
	c.Wait("document.body?.dataset.digest && shown().done && !linked")
}

// linkOf clicks "Link to this run", and returns the link.
func linkOf(c *browsertest.Chromium) string {
	c.Click(browsertest.MiddleOf("#link"))
	c.Wait("!$('linked').hidden")
	return c.Run("$('linked').firstChild.href")
}

// reload loads the page again, when its address is up to date.
func reload(c *browsertest.Chromium) {
	c.Wait("location.href === addressOfView()")
	c.Run("window.isOld = true")
	c.Call("Page.reload", nil)
	c.Wait("!window.isOld")
	complete(c)
}

// TestLaterViolationIsHandedOn has a seed file about a violation that is not the first one of its run, as a campaign writes it
// after --ignore. The first screen, the link and the saved files are all about that violation.
func TestLaterViolationIsHandedOn(t *testing.T) {
	const rule = "LIN/not-linearizable"
	c := browser(t)
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	must(t, err)
	made, err := cat.Case("canary", 1)
	must(t, err)
	res, err := campaign.Record(cat, made, 0)
	must(t, err)
	text, err := campaign.TextOf(cat, made, res, rule, "later.seed", campaign.Hints{})
	must(t, err)
	if res.Signature == rule || !strings.Contains(string(text), `signature = "`+rule) {
		t.Fatalf("the run must break %s after another rule, but begins with %s", rule, res.Signature)
	}
	replays := func(saved string) {
		t.Helper()
		file, err := cat.ParseSeedFile("saved", []byte(saved))
		must(t, err)
		r, err := campaign.Replay(cat, file, scenarios.RunOptions{}, 0)
		must(t, err)
		if !strings.HasPrefix(file.Expect.Identity, rule) || r.Outcome != campaign.Reproduced || !r.SameDigest {
			t.Errorf("the saved file expects %q. Its replay: %v, with the same digest: %t", file.Expect.Identity, r, r.SameDigest)
		}
	}

	c.Open(write(t, &view.Page{File: "later.seed", Request: guest.Request{File: string(text), Name: "later.seed", Fails: true}}), 1366, 768, false)
	complete(c)
	showsWrongResponse(t, c)
	verdict := c.Run("$('verdict').textContent")
	c.Open(linkOf(c), 1366, 768, false)
	complete(c)
	c.Shows("#rule", rule)
	c.Shows("#verdict", verdict[:strings.Index(verdict, ":")-len("\u00a0s")])
	saved := c.Download("$('save').click()", "later.seed")
	if saved != string(text) {
		t.Errorf("the page saves another file than the campaign's own:\n%s", saved)
	}
	replays(saved)

	c.Run("addChange('lost n1>n2 vote t99 #0 = yes', 'a change without effect')")
	complete(c)
	c.Shows("#rule", rule)
	replays(c.Download("$('save').click()", "canary-seed-1-changed.seed"))
}

// showsWrongResponse checks that the window has the wrong response and its server, and blames no other server.
func showsWrongResponse(t *testing.T, c *browsertest.Chromium) {
	t.Helper()
	server := c.Run("original.wrong.server")
	if !strings.HasPrefix(server, "n") {
		t.Fatalf("the wrong response is from %q", server)
	}
	c.Shows("#verdict", server+" gave "+c.Run("original.wrong.client")+" a wrong response")
	c.Shows(".operation-text.contradicts", c.Run("`wrong: ${nameOf(original.wrong)} ${briefly(original.wrong)}, from `")+server)
	c.Shows("#why li", "wrong response from "+server)
	c.Shows(".server.broken b", server)
	c.Shows("#forward", "event")
	if got := c.Run("document.querySelectorAll('.server.broken').length"); got != "1" {
		t.Errorf("the page blames %s servers", got)
	}
	marked, named := c.Run("original.contradicting.map(nameOf).sort().join()"), c.Run("[...original.why.operations].sort().join()")
	if marked != named {
		t.Errorf("the page marks %s, but the explanation names %s", marked, named)
	}
}

// TestFirstScreenOfRealServers also has the part of a laptop's screen that a browser leaves to a page.
func TestFirstScreenOfRealServers(t *testing.T) {
	c := browser(t)
	for _, name := range []string{"answer", "wiped"} {
		address := writeWith(t, &view.Page{Record: saved(t, name)}, nil)
		for _, size := range [][2]int{{1366, 768}, {1280, 600}} {
			c.Open(address, size[0], size[1], false)
			complete(c)
			showsWrongResponse(t, c)
		}
	}
}

// shownView is a script that describes all that an address must keep.
const shownView = `JSON.stringify([shown().done.digest, time, $("span").value, changes, $("picked").hidden || $("picked").innerText])`

func TestReloadLosesNothing(t *testing.T) {
	c := browser(t)
	keeps := func(script string) {
		t.Helper()
		c.Run(script)
		complete(c)
		c.Run("draw()")
		want := c.Run(shownView)
		reload(c)
		c.Run("draw()")
		if got := c.Run(shownView); got != want {
			t.Errorf("after %s, a reload changes\n%s into\n%s", script, want, got)
		}
	}
	c.Open(write(t, &view.Page{Playground: true, Request: guest.Request{Servers: 3}}), 1366, 768, false)
	complete(c)
	keeps(`$("span").value = "500"; goTo(2123456789); pick({ server: "n2" }); $("picked").querySelector(".offer button").click()`)
	c.Shows("#changes span", "n2 crashes")
	c.Shows(".server.picked", "crashed")
	keeps(`open({ scenario: "split-vote", seed: "1" })`)
	if got := c.Run("location.hash"); !strings.Contains(got, "split-vote") || strings.Contains(got, "change") {
		t.Errorf("the address of another run is %s", got)
	}

	c.Open(writeWith(t, &view.Page{Record: saved(t, "wiped")}, nil), 1366, 768, false)
	complete(c)
	keeps(`goTo(1e9); pick({ client: "c1", operation: original.operations.get("c1")[1] })`)
	keeps(`goTo(0); pick({ message: original.messages[20] })`)
	want := c.Run(shownView)
	c.Open(linkOf(c), 1366, 768, false)
	complete(c)
	if got := c.Run("draw(), " + shownView); got != want {
		t.Errorf("the link of a record shows %s, not %s", got, want)
	}
}

// TestDeleteAndTakeBack deletes the last of three splits that one random fault has become.
func TestDeleteAndTakeBack(t *testing.T) {
	const faults = `shown().struck.map((s) => s.values.line).filter((line) => !line.startsWith("split #500003 ")).join("\n")`
	const header = `JSON.stringify([document.querySelector("header").innerText, document.body.dataset.digest, $("figures").textContent, $("save").disabled])`
	const deleteSplit = `jump(original.struck.find((s) => s.values.line.startsWith("split #500003 ")).at); $("whatif").open = true; draw();
		[...$("struck").children].find((row) => row.textContent.startsWith(seconds(time))).lastChild.click()`
	c := browser(t)
	c.Open(write(t, &view.Page{Request: guest.Request{Scenario: "harm", Seed: "58", Set: []string{`workload.classes=["append"]`}}}), 1366, 768, false)
	complete(c)
	others, before := c.Run(faults), c.Run(header)

	// The simulator ends the discarded run before it answers the next request.
	if got := c.Run(deleteSplit + `; draw(); const saves = !$("save").disabled; $("changes").querySelector("button").click(); saves`); got != "false" {
		t.Error("the page offers to save a run that is not complete")
	}
	c.Run("simulator.call({ menu: true })")
	if got := c.Run("draw(), " + header); got != before {
		t.Errorf("a discarded run changes the header from %s to %s", before, got)
	}

	c.Run(deleteSplit)
	complete(c)
	if got := c.Run(faults); got != others || !strings.Contains(got, "split #500002 ") || c.Run("original.struck.length - changed.struck.length") != "1" {
		t.Errorf("the other faults are\n%s\nand they were\n%s", got, others)
	}

	// A fault that the reader adds can move others. The page lists them.
	c.Run(`runChanges([{ id: 0, line: "pause n3 #? = at 1s for 3s", text: "n3 is paused" }])`)
	complete(c)
	c.Shows("#changes summary", "Other faults that the changed run lacks")
}

func TestPageOfAnotherRunThanTheRecordedOne(t *testing.T) {
	rec := saved(t, "wiped")
	difference := guest.Difference(rec, scenarios.Expect{Verdict: scenarios.Pass, Digest: 1})
	c := browser(t)
	c.Open(writeWith(t, &view.Page{Record: rec, Difference: difference}, nil), 1366, 768, false)
	complete(c)
	c.Shows("#notice", fmt.Sprintf("This is not the recorded run. The seed file records the verdict pass, and the digest %016x", 1))
}
