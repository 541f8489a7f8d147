package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/scenarios/hosted/examples/etcd/history"
)

// This file has the words for the texts of findings. bugs.toml and known.toml match some of these texts.

// String returns the name of an operation: "c2#14".
func (in *report) String() string { return fmt.Sprintf("%s#%d", in.Client, in.Number) }

// String returns a text like "c2#14 put k0=c2-14 as ann at n1".
func (c call) String() string {
	text := fmt.Sprint(c.in, " ", requestText(c.Request))
	if c.User != "" {
		text += " as " + c.User
	}
	return text + " at " + c.Server
}

// String returns a text like "c2's watch of k0* from revision 5 at n1".
func (w *watch) String() string {
	start := "now"
	if w.Start > 0 {
		start = fmt.Sprint("revision ", w.Start)
	}
	return fmt.Sprintf("%s's watch of %s from %s at %s", w.in.Client, spanText(w.Span), start, w.Server)
}

// String returns a text like "c1#9 had seen revision 19 at n2".
func (s sighting) String() string {
	if s.server == "" {
		return "an empty store has revision 1"
	}
	return fmt.Sprintf("%v had seen revision %d at %s", s.in, s.revision, s.server)
}

// Words returns a request with the parts of its transactions: "if MOD of k0 EQUAL 5 then [put k0=c1-2] else [get k0]".
func Words(r history.Request) string {
	if r.Txn == nil {
		return requestText(r)
	}
	compares := listText(r.Txn.If, func(c history.Compare) string {
		with := map[history.Field]any{history.Value: c.With.Value, history.Version: c.With.Version, history.Create: c.With.Create, history.Mod: c.With.Mod, history.Lease: c.With.Lease}
		return fmt.Sprintf("%s of %s %s %#v", c.Field, spanText(c.Span), c.Is, with[c.Field])
	})
	return fmt.Sprintf("if %s then [%s] else [%s]", compares, listText(r.Txn.Then, Words), listText(r.Txn.Else, Words))
}

func requestText(r history.Request) string {
	switch {
	case r.Range != nil:
		text := "get " + spanText(r.Range.Span)
		if r.Range.Revision > 0 {
			text += fmt.Sprint(" of revision ", r.Range.Revision)
		}
		if r.Range.Serializable {
			text += " (serializable)"
		}
		return text
	case r.Put != nil:
		text := "put " + pairText(r.Put.Key, r.Put.Value)
		if r.Put.Lease != 0 {
			text += fmt.Sprint(" with lease ", r.Put.Lease)
		}
		return text
	case r.Delete != nil:
		return "delete " + spanText(r.Delete.Span)
	case r.Txn != nil && slices.ContainsFunc(parts(r)[1:], func(part history.Request) bool { return part.Txn != nil }):
		return "nested txn"
	case r.Txn != nil:
		return "txn"
	case r.Compact != nil:
		return fmt.Sprint("compact ", r.Compact.Revision)
	case r.Watch != nil:
		return "watch " + spanText(*r.Watch)
	case r.Grant != nil:
		return fmt.Sprint("grant lease ", r.Grant.ID)
	case r.Revoke != 0:
		return fmt.Sprint("revoke lease ", r.Revoke)
	}
	return fmt.Sprint("ttl of lease ", r.TimeToLive)
}

func spanText(s history.Span) string {
	switch {
	case s.End == "":
		return s.Key
	case s == history.Everything():
		return "all keys"
	case s.End == history.Open:
		return s.Key + ".."
	case s.Key != "" && s == history.Prefix(s.Key):
		return s.Key + "*"
	}
	return s.Key + ".." + s.End
}

func pairText(key, value string) string {
	if value == "" {
		return key
	}
	return key + "=" + value
}

// keyText returns a key with all its fields, or "no key" for nil.
func keyText(kv *history.KV) string {
	if kv == nil {
		return "no key"
	}
	text := fmt.Sprintf("%s (created %d, modified %d, version %d", pairText(kv.Key, kv.Value), kv.Create, kv.Mod, kv.Version)
	if kv.Lease != 0 {
		text += fmt.Sprint(", lease ", kv.Lease)
	}
	return text + ")"
}

func eventText(e history.Event) string {
	if e.Deleted {
		return "delete " + e.Key
	}
	return "put " + pairText(e.Key, e.Value)
}

// fullEventText also has the numbers of the key.
func fullEventText(e history.Event) string {
	if e.Deleted {
		return eventText(e)
	}
	return "put " + keyText(&e.KV)
}

// listText returns the first three items, and the number of the others.
func listText[T any](items []T, text func(T) string) string {
	var all []string
	for _, item := range items[:min(len(items), 3)] {
		all = append(all, text(item))
	}
	if len(items) > len(all) {
		all = append(all, fmt.Sprint(len(items)-len(all), " more"))
	}
	return cmp.Or(strings.Join(all, ", "), "nothing")
}

func timeText(d time.Duration) string { return d.Round(time.Millisecond).String() }

// differenceText returns the first part in which two responses differ.
func differenceText(got, want history.Response) (string, string) {
	if got.Succeeded != want.Succeeded {
		return fmt.Sprint("succeeded=", got.Succeeded), fmt.Sprint("succeeded=", want.Succeeded)
	}
	for i := range min(len(got.Responses), len(want.Responses)) {
		if a, b := differenceText(got.Responses[i], want.Responses[i]); a != b {
			return a, b
		}
	}
	at := func(kvs []history.KV, i int) string {
		switch {
		case i < len(kvs):
			return keyText(&kvs[i])
		case i > 0:
			return "no key after " + kvs[i-1].Key
		}
		return keyText(nil)
	}
	for i := range max(len(got.KVs), len(want.KVs)) {
		if a, b := at(got.KVs, i), at(want.KVs, i); a != b {
			return a, b
		}
	}
	switch {
	case got.Count != want.Count:
		return fmt.Sprint("count=", got.Count), fmt.Sprint("count=", want.Count)
	case got.More != want.More:
		return fmt.Sprint("more=", got.More), fmt.Sprint("more=", want.More)
	}
	return fmt.Sprint(len(got.Responses), " responses"), fmt.Sprint(len(want.Responses), " responses")
}
