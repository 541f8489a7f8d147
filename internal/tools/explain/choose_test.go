package explain

import "testing"

// Lost names share a row. A file with other bytes keeps its own, because it may be the log.
func TestOnlyLostNamesAreFolded(t *testing.T) {
	var events []Event
	for _, file := range []string{"a", "b", "c", "d", "wal"} {
		events = append(events, Event{Procs: []string{"n1"}, Text: file, traits: traits{loss: true}, name: file != "wal"})
	}
	if all := join(events, maxRepeatDistance, false); len(all) != 3 || all[1].files != 2 || all[2].Text != "wal" {
		t.Errorf("%+v", all)
	}
}
