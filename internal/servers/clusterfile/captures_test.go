package clusterfile

import (
	"strings"
	"testing"
)

func TestValuesThatNeverComeAndOtherMistakes(t *testing.T) {
	const (
		once    = "[[step]]\nwhen = 'once'\nrequest = 'POST /init'\n"
		each    = "[[step]]\nwhen = 'after-start'\nrequest = 'POST /id'\n"
		capture = "capture = { id = 'id' }\n"
		uses    = "[[step]]\nwhen = 'after-start'\nrequest = 'POST /${captured id}'\n"
	)
	for _, c := range []struct{ server, tables, want string }{
		{"env = { ID = '${captured id}' }", once + capture, "n1 would wait for it for ever"},
		{"env = { ID = '${except n1 ${captured id}}' }", once + capture, ""},
		{"env = { ID = '${captured id}' }", each + capture, "n1 would wait for it for ever"},
		{"", each + "on = 'n1'\n" + capture + uses, "n2 would wait for it for ever"},
		{"", each + capture + strings.Replace(uses, "${captured id}", "${others ${captured id}}", 1), ""},
		{"formed = { log = '${captured id}' }", once + capture, "must not have a captured value"},
		{"", each + capture + "[operator]\nsnapshot = 'POST /${captured id}'", "each server has its own"},
		{"", once + capture + "[operator]\nsnapshot = 'POST /${captured id}/${client}'", ""},
		{"", "[operator]\nsnapshot = 'POST /${adress}'", "did you mean address?"},
		{"", "[operator]\nremvoe = 'POST /'", "did you mean remove?"},
		{"", "[operator]\nsnapshot = 'POST /'\nargs = ['${servers:nokind}']", "no table of servers"},
		{"", "[[step]]\nwhen = 'once'\nargs = ['${servers:nokind}']", "no table of servers"},
		{"", "[[step]]\nwhen = 'once'\nargs = []", "a step needs a request"},
		{"", once + "on = []", "must list servers"},
		{"", once + "missing = [404]", "unknown key"},
		{"", once + "capture = { a = 'x', A = 'y' }", "appears twice"},
		{"", once + "body = '{\"shares\": ${setting n}}'\n[settings]\nn = { min = 1, max = 3 }", ""},
	} {
		text := strings.NewReplacer("#server", c.server, "#workload", c.tables).Replace(joinerFile)
		_, err := Parse("cluster.toml", []byte(text), testFaults)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s %s: got %v, want %q", c.server, c.tables, err, c.want)
		}
	}
}

func TestMisspeltCodes(t *testing.T) {
	for word, want := range map[string]string{
		"NotFund": "NotFound", "Notfound": "NotFound", "not_found": "NotFound", "NotLeader": "", "unavailable": "", "Not found": "",
	} {
		if got := codeLike(word); got != want {
			t.Errorf("%s is like %q, want %q", word, got, want)
		}
	}
}

func TestGapsInLines(t *testing.T) {
	f := mustParse(t, strings.Replace(joinerFile, `"has won"`, `"shard 7${any}leader ${number}."`, 1))
	part, _ := f.TrialPlace().Expand(f.Servers[0].LeadsLog)
	for line, want := range map[string]bool{"shard 7, term 3, leader 1.": true, "shard 8, leader 1.": false, "leader 1. shard 7": false} {
		if LineHas([]byte(line), part) != want {
			t.Errorf("%q has %q: want %v", line, part, want)
		}
	}
}

func TestOperatorAsksItsOwnKind(t *testing.T) {
	f := mustParse(t, strings.NewReplacer("#server", "[[server]]\nname = 'front'\npackage = '.'", "#client", "ask = 'front'",
		"#workload", "[operator]\nsnapshot = 'POST /'\nask = 'server'").Replace(joinerFile))
	if f.Operator.Ask != f.Servers[0] {
		t.Errorf("it asks %s", f.Operator.Ask.Name)
	}
}
