package history

import (
	"strings"
	"testing"

	"raftsim/internal/servers/workplan"
)

func TestLongAnswerEndsAfterAField(t *testing.T) {
	field := `"Key":"` + strings.Repeat("k", 120) + `"`
	o := Operation{Answer: []byte("{" + field + "," + field + "}"), Verb: new(workplan.Verb)}
	if got := o.AnswerText(); got != "{"+field+", ..." {
		t.Errorf("the answer is %s", got)
	}
}

func TestLongRequestLeavesRoomForItsOutcome(t *testing.T) {
	answer := `{"Calls":[{"Txn":{"If":[` + strings.Repeat(`{"Key":"}"},`, 30) + `1]},"Response":{"Revision":7}}]}`
	if got := briefAnswer([]byte(answer)); !strings.HasSuffix(got, ` ...},"Response":{"Revision":7}}]}`) {
		t.Errorf("the answer is %s", got)
	}
}
