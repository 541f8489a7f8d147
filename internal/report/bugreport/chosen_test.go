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
