package cluster

import (
	"fmt"
	"hash/crc32"
	"math"

	"raftsim/internal/servers/linux/files"
	"raftsim/internal/servers/requests"
)

// Scope returns how much runs can show with the file and its flags, in the form of store.Scope. A key that takes away a
// fault or a demand, or that excuses something, needs a line here. Otherwise it would make a store call bugs fixed.
func (s *System) Scope() map[string]int64 {
	f := s.file
	scope := f.plan.Scope()
	for _, name := range f.survives {
		if name != "upgrade" || f.upgrades() {
			scope["fault "+name] = 1
		}
	}
	for _, lineup := range f.lineups {
		scope[fmt.Sprintf("runs with %d servers", len(lineup))] = 1
	}
	scope["number of clients"] = int64(len(f.clients))
	scope["faults.timeout"] = int64(f.timeout)
	scope["faults.window"] = int64(f.window)
	scope["faults.recovery"] = -int64(f.recovery)
	scope["faults.work"] = -int64(f.work)
	if f.choices[FlagRace] == "true" {
		scope[FlagRace] = 1
	}
	if f.progress > 0 {
		scope["faults.progress"] = math.MaxInt64 - int64(f.progress) // any limit is more than none
	}
	switch {
	case f.disk == files.POSIX:
		scope["disk.model"] = 2
	case f.laterPOSIX:
		scope["disk.model"] = 1
	}
	for _, setting := range f.settings {
		setting.addTo(scope)
	}
	for _, r := range f.roles {
		r.addTo(scope)
	}
	return scope
}

// addTo adds the values that seeds draw. The numbers of a range are positive, so that a new setting takes nothing away.
func (s setting) addTo(scope map[string]int64) {
	name, values := "setting "+s.name, s.values
	if s.pinned != nil {
		values = s.pinned
	}
	for _, value := range values {
		scope[name+"="+value] = 1
	}
	if values == nil {
		scope[name+".min"] = math.MaxInt64 - s.low
		scope[name+".max"] = s.high + 1
	}
}

// addTo counts the keys of a table. It leaves out the name of the table, which changes no run.
func (r *role) addTo(scope map[string]int64) {
	demands := map[string]bool{
		"ready.port": r.readyPort != 0, "ready.log": r.readyLog != "", "leads": r.leadsLog != "",
		keyInspect: r.inspection != nil, keyFormed: r.formed != formed{},
	}
	for _, part := range r.givesUp {
		demands[fmt.Sprintf("gives_up %q", part)] = true
	}
	excuses := map[string]bool{"restart = false": !r.restart, "ask": r.ask != nil, "may_exit": r.mayExit.always, "may_recover": r.mayRecover.always}
	for _, part := range r.mayExit.parts {
		excuses[fmt.Sprintf("may_exit %q", part)] = true
	}
	for _, part := range r.mayRecover.parts {
		excuses[fmt.Sprintf("may_recover %q", part)] = true
	}
	if r.requests != nil {
		for name, request := range r.requests.Operations {
			demands[answerRules(name, request)] = true
		}
		if create := r.requests.Create; create != nil {
			demands[answerRules("create", *create)] = true
		}
	}
	for name, has := range demands {
		if has {
			scope[name]++
		}
	}
	for name, has := range excuses {
		if has {
			scope[name]--
		}
	}
}

// answerRules names the rules for the answers to a request. Each change of them can excuse an answer, so they must stay the same.
func answerRules(operation string, r requests.Request) string {
	return fmt.Sprintf("the rules for answers to %s (%08x)", operation, crc32.ChecksumIEEE(fmt.Append(nil, r.Rules)))
}
