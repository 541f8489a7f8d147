// Package advice finds the usual mistakes of a cluster.toml in the record of a run without faults. If such a run fails, the file
// is usually wrong.
package advice

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// On says what the record of a run without faults shows about the setup, and what usually helps. For a run
// that passes, it only quotes the answers that fit no rule of the file, if they are many, and inspections that all fail.
func On(r *record.Record, s *programs.Set) []string {
	all := advice(r, s.File.Name())
	if len(r.Findings) > 0 && mayLackFiles(r) {
		all = append(all, nonEmpty(s.StartAdvice(s.All()...))...)
	}
	return all
}

func advice(r *record.Record, file string) []string {
	if len(r.Findings) == 0 {
		return nonEmpty(unruledAnswers(r, file), failedInspections(r, file), unseenLeader(r, file))
	}
	if r.Findings[0].Harm.Deadlock || isCrashOfC(r) {
		return nil
	}
	// Each of these explains what the later ones would find.
	if cause := cmp.Or(exitOf(r), closedPort(r)); cause != "" {
		return []string{cause}
	}
	apart := serversApart(r)
	all := []string{apart, cmp.Or(failedOperations(r), unruledAnswers(r, file)), failedInspections(r, file)}
	switch value, isRead := wrongRead(r); {
	case !isRead, r.Findings[0].Parts.Advice != "":
	case value != "" && !slices.ContainsFunc(r.Accounts, func(a checker.Account) bool { return writes(a, value) }):
		all = append(all, fmt.Sprintf("A read returned %.100q, which no client wrote. If the value is a field of that response, name the field with json. "+
			"If the response means that the key has no value, list it under missing. If it is an error, list it under error.", value))
	}
	return nonEmpty(all...)
}

func isCrashOfC(r *record.Record) bool {
	events := r.Findings[0].Contradicts
	return r.Findings[0].Rule == "program-ended" && len(events) > 0 && r.Event(events[0]).Int(exits.FieldCrashed) != 0
}

// mayLackFiles is also true for a crash before the first response, because programs abort when a file is missing.
func mayLackFiles(r *record.Record) bool {
	if isCrashOfC(r) {
		crash := r.Event(r.Findings[0].Contradicts[0])
		return !slices.ContainsFunc(r.Events, func(e record.Event) bool { return e.Kind == kind.Completed && e.At <= crash.At })
	}
	return !r.Findings[0].Harm.Deadlock
}

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// unseenLeader says that the key leads has matched no line.
func unseenLeader(r *record.Record, file string) string {
	at := slices.IndexFunc(r.Events, func(e record.Event) bool { return e.Kind == KindLeaderless })
	if at < 0 {
		return ""
	}
	return r.Events[at].Text + ", so no fault will aim at a leader. Correct the key leads of " + file
}

// exitOf quotes the server whose end is the finding.
func exitOf(r *record.Record) string {
	f := r.Findings[0]
	if f.Rule != "program-ended" || len(f.Contradicts) == 0 {
		return ""
	}
	e := r.Event(f.Contradicts[0])
	line, _, _ := strings.Cut(e.Str("reason"), "\n")
	const mostBytes = 200
	if len(line) > mostBytes {
		line = line[:strings.LastIndexAny(line[:mostBytes], " ,")+1] + "..."
	}
	text := fmt.Sprintf("%s ended with %q. Check its args, env and files; its disk has the empty folder /data.", e.Proc, line)
	if r.Servers > 1 {
		text += " " + joinAdvice
	}
	return text
}

const (
	joinAdvice = "A server that joins a running cluster needs after_leader = true, and ${first ...} around the arguments for its first start."
	askAdvice  = "If this kind of server serves no clients, name the right kind with ask."
)

// dialledPorts is the modulus that leaves the dialled port of the epoch of a TCP packet.
const dialledPorts = 100_000

// closedPort names the first server that has refused all connections to a port, although it has had the time to start.
func closedPort(r *record.Record) string {
	type door struct {
		server string
		port   int64
	}
	listens, opened := make(map[string][]int64), make(map[door]bool)
	var tried []door
	for _, e := range r.Events {
		d := door{e.Proc, e.Int("epoch") % dialledPorts}
		_, late := listens[e.Proc]
		switch {
		case e.Kind == KindListens:
			listens[e.Proc] = e.Ints("ports")
		case e.Kind == kind.Sent && e.Str("type") == "accept":
			opened[d] = true
		case e.Kind == kind.Delivered && e.Str("type") == "connect" && late:
			tried = append(tried, d)
		}
	}
	at := slices.IndexFunc(tried, func(d door) bool { return !opened[d] })
	if at < 0 {
		return ""
	}
	d := tried[at]
	if slices.Contains(listens[d.server], d.port) {
		return fmt.Sprintf("%s listens at port %d only on the loopback address, which other machines cannot reach. Let it listen at ${address} or 0.0.0.0.", d.server, d.port)
	}
	return fmt.Sprintf("Other machines dial port %d of %s, but it listens at %s. Correct the port in args, or in the clients. %s", d.port, d.server, PortWords(listens[d.server]), askAdvice)
}

// serversApart names the servers that do not seem to be in the cluster.
func serversApart(r *record.Record) string {
	var running []string
	talks := make(map[string]bool)
	for _, e := range r.Events {
		if e.Kind == KindListens {
			running = append(running, e.Proc)
		}
		from, hasData := e.Str("from"), e.Str("type") == "data" || e.Str("type") == "datagram"
		// A join that fails also has packets, so only later ones count.
		if e.Kind == kind.Delivered && hasData && e.At > r.FaultsEnd/2 && r.Role(from) == "server" && r.Role(e.Proc) == "server" {
			talks[from], talks[e.Proc] = true, true
		}
	}
	if len(running) < 2 {
		return ""
	}
	silent := slices.DeleteFunc(running, func(server string) bool { return talks[server] })
	if len(silent) == 0 {
		return ""
	}
	return fmt.Sprintf("%s exchanged no data with another server after %v, and perhaps never joined. Check the addresses of the peers. %s", sentences.List(silent), r.FaultsEnd/2, joinAdvice)
}

// valueOf returns the text at the end of what an operation has asked or got, or "".
func valueOf(part any) string {
	if list, ok := part.([]any); ok && len(list) > 0 {
		return valueOf(list[len(list)-1])
	}
	text, _ := part.(string)
	return text
}

// wrongRead returns the value of the read that a built-in model has refused.
func wrongRead(r *record.Record) (value string, isRead bool) {
	f := r.Findings[0]
	wrong := f.Against.Operations[0]
	at := slices.IndexFunc(r.Accounts, func(a checker.Account) bool { return a.Client == wrong.Client && a.Seq == wrong.Seq })
	if f.Property != checker.Linearizability || f.Rule == "own-judge" || at < 0 || r.Accounts[at].Verb != "read" {
		return "", false
	}
	return valueOf(r.Accounts[at].Answer), true
}

// failedOperations quotes the commonest error after the window, if the clients lack answers.
func failedOperations(r *record.Record) string {
	e, count := commonestError(r, func(e *record.Event) bool { return e.At >= r.FaultsEnd })
	if e == nil || r.Findings[0].Property != checker.Liveness {
		return ""
	}
	if source := e.Str("source"); source != "" {
		text := fmt.Sprintf("The built-in %s reports %s like %q. %s", source, sentences.Counted(count, "error"), e.Str("error"), e.Str("advice"))
		return strings.TrimSpace(text)
	}
	server := e.Str("server")
	text := fmt.Sprintf("Clients got %s like this one from %s: %q.", sentences.Counted(count, "error"), server, e.Str("error"))
	if !slices.ContainsFunc(r.Events, func(e record.Event) bool { return e.Kind == kind.Completed && e.Str("server") == server }) {
		text = fmt.Sprintf("%s gave only errors, like %q.", server, e.Str("error"))
	}
	const usual = `If that means "not leader", the client must ask the leader (key redirect). If it means that the key has no value, it is a response (key missing). `
	return text + " " + cmp.Or(e.Str("advice"), usual+askAdvice)
}

// ManyErrors is the fraction of all operations, as one in so many, from which their errors deserve advice.
const ManyErrors = 10

// unruledAnswers quotes the commonest of the answers that fit no rule, if they are many.
func unruledAnswers(r *record.Record, file string) string {
	var operations, unruled int
	var served sim.Time // before the first answer, errors are normal
	for _, e := range r.Events {
		switch {
		case e.Kind == kind.Completed && served == 0:
			served = e.At
		case e.Kind == kind.Invoked && served > 0:
			operations++
		case e.Kind == kind.Failed && served > 0 && e.Str("advice") != "":
			unruled++
		}
	}
	if unruled == 0 || unruled*ManyErrors < operations {
		return ""
	}
	e, _ := commonestError(r, func(e *record.Event) bool { return e.At >= served && e.Str("advice") != "" })
	return fmt.Sprintf("%d of %d responses fit no rule of %s, like %q from %s. %s", unruled, operations, file, e.Str("error"), e.Str("server"), e.Str("advice"))
}

// failedInspections quotes the last error of the inspections, if none has shown a state.
func failedInspections(r *record.Record, file string) string {
	var last *record.Event
	for i := range r.Events {
		if e := &r.Events[i]; e.Kind == kind.Inspected {
			if e.Str("error") == "" {
				return ""
			}
			last = e
		}
	}
	if last == nil {
		return ""
	}
	return fmt.Sprintf("no inspection got a state, so the servers were not compared. Correct the key %s of %s. The last error, from %s: %s",
		clusterfile.KeyInspect, file, last.Proc, sim.Printable(last.Str("error")))
}

// numbered matches the names of keys, values and machines, which differ between errors with one cause.
var numbered = regexp.MustCompile(`[a-z.:-]\d+`)

// commonestError returns an error of the commonest kind among those that count, or nil.
func commonestError(r *record.Record, counts func(*record.Event) bool) (commonest *record.Event, most int) {
	seen := make(map[string]int)
	for i := range r.Events {
		if e := &r.Events[i]; e.Kind == kind.Failed && counts(e) {
			like := numbered.ReplaceAllString(e.Str("error"), "")
			seen[like]++
			if seen[like] > most {
				commonest, most = e, seen[like]
			}
		}
	}
	return commonest, most
}

// writes reports whether an operation, or a step of its transaction, asks to write a value.
func writes(a checker.Account, value string) bool {
	if !a.IsTransaction() {
		return valueOf(a.Asked) == value
	}
	return slices.ContainsFunc(a.Asked.([]any), func(element any) bool {
		step, _ := element.([]any)
		return slices.Contains(step, any(value))
	})
}

// KindListens is the event of each server that runs when the faults end. Values: ports (of TCP).
const KindListens = "listens"

// KindLeaderless is the event of a run in which no server has written the line of the key leads by the end of the faults.
const KindLeaderless = "leaderless"

// PortWords lists TCP ports.
func PortWords(ports []int64) string {
	var words []string
	for _, port := range ports {
		words = append(words, fmt.Sprint("port ", port))
	}
	return cmp.Or(strings.Join(words, ", "), "no TCP port")
}
