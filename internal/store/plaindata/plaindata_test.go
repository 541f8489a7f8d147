package plaindata

import (
	"reflect"
	"testing"
)

type sample struct {
	Number      uint64
	negative    int32
	Text        string
	yes, no     bool
	counts      [3]uint8
	None, Empty []string
	Inner       []struct{ a, B int }
	Pointer     *sample
	Err         error
}

func TestDecodeIsTheInverseOfEncode(t *testing.T) {
	want := &sample{Number: 1<<64 - 1, negative: -7, Text: "\xff\x00ü", yes: true, no: false, counts: [3]uint8{1, 0, 255}, Empty: []string{}, Inner: []struct{ a, B int }{{1, 2}, {3, 4}}}
	data := Encode(want)
	if got, err := Decode[sample](data); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	for n := range len(data) {
		if _, err := Decode[sample](data[:n]); err == nil {
			t.Errorf("%d of %d bytes were accepted", n, len(data))
		}
	}
	if _, err := Decode[sample](append(data, 0)); err == nil {
		t.Error("a byte too many was accepted")
	}
}

func TestDecodeRefusesAnotherLayout(t *testing.T) {
	if _, err := Decode[struct{ B, A uint64 }](Encode(&struct{ A, B uint64 }{1, 2})); err == nil {
		t.Error("swapped fields were accepted")
	}
}

func TestEncodeLosesNothingSilently(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("a pointer was accepted")
		}
	}()
	Encode(&sample{Pointer: new(sample)})
}
