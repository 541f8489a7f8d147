package nightreport

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"raftsim/internal/dev/browsertest"
	"raftsim/internal/dev/testlevel"
)

func TestPage(t *testing.T) {
	testlevel.Costly(t, "drives a browser")
	c := browsertest.New(t)
	open := func(address string, width, height int, dark bool) {
		c.Open(address, width, height, dark)
		c.Wait(`document.querySelector("h1") && document.readyState == "complete"`)
	}
	expect := func(script, want string) {
		t.Helper()
		if got := c.Run(script); got != want {
			t.Errorf("%s\n got: %s\nwant: %s", script, got, want)
		}
	}
	each := func(selector, value string) string {
		return fmt.Sprintf(`[...document.querySelectorAll(%q)].map((e) => %s).join("|")`, selector, value)
	}
	const fits = `document.documentElement.scrollWidth <= document.documentElement.clientWidth`
	const paper = `getComputedStyle(document.body).backgroundColor`

	// The folder moves, as the artifact of a job does.
	base := t.TempDir()
	job, download := filepath.Join(base, "job"), filepath.Join(base, "download")
	f := allStates(t, filepath.Join(job, "the store #1"))
	writePage(t, f.report(filepath.Join(job, "out")).Outline(), filepath.Join(job, "out"))
	f.store.Close()
	must(t, os.Rename(job, download))
	address := "file://" + filepath.ToSlash(download) + "/out/report.html"

	open(address, 390, 844, true)
	c.Shows("h1", "Night 2027-03-05 is not green")
	c.Shows("#reasons li", "shard 2 of 2 is missing")
	c.Shows("h3", "ES/new")
	expect(fits, "true")
	expect(paper, "rgb(18, 20, 23)")

	open(address, 1440, 900, false)
	expect(paper, "rgb(244, 245, 247)")
	expect(each("section", "e.id"), "new|back-again|seen-before-but-not-listed|seen-before-and-listed|not-seen|fixed|entries|unjudged|unreached|plans")
	expect(each("article h3", "e.textContent"), "new ES/new|new LIN/x: hidden|back again ES/back|seen before but not listed ES/unlisted")
	expect(`[...document.querySelectorAll("a[href^='#']")].every((a) => document.querySelector(a.hash))`, "true")
	expect(`[...document.querySelectorAll("[id]")].every((e) => document.querySelectorAll("#" + e.id).length == 1)`, "true")
	expect(each("#plot-findings rect:last-child", "e.textContent"), "2027-03-05: 3 seen before, 1 back again, 2 new")
	expect(each("#plot-runs text", "e.textContent"), "0|500|1k|2027-03-01|2027-03-03|2027-03-05")
	expect(each("#plot-situations path", "e.getBBox().y + ' ' + e.getBBox().height"), "50 50|0 75")
	expect(each("tr:nth-child(2) td", "e.textContent.trim()"), "2027-03-05|findings|1,000|70|3|2|1|3|1 of 4")
	c.Click(browsertest.MiddleOf(".explanation summary"))
	c.Shows(".explanation pre", "n1 and n2 lead in term 3")
	c.Click(browsertest.MiddleOf("a.primary"))
	c.Wait(`document.title == "viewer"`)

	// The first screen has all causes, and each leads to its findings.
	dir := t.TempDir()
	open(writePage(t, manyNames(t, dir).report(dir).Outline(), dir), 1440, 900, false)
	expect(each("#causes h2", "e.textContent"), "The setup|Lost or wrong data|Servers that stay down|Standstills|Exits and panics")
	expect(`document.querySelector("#causes").getBoundingClientRect().bottom < innerHeight`, "true")
	c.Shows(".cause li", "no fault; operations: auth, txn")
	c.Shows(".cause .look", "A run without faults")
	c.Click(browsertest.MiddleOf(".cause a"))
	c.Wait(`document.querySelector("article:target h3")?.textContent == "new LIN/own-judge: watch-unique"`)

	dir = t.TempDir()
	open(writePage(t, hostile(t, dir).report(dir).Outline(), dir), 390, 844, false)
	c.Run(`for (const e of document.querySelectorAll("details")) e.open = true`)
	expect(`document.querySelectorAll("img, script, [onerror]").length`, "0")
	expect(`document.body.innerText.includes("<script>alert(2)</script>") && !document.body.innerText.includes("rm -r")`, "true")
	expect(`[...document.links].every((a) => a.href.startsWith(new URL(".", location).href))`, "true")
	expect(fits, "true")

	// The names of nights do not overlap, and stay in the window.
	const labelsFit = `[...document.querySelectorAll("#plot-runs .night")].map((e) => e.getBoundingClientRect())
		.every((box, i, all) => box.left >= (i ? all[i - 1].right : 0) && box.right <= innerWidth)`
	for _, nights := range []int{1, 2, 3, 365} {
		h := crowded(5, "a sentence")
		h.Nights = h.Nights[len(h.Nights)-nights:]
		for i := range h.Nights {
			h.Nights[i].Name = fmt.Sprintf("2027-01-01-run-%d", 88000+i)
		}
		open(writePage(t, New(h, Place{Files: fstest.MapFS{}, Call: "simrun"}).Outline(), t.TempDir()), 390, 844, false)
		expect(`document.querySelectorAll("#plot-runs rect").length`, fmt.Sprint(nights))
		expect(labelsFit+" && "+fits, "true")
	}
}
