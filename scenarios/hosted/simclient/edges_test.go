package simclient

import (
	"math"
	"math/bits"
	"reflect"
	"testing"
)

func TestSizeReachesEachScaleAndTheLimit(t *testing.T) {
	const draws = 8000
	for _, limit := range []int64{1, 3, 1000, 1 << 20, 1 << 61} {
		sizes, scales := map[int64]int{}, make([]int, bits.Len64(uint64(2*limit))+1)
		for draw := uint32(1); draw <= draws; draw++ {
			size := Op{Draw: draw}.Size("bytes", limit)
			if size < 0 || size > 2*limit {
				t.Fatalf("limit %d: size %d", limit, size)
			}
			sizes[size]++
			scales[bits.Len64(uint64(size))]++
		}
		for scale, count := range scales {
			if count < draws/len(scales)/2 {
				t.Errorf("limit %d: only %d sizes have %d bits", limit, count, scale)
			}
		}
		for size := limit - 1; size <= limit+1; size++ {
			if sizes[size] < draws/32 {
				t.Errorf("limit %d: only %d sizes are %d", limit, sizes[size], size)
			}
		}
	}
	for draw := uint32(1); draw <= draws; draw++ {
		if size := (Op{Draw: draw}).Size("bytes", math.MaxInt64); size < 0 {
			t.Fatalf("without a limit: size %d", size)
		}
	}
	if (Op{}).Size("bytes", 100) != 0 || (Op{Draw: 7, Only: "other"}).Size("bytes", 1<<40) != 0 {
		t.Error("a plain option has a size")
	}
}

func TestNearGivesPositionsAndNeighbours(t *testing.T) {
	recent := []position{{Kind: "index", Number: 10, From: "compact"}, {Kind: "index", Number: 50, From: "put"}, {Kind: "lease", Number: 90, From: "grant"}}
	got := map[int64]bool{}
	for draw := uint32(0); draw < 200; draw++ {
		number, ok := Op{Draw: draw, notes: &notes{recent: recent}}.Near("start", "index")
		got[number] = ok
		if fewer, _ := (Op{Draw: draw, notes: &notes{recent: recent[:1]}}).Near("start", "index"); number < 20 && fewer != number {
			t.Errorf("draw %d: %d becomes %d without the other positions", draw, number, fewer)
		}
	}
	if want := map[int64]bool{0: false, 9: true, 10: true, 11: true, 49: true, 50: true, 51: true}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v", got)
	}
}

func TestLastPositionOfAKindCounts(t *testing.T) {
	op := Op{notes: new(notes)}
	op.Involves("index", 1)
	op.Involves("index", 2)
	var m message
	op.notes.addTo(&m)
	if got := m.Positions; !reflect.DeepEqual(got, []position{{Kind: "index", Number: 2}}) {
		t.Errorf("got %v", got)
	}
}
