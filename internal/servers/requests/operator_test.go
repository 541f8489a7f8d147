package requests

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// withOperator returns a bench whose servers always give these answers, and the orders of its operator.
func withOperator(t *testing.T, o Operator, answers ...string) (*bench, *[]string) {
	b, orders := withHTTP(t, answers...), new([]string)
	for i, s := range b.Servers {
		b.Servers[i].Values = map[string]string{"name": s.Name, "address": "10.0.0." + s.Name[1:]}
	}
	b.Operator, b.order = &o, func(action string, s Server) { *orders = append(*orders, action+" "+s.Name) }
	return b, orders
}

func soon() time.Time { return time.Now().Add(time.Minute) }

func TestOneStaleListIsNotAJoin(t *testing.T) {
	const listed, absent = `200 {"10.0.0.3": {"id": "n3"}}`, `200 {}`
	find := Operator{Find: &Request{Words: []string{"GET", "/"}, Field: "${address}.id"}, Remove: &Request{Words: []string{"POST", "/${name}"}}}
	for first, want := range map[string]phase{listed: promoting, absent: adding} {
		b, _ := withOperator(t, find, first, listed, listed)
		r := &replacement{server: b.Servers[2], phase: adding}
		b.advance(r, operation{}, soon())
		if r.phase != want {
			t.Errorf("with %s from n1, the phase is %d, want %d", first, r.phase, want)
		}
	}
}

func TestARefusalShowsThatAServerIsAMember(t *testing.T) {
	remove := &Request{Words: []string{"POST", "/${name}"}, Result: Removal, Rules: []Rule{{Means: Refused, Status: 409}}}
	b, orders := withOperator(t, Operator{Remove: remove, Add: remove}, "409", "409", "409")
	b.operating.haunted = "n3"
	for range 2 {
		b.carryOut(operation{Name: SettleMembers, Server: "n1", Final: true}, time.Now().Add(time.Second))
	}
	if want := []string{"retire n3", "reinstate n3", "rejoined n3"}; !slices.Equal(*orders, want) {
		t.Errorf("got %v, want %v", *orders, want)
	}
}

func TestAWipeNeedsAConfirmedRemoval(t *testing.T) {
	for _, c := range []struct {
		means             Meaning
		members           string // the response to find
		hasRemoved, wipes bool
	}{
		{means: Missing},
		{means: Success},
		{means: Missing, members: `{}`},
		{means: Missing, members: `{"n1": 1, "n3": 3}`},
		{means: Missing, members: `{"n1": 1}`, wipes: true},
		{means: Missing, hasRemoved: true, wipes: true},
	} {
		o := Operator{Remove: &Request{Words: Words("DELETE /${name}"), Result: Removal, Rules: rules(c.means, 404)}}
		if c.members != "" {
			o.Find = &Request{Words: Words("GET /"), Field: "${name}", Rules: rules(Success, 404)}
		}
		b, orders := withOperator(t, o, "404 "+c.members, "down", "down")
		b.operating.hasRemoved = c.hasRemoved
		b.remove(&replacement{server: b.Servers[2], doubtful: true}, operation{}, b.Servers[0], soon())
		if slices.Contains(*orders, "rejoin n3") != c.wipes {
			t.Errorf("%+v: the orders are %v", c, *orders)
		}
	}
}

func TestASuccessOfRemoveMustAgreeWithFind(t *testing.T) {
	o := Operator{Remove: &Request{Words: Words("DELETE /${name}"), Result: Removal}, Find: &Request{Words: Words("GET /"), Field: "${name}"}}
	for members, wipes := range map[string]bool{`{"n1": "a"}`: true, `{"n1": "a", "n3": "c"}`: false} {
		b, orders := withOperator(t, o, "200 "+members, "down", "down")
		b.remove(&replacement{server: b.Servers[2]}, operation{}, b.Servers[0], soon())
		if slices.Contains(*orders, "rejoin n3") != wipes {
			t.Errorf("%s: the orders are %v", members, *orders)
		}
	}
}

func TestOnlyAConfirmedAddCounts(t *testing.T) {
	add := &Request{Words: Words("PUT /${name}"), Rules: rules(Success, 200, 404)}
	for response, want := range map[string]string{"200 added": "rejoined n3", "404 no page": "presumed n3"} {
		b, orders := withOperator(t, Operator{Remove: add, Add: add}, response, response, response)
		b.operating.current = &replacement{server: b.Servers[2], phase: adding}
		end := b.carryOut(operation{Name: ReplaceMember}, soon())
		quotes := slices.Equal(end.Attempts, []attempt{{Request: "PUT /n3", Server: "n2", Result: response}})
		if !quotes || !slices.Equal(*orders, []string{want}) {
			t.Errorf("%s: %+v, with the orders %v", response, end, *orders)
		}
	}
}

func TestASuccessOfAddMustAgreeWithFind(t *testing.T) {
	add := &Request{Words: Words("PUT /${name}")}
	for members, want := range map[string]string{`200 {"n3": "c"}`: "rejoined n3", `200 {"n1": "a"}`: "presumed n3"} {
		b, orders := withOperator(t, Operator{Remove: add, Add: add, Find: &Request{Words: Words("GET /"), Field: "${name}"}}, members, members, members)
		r := &replacement{server: b.Servers[2], phase: adding}
		b.advance(r, operation{}, time.Now().Add(2*time.Second))
		b.finish(r)
		if !slices.Equal(*orders, []string{want}) {
			t.Errorf("%s: the orders are %v", members, *orders)
		}
	}
}

func TestTheOperatorSettlesDespiteDoubts(t *testing.T) {
	b, orders := withOperator(t, Operator{Remove: &Request{}}, "down")
	b.final = true
	for range mostFinalReplacements {
		b.finish(&replacement{server: b.Servers[0], doubtful: true})
	}
	if !slices.Equal(*orders, []string{"rejoined n1"}) {
		t.Errorf("the orders are %v", *orders)
	}
}

func TestAReadWithoutItsVersionReachesTheModel(t *testing.T) {
	b := withHTTP(t, `200 {"value": "invented"}`)
	b.Operations = map[string]Request{"get": {Words: []string{"GET", "/"}, Result: Value, Field: "value", Version: "rev"}}
	if end := b.carryOut(operation{Name: "get", Server: "n1"}, soon()); end.Answer != "invented" {
		t.Errorf("got %+v", end)
	}
	if end := b.carryOut(operation{Name: "get", Server: "n1", Final: true}, soon()); end.Is != failed || end.Advice == "" {
		t.Errorf("no read has had a version, and the last one gives %+v", end)
	}
}

func TestAMissingLeaderIsNotAMissingKey(t *testing.T) {
	if advice := (Request{Result: Value}).advice(answer{status: 500, failed: true, text: "active cluster node not found"}); strings.Contains(advice, string(Missing)) {
		t.Error(advice)
	}
}

func TestAPutByVersionReadsFirst(t *testing.T) {
	get := Request{Words: []string{"GET", "/"}, Result: Value, Field: "value", Version: "rev"}
	for refusal, want := range map[string]string{"stale": answered, "old": failed} {
		b := withHTTP(t, `200 {"value": "old", "rev": 7}`)
		put := Request{Words: []string{"PUT", "/?if=${version}"}, Result: Nothing, Rules: []Rule{{Means: Refused, Part: refusal}}}
		b.Operations = map[string]Request{"get": get, "put": put}
		end := b.carryOut(operation{Name: "put", Server: "n1", Value: "new"}, soon())
		if got := b.requests(); end.Is != want || !slices.Equal(got, []string{"n1 GET /", "n1 PUT /?if=7"}) {
			t.Errorf("got %+v after %q, want %s", end, got, want)
		}
	}
}

func TestASettingCanBeAPath(t *testing.T) {
	b := withHTTP(t, `200 {"data": {"value": "v"}}`)
	b.Settings = map[string]string{"field": "data.value"}
	b.Operations = map[string]Request{"get": {Words: []string{"GET", "/"}, Result: Value, Field: "${setting field}"}}
	if end := b.carryOut(operation{Name: "get", Server: "n1"}, soon()); end.Answer != "v" {
		t.Errorf("got %+v", end)
	}
}
