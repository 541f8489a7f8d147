package server_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "raftsim/internal/dev/fixedseed" // fixes the draws of rapid
	"raftsim/raft/server"
)

// A host moves all input that has arrived into the inbox, and then lets the server handle the next one.
func ExampleInbox() {
	const ms = int64(time.Millisecond)
	inbox := server.Inbox[string]{MaxWait: 75 * time.Millisecond, Drop: func(r string) { fmt.Println("dropped:", r) }}
	inbox.AddRequest(0*ms, 1, "request of client 1")
	inbox.AddRequest(60*ms, 2, "request of client 2")
	inbox.Add(90*ms, "answer to a heartbeat")

	for now := 100 * ms; ; now += 5 * ms {
		input, ok := inbox.Next(now)
		if !ok {
			break
		}
		fmt.Println("handled:", input)
	}
	// Output:
	// handled: answer to a heartbeat
	// dropped: request of client 1
	// handled: request of client 2
}

// Each input leaves the inbox once. After short waits, input leaves in the order of its arrival. After long
// ones, the cluster's own input leaves first, in order. It is never dropped.
// A request is dropped only if it is too old, and is handled only if it is not, in its client's order.
func TestInboxKeepsItsPromises(t *testing.T) {
	type input struct {
		number, at int64
		client     uint64 // 0: the cluster's own
	}
	const maxWait = 24
	rapid.Check(t, func(t *rapid.T) {
		var waiting []input
		now, number := rapid.Int64Range(-1000, 1000).Draw(t, "now"), int64(0)
		leaves := func(in input) {
			at := slices.IndexFunc(waiting, func(o input) bool { return o.client == in.client })
			if at < 0 || waiting[at] != in {
				t.Fatalf("%v leaves, and %v wait", in, waiting)
			}
			waiting = slices.Delete(waiting, at, at+1)
		}
		inbox := server.Inbox[input]{MaxWait: maxWait, Drop: func(in input) {
			if leaves(in); in.client == 0 || now-in.at <= maxWait {
				t.Fatalf("%v is dropped at %d", in, now)
			}
		}}
		t.Repeat(map[string]func(*rapid.T){
			"wait": func(t *rapid.T) { now += rapid.Int64Range(1, 30).Draw(t, "time") },
			"add": func(t *rapid.T) {
				number++
				in := input{number, now, rapid.SampledFrom([]uint64{0, 1, 2, 63, 64, 65, 1 << 63}).Draw(t, "client")}
				if waiting = append(waiting, in); in.client == 0 {
					inbox.Add(now, in)
				} else {
					inbox.AddRequest(now, in.client, in)
				}
			},
			"next": func(t *rapid.T) {
				own := slices.ContainsFunc(waiting, func(o input) bool { return o.client == 0 })
				earliest := slices.Clone(waiting[:min(len(waiting), 1)])
				in, ok := inbox.Next(now)
				if len(earliest) > 0 && now-earliest[0].at <= maxWait/8 {
					if own = earliest[0].client == 0; in != earliest[0] {
						t.Fatalf("at %d, %v overtakes %v", now, in, earliest[0])
					}
				}
				if ok {
					leaves(in)
				}
				if !ok && len(waiting) > 0 || ok && (own != (in.client == 0) || !own && now-in.at > maxWait) {
					t.Fatalf("at %d, the next input is %v, %v, and %v wait", now, in, ok, waiting)
				}
			},
			"": func(t *rapid.T) {
				if inbox.Len() != len(waiting) {
					t.Fatalf("the length is %d, and %v wait", inbox.Len(), waiting)
				}
			},
		})
	})
}

// Four clients ask for four times what the server can do. Each gets about a quarter, and the inbox
// neither grows nor allocates.
func TestInboxTakesTurns(t *testing.T) {
	inbox := server.Inbox[uint64]{MaxWait: 10}
	var served [5]int
	now := int64(0)
	step := func() {
		now++
		for client := uint64(1); client <= 4; client++ {
			inbox.AddRequest(now, client, client)
		}
		client, _ := inbox.Next(now)
		served[client]++
	}
	for range 4000 {
		step()
	}
	if slices.Min(served[1:]) < 900 || inbox.Len() > 4*11 {
		t.Errorf("the clients were served %v times, and %d requests wait", served[1:], inbox.Len())
	}
	if n := testing.AllocsPerRun(1, func() {
		for range 1000 {
			step()
		}
	}); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
