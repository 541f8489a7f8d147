package dump

import (
	"reflect"
	"strings"
	"testing"
)

func TestLabelsChangeNothingThatStacksSay(t *testing.T) {
	const plain = "goroutine 7 [chan send (leaked)]:\nmain.send()\n\ta.go:4 +0x1\n\n" +
		"goroutine 8 [sync.RWMutex.Lock]:\nmain.write()\n\ta.go:9 +0x1\n\n" +
		"goroutine 9 [IO wait]:\nmain.serve()\n\ta.go:12 +0x1\n\n" +
		"waits 8 1 5 64\n\nholds 7 64 1 5\nmain.send()\n\ta.go:3\n"
	labelled := strings.ReplaceAll(plain, "]:", `] {job: "Mutex.a], b:", "}:": c}:`)
	all := ReadGoroutines(labelled)
	if len(all) != 3 || !all[0].Leaked || len(all[1].holds) != 1 || !reflect.DeepEqual(all, ReadGoroutines(plain)) {
		t.Errorf("got %+v", all)
	}
	if got, want := GroupStacks(labelled), GroupStacks(plain); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := strings.Join(Waits(labelled), " "); got != "main.send main.write" {
		t.Errorf("the waits are %q", got)
	}
}
