package view_test

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/dev/browsertest"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
)

// TestChangesOfCalmCluster makes its steps in one page, because each page compiles the simulator.
func TestChangesOfCalmCluster(t *testing.T) {
	c := browser(t)
	c.Open(write(t, &view.Page{Playground: true, Request: guest.Request{Servers: 3}}), 1366, 768, false)
	complete(c)
	expect := func(script, want string) {
		t.Helper()
		if got := c.Run(script); got != want {
			t.Errorf("%s is %q, want %q", script, got, want)
		}
	}

	// A double click cuts the leader off once, and that is an outage. The line for now lies above the band of the cut.
	c.Wait(`document.querySelector(".server.is-leader") !== null`) // the page draws it in the next frame
	c.Click(browsertest.MiddleOf(".server.is-leader"))
	c.Run(`for (const detail of [1, 2]) {
		time += detail; draw();
		[...document.querySelectorAll(".offer button")].find((b) => b.textContent === "Cut off").dispatchEvent(new MouseEvent("click", { detail }));
	}`)
	complete(c)
	expect("changes.length", "1")
	expect("changed.longestOutage().length > 2e8", "true")
	c.Shows(".server .flag", "cut from")
	expect(`(({ content, now }) => content.querySelector(".apart").compareDocumentPosition(now) === Node.DOCUMENT_POSITION_FOLLOWING)(panes[1].diagram)`, "true")
	c.Run("runChanges([])")

	// Delete and "Take back" affect only their own row.
	do := func(script, faults string) {
		t.Helper()
		c.Run(script)
		complete(c)
		expect(`shown().struck.map((s) => s.at / 1e9).filter(Number.isInteger).join() + (shown().messages.some((m) => m.fate === "fault") ? " lost" : "")`, faults)
	}
	cut := func(second int) string {
		return fmt.Sprintf(`jump(%de9); pick({ server: "n1" }); [...document.querySelectorAll(".offer button")].find((b) => b.textContent === "Cut off").click()`, second)
	}
	remove := func(row int) string {
		return fmt.Sprintf(`draw(); $("struck").querySelectorAll("button")[%d].click()`, row)
	}
	takeBack := func(row int) string {
		return fmt.Sprintf(`draw(); $("changes").querySelectorAll("button")[%d].click()`, row)
	}
	c.Run(`$("whatif").open = true`)
	do(cut(2), "2")
	do(remove(0), "")
	do(cut(3), "3")
	do(cut(5), "3,5")
	c.Shows("#changes s", "n1 is cut off at 2")
	screenshot(t, c, "what-if")
	expect(`draw(), [...$("picked").querySelectorAll(".offer button"), [...$("changes").querySelectorAll("button")].at(-1), $("struck").lastChild.lastChild].every((button) => {
		const box = button.getBoundingClientRect();
		return document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2) === button;
	})`, "true")
	do(remove(0), "5")
	do(takeBack(0), "5")
	do(takeBack(3), "3,5")
	do("runChanges([])", "")
	do(`pick({ message: original.messages.find((m) => m.type === "app" && m.sent > 2e9) }); $("picked").querySelector(".offer button").click()`, " lost")
	do(remove(0), "")
	do(takeBack(1), " lost")
	c.Run(`runChanges([]); $("whatif").open = false`)
	c.Press("Escape")
	c.Run("jump(0)")
	c.Press("E")
	expect("time === original.elections[0].at", "true")

	c.Run(`pick({ message: original.messages.find((m) => m.type === "reply" && m.sent > 2e9) })`)
	c.Shows("#picked p", "has its response")
	for _, delay := range []string{"", "-20", "0.2", "60001"} {
		c.Run(`$("picked").querySelector("input").value = "` + delay + `"; $("picked").querySelectorAll(".offer button")[2].click()`)
		c.Shows("#picked .bad", "The delay must be a whole number")
		expect("changes.length", "0")
	}

	// A bad seed leaves the run as it is.
	digest := c.Run("original.done.digest")
	c.Click(browsertest.MiddleOf("#more"))
	run := func(seed string) {
		c.Run(`$("menu").querySelector("input").value = "` + seed + `"; $("menu").querySelector("input + button").click()`)
	}
	run("x")
	c.Wait(`$("menu").querySelector(".bad").textContent`)
	c.Shows("#menu .bad", "is not a seed")
	expect("draw(), document.body.dataset.digest", digest)

	// A time that the reader chooses during a run stays.
	c.Run(`open({ servers: 5 }); const add = original.add; original.add = (part) => { add.call(original, part); if (!moved) jump(12345); }`)
	complete(c)
	expect("time", "12345")
	expect(`$("other").close(); jump(2.1e9); draw(); panes[0].diagram.bottom <= panes[0].diagram.height`, "true")
	screenshot(t, c, "five-servers")
}

func TestKeyboardInRecord(t *testing.T) {
	c := play(t, saved(t, "wiped"))
	press := func(key string, code int) {
		for _, kind := range []string{"rawKeyDown", "keyUp"} {
			c.Call("Input.dispatchKeyEvent", map[string]any{"type": kind, "key": key, "windowsVirtualKeyCode": code})
		}
		c.Run("draw()")
	}
	c.Run("$('jump').focus()")
	for range 3 {
		press("ArrowDown", 40)
	}
	if got := c.Run("$('jump').selectedIndex + ' ' + (time === original.why.key[2].at)"); got != "3 true" {
		t.Errorf("after three steps in the list of jumps, its entry and whether the page is there: %s", got)
	}

	before := c.Run("time")
	c.Run("$('read').focus()")
	c.Press("Enter")
	press("End", 35)
	c.Wait("$('why').scrollTop > 0")
	if got := c.Run("time"); got != before {
		t.Errorf("End in the explanation goes from %s to %s", before, got)
	}

	c.Run("showExplanation(false); $('whatif').firstElementChild.focus()")
	c.Press("Enter")
	c.Wait("$('underway').querySelector('button')")
	c.Press("Tab")
	message := c.Run("document.activeElement.textContent")
	c.Press("Enter")
	c.Wait("picked?.message")
	c.Press("Escape")
	if got := c.Run("document.activeElement.textContent"); got != message || !strings.Contains(message, " from ") {
		t.Errorf("Escape goes from the details of %q to %.80q", message, got)
	}

	c.Run(`$("span").value = "20"`)
	c.Click(browsertest.MiddleOf("#broke"))
	if got := c.Run("draw(), String(stretch.span)"); got != "20000000" {
		t.Errorf("at the violation, the diagram has %s ns in place of the chosen 20 ms", got)
	}
}
