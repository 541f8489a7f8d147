package txn

import (
	"fmt"
	"testing"
)

// withoutOrder returns transactions whose anomaly only the search finds.
func withoutOrder() []Transaction {
	all := parse("wx1 wa1; wx2 wb1; wy1 wc1; wy2 wd1; rx1 rc1 rd1; rx2 rc1 rd1; ry1 ra1 rb1; ry2 ra1 rb1")
	for i := range all {
		all[i].Client, all[i].Start, all[i].End = i, 0, 1
	}
	return all
}

// harmless returns more writes than the search takes at once.
func harmless(keys int) (all []Transaction) {
	for i := range MaxSearched + 1 {
		write := Step{Kind: Write, Key: fmt.Sprint(i % keys), Value: Text(fmt.Sprint(i))}
		all = append(all, Transaction{ID: 100 + i, Start: int64(2 + i), End: int64(2 + i), Outcome: Committed, Steps: []Step{write}})
	}
	return all
}

func TestLongHistoryHidesNoAnomaly(t *testing.T) {
	got := historyOf(t, append(harmless(1), withoutOrder()...)).Check(StrictSerializable, manySteps)
	if len(got.Anomalies) != 1 || got.Anomalies[0].Type != NoOrder {
		t.Errorf("got %+v", got)
	}
}

func TestOnlyLongPartsAreSkipped(t *testing.T) {
	for _, c := range []struct {
		level         Level
		keys, skipped int
	}{
		{level: StrictSerializable, keys: 1, skipped: MaxSearched + 1},
		{level: StrictSerializable, keys: 2},
		{level: StrictSerializable, keys: MaxSearched},
		{level: SessionSerializable, keys: 2, skipped: MaxSearched + 1},
	} {
		got := historyOf(t, harmless(c.keys)).Check(c.level, manySteps)
		if got.Skipped != c.skipped || got.Exact != (c.skipped == 0) {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
