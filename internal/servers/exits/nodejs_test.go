package exits

import (
	"strings"
	"testing"
	"time"

	"raftsim/internal/engine/native"
)

func TestUncaughtExceptionsOfNodeJS(t *testing.T) {
	const (
		source = "started\n/app/db.js:7\n  throw e\n  ^\n\n"
		inNode = "\n    at read (node:internal/fs:2:3)\n    at Array.map (<anonymous>)"
		inLoad = "\n    at Log.load (/app/log.js:14:3)"
	)
	age := func(int) time.Duration { return 0 }
	for _, c := range []struct{ report, want string }{
		{source + "AssertionError [ERR_ASSERTION]: 1 == 0" + inLoad + " {\n  actual: 1\n}", "AssertionError ERR_ASSERTION, in Log.load (log.js)"},
		{source + "Error: read ECONNRESET" + inNode + "\nEmitted 'error' event on Peer instance at:" + inLoad, "Error: read ECONNRESET, in Log.load (log.js)"},
		{source + "Error: gap at 7\n    at file:///app/db.js:7:3 {\n  [cause]: undefined\n}", "Error: gap at, in db.js:7"},
		{source + "Error: no log" + inLoad + " {\n  [cause]: Error: EIO: i/o error, read" + inNode + "\n}", "Error: EIO i/o error read, in Log.load (log.js)"},
		{source + "gap 7", "gap"},
		{"TypeError: x is not a function" + inLoad, "TypeError: x is not a function, in Log.load (log.js)"},
	} {
		output := c.report + "\n\nNode.js v20.20.2\n"
		e := endingOfBinary(native.Exit{Code: 1}, output, age, time.Second)
		if e.mark != c.want || e.bareMark != endingByLog(native.Exit{Code: 1}, output, age, time.Second).mark {
			t.Errorf("%s: mark %q, bare %q", output, e.mark, e.bareMark)
			continue
		}
		trouble := diskTrouble{errorUntil: 1}
		if e.panic.OfRuntime() != strings.HasPrefix(c.want, "TypeError") || trouble.isNamedBy(e.panic) != strings.Contains(c.want, "EIO") {
			t.Errorf("%s: %+v", output, e.panic)
		}
		for cut := range len(output) {
			endingOfBinary(native.Exit{Code: 1}, output[cut:], age, time.Second)
		}
		if caught := endingOfBinary(native.Exit{Code: 1}, c.report, age, time.Second); caught.panic != nil {
			t.Errorf("%s: counts as uncaught without the version", c.report)
		}
	}
}
