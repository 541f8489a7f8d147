package bugreport

import (
	"slices"
	"testing"
)

func TestARareRequestIsShownAlthoughItFails(t *testing.T) {
	rare := step{group: groupUnanswered, operation: "replace"}
	usual := slices.Repeat([]step{{group: groupUnanswered, operation: "get"}}, 100)
	kept := chosen(append([]step{rare}, usual...))
	if kept[0] != rare || len(kept) > 10 {
		t.Errorf("got %v", kept)
	}
}

func TestTheRequestAfterTheLastSuccessIsShown(t *testing.T) {
	success, first := step{group: groupRequest}, step{group: groupRetry, text: "it leaks a lock"}
	if kept := chosen(append([]step{success, first}, slices.Repeat([]step{{group: groupRetry}}, 40)...)); kept[1] != first {
		t.Errorf("got %v", kept)
	}
}
