package view_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"raftsim/internal/dev/browsertest"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
)

// watchStart notes in window.seen when the page first shows a server, and when the run is complete.
const watchStart = `window.seen = {};
setInterval(() => {
	if (!seen.picture && document.querySelector(".server")) seen.picture = performance.now();
	if (!seen.run && document.body && document.body.dataset.digest) seen.run = performance.now();
}, 20);`

// countFrames plays for 3 seconds, and returns the number of pictures per second.
const countFrames = `new Promise((resolve) => {
	goTo(1.5e9);
	play();
	let pictures = 0;
	const began = performance.now();
	requestAnimationFrame(function count(now) {
		pictures++;
		if (now - began < 3000) requestAnimationFrame(count);
		else { play(); resolve((1000 * pictures) / (now - began)); }
	});
})`

// timeJumps jumps to 100 times all over the run, and returns the median and the slowest jump in
// milliseconds. Each jump draws the whole page.
const timeJumps = `(async () => {
	const took = [];
	for (let i = 0; i < 100; i++) {
		await new Promise(requestAnimationFrame);
		const began = performance.now();
		goTo((original.now * ((i * 37) % 100)) / 100);
		draw();
		document.body.offsetHeight;
		took.push(performance.now() - began);
	}
	took.sort((a, b) => a - b);
	return [took[50], took[99]];
})()`

// BenchmarkPage measures a page with a run of mixed that has 41,000 steps. Other programs on the
// machine disturb it: repeat it, and take the best figures.
//
//	go test ./internal/tools/view -run - -bench Page -benchtime 1x -count 5
func BenchmarkPage(b *testing.B) {
	c := browsertest.New(b)
	address := write(b, &view.Page{Title: "mixed", Request: guest.Request{Scenario: "mixed", Seed: "58"}})
	text, err := os.ReadFile(strings.TrimPrefix(address, "file://"))
	must(b, err)
	size := compressedSize(b, text)
	number := func(script string) float64 {
		n, err := strconv.ParseFloat(c.Run(script), 64)
		must(b, err)
		return n
	}
	for b.Loop() {
		c.Open("about:blank", 1280, 800, false)
		c.Call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": watchStart})
		c.Call("Page.navigate", map[string]any{"url": address})
		for c.Run("!!(window.seen && seen.run)") != "true" {
			time.Sleep(200 * time.Millisecond) // each question takes time from the page
		}
		b.ReportMetric(float64(size)/1e6, "MB-compressed")
		b.ReportMetric(number("seen.picture")/1000, "s-to-picture")
		b.ReportMetric(number("seen.run")/1000, "s-to-whole-run")
		b.ReportMetric(number(countFrames), "pictures/s")
		jumps := strings.Fields(strings.Trim(c.Run(timeJumps), "[]"))
		for i, unit := range []string{"ms/jump", "ms/slowest-jump"} {
			ms, err := strconv.ParseFloat(jumps[i], 64)
			must(b, err)
			b.ReportMetric(ms, unit)
		}
		b.ReportMetric(memory(b, c), "MB-memory")
		b.ReportMetric(0, "ns/op")
	}
}

func compressedSize(t testing.TB, text []byte) int {
	t.Helper()
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the default level leaves base64 as it is, unlike the program gzip
	must(t, err)
	_, err = w.Write(text)
	must(t, err)
	must(t, w.Close())
	return packed.Len()
}

// memory returns how much memory the process of the page has for itself. It needs Linux.
func memory(b *testing.B, c *browsertest.Chromium) float64 {
	session := c.Session
	c.Session = ""
	defer func() { c.Session = session }()
	var info struct {
		ProcessInfo []struct {
			Type string
			ID   int
		}
	}
	must(b, json.Unmarshal(c.Call("SystemInfo.getProcessInfo", nil), &info))
	most := 0.0
	for _, process := range info.ProcessInfo {
		if process.Type != "renderer" {
			continue
		}
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", process.ID))
		_, rest, _ := strings.Cut(string(status), "RssAnon:")
		var kilobytes float64
		fmt.Sscan(rest, &kilobytes)
		most = max(most, kilobytes/1000)
	}
	return most
}
