package view_test

import (
	"context"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"raftsim/internal/dev/browsertest"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
)

// program compiles simrun for the browser, once for all tests.
var program = sync.OnceValues(func() (*view.Program, error) {
	return view.Build(context.Background(), "raftsim/cmd/simrun", ".")
})

func browser(t *testing.T) *browsertest.Chromium {
	t.Helper()
	testlevel.Costly(t, "drives a browser")
	return browsertest.New(t)
}

// write writes a page and returns its address.
func write(t testing.TB, p *view.Page) string {
	t.Helper()
	built, err := program()
	must(t, err)
	return writeWith(t, p, built)
}

// writeWith is write for a page with another program, or without one.
func writeWith(t testing.TB, p *view.Page, built *view.Program) string {
	t.Helper()
	text, err := p.HTML(built)
	must(t, err)
	if !view.IsPage(text) {
		t.Fatal("the page does not look like one")
	}
	path := filepath.Join(t.TempDir(), "page.html")
	must(t, os.WriteFile(path, text, 0o644))
	return "file://" + path
}

// digestOf runs a seed file without a page.
func digestOf(t *testing.T, text string) string {
	t.Helper()
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	must(t, err)
	file, err := cat.ParseSeedFile("from the page", []byte(text))
	must(t, err)
	res, err := scenarios.Run(file.Case)
	must(t, err)
	if got := scenarios.FormatDigest(res.Digest); got != scenarios.FormatDigest(file.Expect.Digest) && file.Expect.Verdict != scenarios.Unstated {
		t.Errorf("the file says digest %x, but its run has %s", file.Expect.Digest, got)
	}
	return scenarios.FormatDigest(res.Digest)
}

// TestFailure opens a failure, steps back, loses a message, and replays the changed case outside the
// page.
func TestFailure(t *testing.T) {
	c := browser(t)
	c.Open(write(t, &view.Page{Title: "a failure", Request: guest.Request{Scenario: "canary", Seed: "1"}}), 1280, 800, false)
	c.Wait("document.body && document.body.dataset.digest")
	if got, want := c.Run("document.body.dataset.digest"), digestOf(t, c.Run("original.done.file")); got != want {
		t.Errorf("digest %s in the page, %s outside", got, want)
	}
	if text := c.Run("document.querySelector('header').textContent"); !strings.Contains(text, "ES/term-went-back") || !strings.Contains(text, "broke a rule at 2.60017") {
		t.Errorf("the page says %q", text)
	}
	c.Wait("document.querySelector('.server.broken')")
	c.Wait("original.why && !document.getElementById('reason').hidden")

	broke := c.Run("time")
	for _, key := range []string{"ArrowLeft", "ArrowLeft", "ArrowLeft", "ArrowLeft"} {
		c.Press(key)
	}
	if c.Run("time < "+broke) != "true" {
		t.Error("the left arrow does not go back")
	}
	c.Press("b")
	if at := c.Run("time"); at != broke {
		t.Errorf("B goes to %s, not to %s", at, broke)
	}

	c.Run(`$("jump").value = [...$("jump").options].find((o) => o.text.includes("lose power")).value; $("jump").dispatchEvent(new Event("change"))`)
	if at := c.Run("time"); at != "2.5e+09" {
		t.Errorf("the jump to the loss of power goes to %s", at)
	}

	// Lose an append to a server while it is under way.
	c.Run("goTo(original.messages.find((m) => m.type === 'app' && m.sent > 1e9).sent + 1)")
	c.Run("$('whatif').open = true")
	c.Wait("document.querySelector('#underway button')")
	c.Run("document.querySelector('#underway button').click()")
	c.Wait("document.querySelector('#picked .offer button')")
	c.Run("document.querySelector('#picked .offer button').click()")
	c.Wait("changed && changed.done")
	c.Shows("#picked p", "and is lost")
	if c.Run("document.querySelectorAll('svg.diagram').length") != "2" {
		t.Error("the page does not show both runs")
	}
	if c.Run("changed.done.digest !== original.done.digest && changed.done.differs > 1e9") != "true" {
		t.Errorf("the lost message changes nothing: %s", c.Run("JSON.stringify(changes)"))
	}
	if c.Run("time === changed.done.differs") != "true" {
		t.Errorf("the page is at %s, and not at the first difference at %s", c.Run("time"), c.Run("changed.done.differs"))
	}
	file := c.Download("document.getElementById('save').click()", "canary-seed-1-changed.seed")
	if !strings.Contains(file, "\nlost ") {
		t.Errorf("the seed file has no lost message:\n%s", file)
	}
	if got, want := c.Run("document.body.dataset.digest"), digestOf(t, file); got != want {
		t.Errorf("digest %s in the page, %s outside", got, want)
	}
	c.Run("document.querySelector('#changes button').click()")
	c.Wait("!changed && document.querySelectorAll('svg.diagram').length === 1")
}

// TestPointer finds a message in the diagram, where many of them share one element.
func TestPointer(t *testing.T) {
	c := browser(t)
	c.Open(write(t, &view.Page{Title: "play", Request: guest.Request{Servers: 3}}), 1280, 1100, false)
	c.Wait("document.body && document.body.dataset.digest")
	c.Run("goTo(original.commits[2].at); draw()")
	const place = `(() => {
		const [diagram, at] = [panes[0].diagram, document.querySelector(".diagram > g").getScreenCTM()];
		window.wanted = diagram.hits.find((hit) => hit.picks?.message?.type === "app" && hit.picks.message.sent > time);
		const [[ax, ay], [bx, by]] = [wanted.from, wanted.to];
		const point = new DOMPoint(ax + (bx - ax) * 0.6, ay + (by - ay) * 0.6).matrixTransform(at);
		return point.x + " " + point.y;
	})()`
	c.Click(place)
	if c.Run("picked !== null && picked.message === wanted.picks.message") != "true" {
		t.Errorf("a click on a message picks %s", c.Run("JSON.stringify(picked)"))
	}
	if got, want := c.Run("document.querySelector('.diagram title').textContent"), c.Run("words(wanted.picks.message)"); !strings.HasPrefix(got, want) {
		t.Errorf("the title of %s is %q", want, got)
	}
	c.Wait("document.querySelector('.flight.picked')")
}

// TestPlayground crashes the leader of a calm cluster, and opens the link to that run.
func TestPlayground(t *testing.T) {
	c := browser(t)
	address := write(t, &view.Page{Title: "play", Playground: true, Request: guest.Request{Servers: 3}})
	c.Open(address, 390, 844, true)
	c.Wait("document.querySelector('.server.is-leader')")
	c.Wait("original.done && document.querySelector('#menu button')")
	if wide := c.Run("document.documentElement.scrollWidth"); wide != "390" {
		t.Errorf("the page is %s pixels wide on a phone with 390", wide)
	}
	// A finger that taps on the leader picks it, and nothing else that comes below the finger when the
	// page shows what can be changed. A finger that scrolls picks nothing.
	before := c.Run("time")
	const leads = `(() => {
		const box = document.querySelector(".server.is-leader").getBoundingClientRect();
		return (box.x + box.width / 2) + " " + (box.y + box.height / 2);
	})()`
	c.Touch(leads, 0)
	c.Wait("picked && picked.server === original.leaders(time)[0].proc")
	c.Run("new Promise((resolve) => setTimeout(resolve, 300))")
	if got := c.Run("time"); got != before || c.Run("changes.length") != "0" {
		t.Errorf("a tap on the leader goes from %s to %s, and makes %s changes", before, got, c.Run("changes.length"))
	}
	c.Run("leavePicked(), scrollTo(0, 0)")
	c.Touch(leads, 100)
	c.Wait("scrollY > 0")
	if got := c.Run("picked"); got != "<nil>" {
		t.Errorf("to scroll the page picks %s", got)
	}

	leader := c.Run("document.querySelector('.server.is-leader').focus(), document.activeElement.dataset.name")
	c.Press("Enter")
	c.Wait("document.getElementById('picked').textContent.includes('" + leader + "')")
	c.Run("document.querySelector('#picked .offer button').click()")
	c.Wait("changed && changed.done && changed.elections.length > original.elections.length")

	// A client asks for something else. A mistake in what was typed keeps the last run.
	c.Run("picked = { client: 'c1' }; goTo(2.1e9)")
	c.Wait("document.querySelector('#picked input')")
	c.Run("document.querySelector('#picked input').value = 'nonsense'; document.querySelector('#picked .offer button').click()")
	c.Wait("document.getElementById('picked').textContent.includes('\"nonsense\" is not an operation')")
	c.Wait("document.querySelector('#picked input').getBoundingClientRect().bottom < innerHeight")
	if typed := c.Run("document.querySelector('#picked input').value"); typed != "nonsense" {
		t.Errorf("after a mistake, the field has %q", typed)
	}
	c.Run("document.querySelector('#picked input').value = 'put k1'; document.querySelector('#picked .offer button').click()")
	c.Wait("changed && changed.done && changes.length === 2 && changed.done.file.includes('= put k1 after ')")
	// The page goes on to that operation, and not back to the crash.
	c.Wait("time > 2e9 && changed.operations.get('c1').find((o) => o.at >= time).what === 'put k1'")

	c.Run("document.getElementById('link').click()")
	c.Wait("document.querySelector('#linked a')")
	link := c.Run("document.querySelector('#linked a').href")
	if len(link) > 2000 {
		t.Errorf("the link has %d bytes", len(link))
	}
	digest := c.Run("changed.done.digest")
	c.Open(link, 1280, 800, false)
	c.Wait("document.body && document.body.dataset.digest")
	if got := c.Run("document.body.dataset.digest"); got != digest {
		t.Errorf("the run of the link has digest %s, not %s", got, digest)
	}
	c.Press(" ")
	before = c.Run("time")
	c.Wait("time > " + before)

	// The page notices a link that lacks its end, or names no run.
	c.Open(link[:strings.LastIndex(link, "&change=")], 1280, 800, false)
	c.Wait("document.body && document.body.dataset.digest")
	c.Shows("#notice", "This is not the run of the link")
	c.Run("location.hash = 'scenario=mix&seed=1'")
	c.Wait("!changed && original.done")
	c.Shows("#notice", `The link is corrupted: unknown scenario "mix"`)
}

// TestKeyboard changes a run without a mouse: it goes to a client, and types an operation for it.
func TestKeyboard(t *testing.T) {
	c := browser(t)
	c.Open(write(t, &view.Page{Title: "play", Playground: true, Request: guest.Request{Servers: 3}}), 1280, 800, true)
	c.Wait("document.querySelector('.client') && original.done")
	c.Run("goTo(2.1e9)")
	focused := func(what string) string { return c.Run("String(document.activeElement." + what + ")") }
	for range 20 {
		if c.Press("Tab"); focused("dataset.name") == "c1" {
			break
		}
	}
	c.Press("Enter")
	c.Wait("document.activeElement.matches('#picked input')")
	if changed := c.Run("changes.length"); changed != "0" {
		t.Errorf("Enter on a client made %s changes before anything was typed", changed)
	}
	c.Run("document.activeElement.select()")
	for _, letter := range "put k1" {
		c.Press(string(letter))
	}
	c.Press("Enter")
	c.Wait("changed && changed.done && changed.operation('c1', 2.2e9).what === 'put k1'")
	c.Wait("document.activeElement.matches('#picked input')") // the keyboard keeps its place
	c.Press("Escape")
	if name := focused("dataset.name"); name != "c1" {
		t.Errorf("Escape goes to %s", name)
	}
	before := c.Run("time")
	c.Press("ArrowRight")
	if c.Run("time > "+before) != "true" {
		t.Error("the right arrow does not go on")
	}
}

// TestText shows that the title and errors never become markup. TestForeignRecord does so for the text of a run.
func TestText(t *testing.T) {
	const markup = `</script><img src=x onerror="window.harmed = true">`
	c := browser(t)
	c.Open(write(t, &view.Page{Title: markup, Request: guest.Request{File: "nothing", Name: markup}}), 1280, 800, false)
	c.Wait("document.getElementById('verdict') && document.getElementById('verdict').className === 'bad'")
	quoted := strconv.Quote(markup)
	if c.Run("document.title === "+quoted+" && document.getElementById('verdict').textContent.includes('onerror')") != "true" {
		t.Errorf("the page says %s", c.Run("document.getElementById('verdict').textContent"))
	}
	if c.Run("document.querySelectorAll('img').length + (window.harmed ? 1 : 0)") != "0" {
		t.Error("text of a user has become markup")
	}
}

// TestSize keeps pages small enough for artifacts and mail. Most of a page is the program: packages
// that it does not need, such as parsers of Go, belong behind the constant inPage of package cli.
func TestSize(t *testing.T) {
	testlevel.Costly(t, "builds the program for browsers")
	text, err := os.ReadFile(strings.TrimPrefix(write(t, &view.Page{Title: "size", Request: guest.Request{Servers: 3}}), "file://"))
	must(t, err)
	size := compressedSize(t, text)
	t.Logf("%d bytes", size)
	if size > 3_750_000 {
		t.Errorf("a page has %d bytes when compressed, more than 3,750,000", size)
	}
}

// TestBuildMistake shows that a program that cannot be compiled gets one sentence.
func TestBuildMistake(t *testing.T) {
	_, err := view.Build(context.Background(), "raftsim/nothing", ".")
	if err == nil || strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), "raftsim/nothing does not compile here") {
		t.Errorf("error %v", err)
	}
}

// digests is the number of runs that TestDigests compares. More of them:
//
//	RAFTSIM_FULL=1 go test ./internal/tools/view -run Digests -digests 200
var digests = flag.Int("digests", 20, "compare the digests of so many runs in the browser and outside")

// TestDigests makes runs of all scenarios in the browser and outside. One worker makes all of them,
// without pictures: that takes the least CPU time.
func TestDigests(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	must(t, err)
	c := browser(t)
	c.Open(write(t, &view.Page{Title: "digests", Request: guest.Request{Servers: 3}}), 1280, 800, false)
	c.Wait("document.body && document.body.dataset.digest")
	compare := func(name string, seed uint64) {
		made, err := cat.Case(name, seed)
		must(t, err)
		res, err := scenarios.Run(made)
		must(t, err)
		request, err := json.Marshal(guest.Request{Scenario: name, Seed: scenarios.FormatSeed(seed), Brief: true})
		must(t, err)
		got := c.Run(`new Promise((resolve) => simulator.ask("run", ` + string(request) + `,
			(message) => resolve(message.done ? message.done.digest : message.error)))`)
		if want := scenarios.FormatDigest(res.Digest); got != want {
			t.Errorf("%s seed %d: digest %s in the browser, %s outside", name, seed, got, want)
		}
	}
	names := cat.Names(true)
	for i := range *digests {
		compare(names[i%len(names)], uint64(i+1))
	}
	for _, name := range cat.Stories() {
		compare(name, 1)
	}
	t.Logf("compared %d runs of %d scenarios, and %d stories", *digests, len(names), len(cat.Stories()))
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
