package paxos

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	_ "raftsim/internal/dev/fixedseed" // fixes the draws of rapid
)

func TestMessagesDecodeAsTheyWere(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		sent := rapid.SliceOfN(rapid.Make[Message](), 1, 3).Draw(t, "messages")
		var bytes []byte
		for i := range sent {
			m := &sent[i]
			m.From, m.ID.Server, m.Phase = m.From&7, m.ID.Server&7, m.Phase&3
			for i := range m.Obstacles {
				m.Obstacles[i].Server &= 7
			}
			bytes = AppendMessage(bytes, m)
		}
		var got Message // it is reused, so no field may stay
		for _, want := range sent {
			bytes = DecodeMessage(bytes, &got)
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Fatal(diff)
			}
		}
	})
}
