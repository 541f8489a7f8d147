package browsertest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"raftsim/internal/dev/testlevel"
)

func TestWaitOutlastsAChangeOfThePage(t *testing.T) {
	testlevel.Costly(t, "drives a browser")
	dir := t.TempDir()
	const pages = 30
	// Each page opens the next one, and then stays busy. So scripts arrive while the page changes.
	for page := range pages {
		text := fmt.Sprintf(`<script>setTimeout(() => { location = "%d.html"; for (const end = Date.now() + 30; Date.now() < end; ); })</script>`, page+1)
		must(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("%d.html", page)), []byte(text), 0o644))
	}
	must(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("%d.html", pages)), []byte("<title>last</title><h1>The last page</h1>"), 0o644))
	c := New(t)
	c.Open("file://"+filepath.ToSlash(dir)+"/0.html", 400, 400, false)
	c.Wait(`document.title == "last" && document.readyState == "complete"`)
	c.Shows("h1", "The last page")
}
