package clusterfile

import (
	"strings"
	"testing"
)

func TestPatternsCaptureTermsAndGroups(t *testing.T) {
	twelve := Election{Term: 12, HasTerm: true}
	ofGroup := Election{Group: "a-1", Term: 12, HasTerm: true}
	for _, c := range []struct {
		text, line string
		want       Election
	}{
		{text: "won (t${term})", line: "won (the vote), won (t12)", want: twelve},
		{text: "${term} won", line: "12 won", want: twelve},
		{text: "won${any}${term}", line: "won by n1 in 12", want: twelve},
		{text: "won term=${term}", line: "won \x1b[2mterm=\x1b[0m12", want: twelve},
		{text: "won ${term}", line: "won 0x1f"},
		{text: "won ${term}", line: "won nothing"},
		{text: "${group} won ${term}", line: "10:00 a-1 won 12", want: ofGroup},
		{text: `"term":${term}${any}"shard":"${group}`, line: `{"term":12,"id":3,"shard":"a-1","at":5}`, want: ofGroup},
		{text: "", line: "won"},
	} {
		if got, matches := NewPattern(c.text).Match([]byte(c.line)); got != c.want || matches != c.want.HasTerm {
			t.Errorf("%q in %q: %+v, %v", c.text, c.line, got, matches)
		}
	}
}

func TestMistakesInLeads(t *testing.T) {
	for keys, want := range map[string]string{
		`"won ${trem}"`:                        "leads can also have ${any}, ${term} and ${group}",
		`"won ${term} ${term}"`:                "at most once",
		`"won ${group}${term}"`:                "text between",
		`"${any} ${term}"`:                     "words of the line",
		`"won ${group}"`:                       "${group} needs ${term}",
		`"won", term = "stands"`:               "must have ${term}",
		`"won ${term}", term = "in ${term}"`:   "already",
		`"won ${group}", term = "in ${term}"`:  "both or neither",
		`"won ${term}", until = "in ${term}"`:  "write ${any}",
		`"won ${term}", with = "other"`:        "earlier table of servers",
		`"won", term = "${servers:x} ${term}"`: "no table of servers",
	} {
		_, err := Parse(FileName, []byte(strings.Replace(joinerFile, `"has won"`, keys, 1)), testFaults)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", keys, err, want)
		}
	}
}
