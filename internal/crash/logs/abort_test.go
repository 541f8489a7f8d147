package logs

import (
	"strings"
	"testing"
	"time"
)

func TestAborts(t *testing.T) {
	const (
		eio     = "Input/output error"
		failed  = `{"s":"E","ctx":"a","msg":"Engine","attr":{"error_str":"` + eio + `"}}` + "\n"
		bare    = `{"s":"F","ctx":"a","msg":"Fatal assertion","attr":{"file":"src/log.cc","line":7}}` + "\n"
		handler = `{"s":"F","ctx":"a","msg":"Got signal: 6"}` + "\n" + `{"s":"I","ctx":"a","msg":"Frame"}` + "\n"
	)
	for _, c := range []struct {
		output, mark string
		pause        time.Duration // after each line
		blamesDisk   bool
	}{
		{failed + bare + handler, "Fatal assertion: Engine: " + eio + ", in log.cc", 0, true},
		{failed + bare, "Fatal assertion, in log.cc", 2 * instant, false},
		{strings.Replace(failed, `"a"`, `"b"`, 1) + bare + handler, "Fatal assertion, in log.cc", 0, false},
		{failed + `{"s":"I","ctx":"a","msg":"Retrying"}` + "\n" + bare, "Fatal assertion, in log.cc", 0, false},
		{failed + `{"s":"F","ctx":"a","msg":"Assertion","attr":{"expr":"n > 0"}}` + "\n" + handler, "Assertion: n > 0", 0, false},
		{"sync: " + eio + "\nBacktrace:\n./db(run+0x1a)[0x4005]\n#1  0x4006 in main\n", "sync " + eio, 0, true},
		{"ERROR " + eio + "\nFATAL aborting\n", "aborting: " + eio, 0, true},
		{"ERROR " + eio + "\nFATAL the log has a gap\n", "the log has a gap", 0, false},
		{"ERROR " + eio + "\nterms differ\n", "terms differ", 0, false},
		{"ERROR " + eio + "\n", eio, 2 * instant, false},
		{"FATAL " + eio + "\nSegmentation fault\n", eio, 0, false},
		{"FATAL " + eio + "\nfree(): invalid pointer\n", eio, 0, false},
	} {
		age := func(later int) time.Duration { return time.Duration(later+1) * c.pause }
		p := SignalCrash(6, c.output, age, time.Second)
		if blames := !p.OfRuntime() && strings.Contains(p.Text, eio); p.Mark != "SIGABRT: "+c.mark || blames != c.blamesDisk {
			t.Errorf("%s: %+v", c.output, p)
		}
		if !SignalCrash(11, c.output, age, time.Second).OfRuntime() {
			t.Errorf("%s excuses SIGSEGV", c.output)
		}
		for length := range len(c.output) {
			SignalCrash(6, c.output[:length], age, time.Second)
		}
	}
}
