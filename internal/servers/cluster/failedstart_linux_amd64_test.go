package cluster

import (
	"strings"
	"testing"

	"raftsim/internal/past/oldnames"
)

func TestFailedStartIsNamedByItsError(t *testing.T) {
	const name, lastWords = "CRASH/program-ended: exit code 1: Error a gap", "CRASH/program-ended: exit code 1: Information frees its pools"
	for _, how := range []string{"fails", "fails-in-file"} {
		v, _ := play(t, serverInCWith(t, `["`+how+`", "<Error> a gap\n<Information> frees its pools\n"]`)).Primary()
		if v.Identity() != name || v.Limitations != "n1 logged: <Error> a gap\nn1 logged: <Information> frees its pools\n" {
			t.Errorf("%s: %q with the notes %q", how, v.Identity(), v.Limitations)
		}
		if !oldnames.MayBe(lastWords, v) {
			t.Errorf("an older seed file does not mean %+v", v)
		}
	}
}

func TestLogFatalNamesAFailedStart(t *testing.T) {
	v, _ := play(t, systemOf(t, "complain exit-once"), restart).Primary()
	if v.Mark != "exit code 1: asks for a restart" || !strings.Contains(v.Limitations, "cannot read the limits") {
		t.Errorf("%q with the notes %q", v.Mark, v.Limitations)
	}
}

func TestClusterThatNeverFormsShowsItsLog(t *testing.T) {
	v, _ := play(t, systemOf(t, "complain hang"), restart).Primary()
	if v.Rule != "server-not-ready" || !strings.Contains(v.Limitations, "cannot read the limits") {
		t.Errorf("%v with the notes %q", v, v.Limitations)
	}
	cat := catalogueOf(t, systemOf(t, "", "#server", "formed = { log = 'never' }"))
	c, err := cat.Case("calm", 1)
	if err != nil {
		t.Fatal(err)
	}
	if r := recorded(t, cat, c); !strings.Contains(r.Undecided, "n1 logged: ") {
		t.Errorf("undecided: %q", r.Undecided)
	}
}
