// Package sentences says in words what disturbances do.
package sentences

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/raft/server"
	"raftsim/sim"
)

// Message names a type of message in words: "request for a vote".
func Message(name string) string {
	switch name {
	case "app":
		return "append"
	case "app-resp":
		return "response to an append"
	case "heartbeat-resp":
		return "response to a heartbeat"
	case "vote":
		return "request for a vote"
	case "vote-resp":
		return "response to a request for a vote"
	case "pre-vote":
		return "request for a pre-vote"
	case "pre-vote-resp":
		return "response to a request for a pre-vote"
	case "snap":
		return "piece of a snapshot"
	case "snap-resp":
		return "response to a piece of a snapshot"
	case "timeout-now":
		return "request to start an election"
	case "read-index":
		return "question for a read index"
	case "read-index-resp":
		return "response to a question for a read index"
	case "beacon":
		return "announcement of the leader"
	case "forward":
		return "forwarded request"
	}
	return name
}

// IsPacket reports whether a type of message is one of TCP or UDP. Such a type says nothing about what a
// program sends.
func IsPacket(name string) bool {
	return slices.Contains([]string{"connect", "accept", "data", "ack", "close", "reset", "datagram", "unreachable", "resent", "probe"}, name)
}

// Of says what a disturbance does, without its time: "n1 crashes, and is back after 300ms".
func Of(v *sim.Vocabulary, d sim.Disturbance) string {
	spec, s := v.Spec(d.Key.Purpose()), d.Key.Subject()
	if spec.Words != nil {
		if words := spec.Words(v, d); words != "" {
			return words
		}
	}
	name := func(id sim.ProcID) string { return string(v.AppendProc(nil, id)) }
	a, b := name(s.A), name(s.B)
	long := Roughly(time.Duration(d.Value.For))
	switch spec.Name { // a run can have thousands of these, and they need none of the work below
	case "lost":
		return message(spec, &s, a, b) + " is lost"
	case "late":
		return message(spec, &s, a, b) + " takes " + long + " longer"
	case "doubled":
		return message(spec, &s, a, b) + " arrives twice, the second time " + long + " later"
	case "corrupt":
		return message(spec, &s, a, b) + " arrives with a changed bit"
	}
	_, value, _ := strings.Cut(v.Line(d), " = ")
	last := value[strings.LastIndexByte(value, ' ')+1:]
	side := List(sideOf(v, d))
	back := fmt.Sprintf("and is back after %s", long)
	term := ""
	if spec.Fields&sim.FieldEpoch != 0 && s.Epoch > 0 {
		term = fmt.Sprintf(" in term %d", s.Epoch)
	}
	switch spec.Name {
	case "isolate":
		way, clients := strings.CutSuffix(last, "-clients")
		text := map[string]string{"both": "exchanges no messages", "inbound": "receives no messages", "outbound": "sends messages that do not arrive"}[way]
		if clients {
			return fmt.Sprintf("%s %s for %s, also with clients", a, text, long)
		}
		return fmt.Sprintf("%s %s for %s, except with clients", a, text, long)
	case "split":
		if strings.Contains(value, clientsOnBothSides) {
			return fmt.Sprintf("%s cannot reach the other servers for %s", side, long)
		}
		return fmt.Sprintf("%s cannot reach the other processes for %s", side, long)
	case "cut":
		if last == "one-way" {
			return fmt.Sprintf("messages from %s to %s are lost for %s", a, b, long)
		}
		return fmt.Sprintf("messages between %s and %s are lost for %s", a, b, long)
	case "crash-at":
		return fmt.Sprintf("%s crashes, %s", a, back)
	case "power-at":
		return fmt.Sprintf("%s loses power, %s", a, back)
	case "blackout":
		if strings.Contains(side, " ") {
			return fmt.Sprintf("%s lose power at once, and are back after %s", side, long)
		}
		return fmt.Sprintf("%s loses power, %s", side, back)
	case "crash":
		return fmt.Sprintf("%s crashes%s when %s, %s", a, term, moment(spec, s.Kind), back)
	case "power":
		return fmt.Sprintf("%s loses power%s when %s, %s", a, term, moment(spec, s.Kind), back)
	case "pause":
		return fmt.Sprintf("%s is paused for %s", a, long)
	case "options":
		return fmt.Sprintf("start %d of %s has other options than before: %s", s.Epoch, a, value)
	case "version":
		return fmt.Sprintf("start %d of %s runs version %s of the state machine", s.Epoch, a, value)
	case "slow":
		return fmt.Sprintf("%s needs %s longer for each message, request, completed sync and timeout, for %s", a, last, long)
	case "hold":
		return fmt.Sprintf("what %s sends to other servers within %s arrives only after %s", a, last, long)
	case "short-timeouts":
		return fmt.Sprintf("all election timeouts of %s are at most %s above the shortest", a, long)
	case "stall":
		return fmt.Sprintf("the disk of %s completes nothing for %s", a, long)
	case "suspend":
		return fmt.Sprintf("%s and its clock are paused for %s", a, long)
	case "read-errors":
		text := fmt.Sprintf("the disk of %s, or a part of it, cannot be read for %s", a, long)
		for _, stop := range [...]struct{ word, does string }{{" crash", "crashes"}, {" power", "loses power"}} {
			if strings.Contains(value, stop.word) {
				return fmt.Sprintf("%s %s, and is back after %s; %s", a, stop.does, Roughly(time.Duration(d.Value.For/2)), text)
			}
		}
		return text
	case "snapshot-no-space":
		return fmt.Sprintf("the disk of %s has no space for a snapshot for %s", a, long)
	case "slow-sync":
		return fmt.Sprintf("sync %d of %s takes %s longer", s.Ordinal+1, a, long)
	case "sync-fails":
		return fmt.Sprintf("sync %d of %s fails, and what it covered is not on disk", s.Ordinal+1, a)
	case "torn":
		return fmt.Sprintf("a power loss of %s keeps a part of the unsynced bytes of a file (torn %s)", a, value)
	case "names":
		return fmt.Sprintf("a power loss of %s keeps some unsynced creations, renames and removals of files (names %s)", a, value)
	case "landed":
		return fmt.Sprintf("some syncs that are under way at a power loss of %s have reached the disk (landed %s)", a, value)
	case "no-space":
		return fmt.Sprintf("the disk of %s is full for %s, after %d more bytes", a, long, d.Value.N)
	case "wipe":
		return fmt.Sprintf("%s loses power and all that its disk holds, %s", a, back)
	case "outage":
		return fmt.Sprintf("%s is out and forgets what it knew, %s", a, back)
	case "snapshot":
		return fmt.Sprintf("%s takes a snapshot", a)
	case "clock":
		if slower, ok := strings.CutPrefix(value, "-"); ok {
			return fmt.Sprintf("the clock of %s runs %s too slowly all the time", a, slower)
		}
		return fmt.Sprintf("the clock of %s runs %s too fast all the time", a, value)
	case "members":
		_, members, _ := strings.Cut(value, " to ")
		if strings.Contains(members, "learners") || strings.Contains(members, "joint") {
			members += ", as far as the core supports that"
		}
		return "the operator asks for the membership " + members
	case "transfer":
		return "the operator asks the leader to hand over to " + last
	case "drill":
		return drill(value)
	case "election":
		return fmt.Sprintf("an election timeout of %s%s is %s above the shortest", a, term, long)
	}
	if what, pause, ok := strings.Cut(value, " after "); ok && spec.Class == sim.ClassOperation {
		return fmt.Sprintf("%s waits %s and asks for %s", a, pause, what)
	}
	if spec.Fields&sim.FieldA != 0 {
		return fmt.Sprintf("%s: %s (%s %s)", a, spec.Doc, spec.Name, value)
	}
	return fmt.Sprintf("%s (%s %s)", spec.Doc, spec.Name, value)
}

// message names a message: "append 3 of term 1 from n1 to n2", "the reply to c1#2 from n1 to c1".
func message(spec *sim.Spec, s *sim.Subject, a, b string) string {
	kind := "message"
	if int(s.Kind) < len(spec.Kinds) {
		kind = spec.Kinds[s.Kind]
	}
	kind = Message(kind)
	if client, operation := sim.UnpairedEpoch(s.Epoch); client > 0 {
		joint := " "
		if kind == "reply" {
			joint = " to "
		}
		return fmt.Sprintf("the %s%s%sc%d#%d from %s to %s", nth(s.Ordinal), kind, joint, client, operation, a, b)
	}
	return fmt.Sprintf("the %s%s from %s to %s in term %d", nth(s.Ordinal), kind, a, b, s.Epoch)
}

// nth returns "2nd " for ordinal 1, and nothing for the first.
func nth(ordinal uint32) string {
	if ordinal == 0 {
		return ""
	}
	n := ordinal + 1
	suffix := "th"
	if n%100 < 11 || n%100 > 13 {
		suffix = [...]string{"th", "st", "nd", "rd", "th", "th", "th", "th", "th", "th"}[n%10]
	}
	return fmt.Sprintf("%d%s ", n, suffix)
}

// moment describes the moment at which a server dies: "it is about to write".
func moment(spec *sim.Spec, kind uint8) string {
	name := spec.Kinds[kind]
	if at := slices.Index(server.MomentNames(), name); at >= 0 {
		return strings.Replace(server.MomentDocs()[at], "a server ", "it ", 1)
	}
	return "it is at the moment " + name
}

// sideOf returns the processes that a value names: "at 2s for 100ms side n1,n3".
func sideOf(v *sim.Vocabulary, d sim.Disturbance) []string {
	_, side, ok := strings.Cut(v.Line(d), " side ")
	if !ok {
		return nil
	}
	return slices.DeleteFunc(strings.Split(strings.Fields(side)[0], ","), func(name string) bool { return name == clientsOnBothSides })
}

const clientsOnBothSides = "c-both"

// Roughly rounds a duration to three digits or so.
func Roughly(d time.Duration) string {
	for unit := time.Duration(1); ; unit *= 10 {
		if d < 1000*unit {
			return d.Round(unit).String()
		}
	}
}

// List joins words: "n1, n2 and n3".
func List(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " and " + words[len(words)-1]
}

// Counted returns "1 server" or "3 servers".
func Counted(n int, noun string) string { return evidence.Counted(n, noun) }

// drill describes the value of a drill: "at 2s from n1,n3 backup second interrupted 3".
func drill(value string) string {
	_, how, _ := strings.Cut(value, " from ")
	servers, how, _ := strings.Cut(how, " ")
	copies := "copies of the disks"
	if strings.Contains(how, "backup") {
		copies = "the backups"
	}
	text := fmt.Sprintf("the operator uses %s of %s to make a new cluster of member 101", copies, servers)
	if strings.Contains(how, "second") {
		text += " and the empty member 102"
	}
	if _, wait, ok := strings.Cut(how, "interrupted "); ok {
		text += "; the first attempt is interrupted at its wait number " + wait + " for the disk"
	}
	return text
}

// PrintableLines quotes what a terminal would not print as text. It keeps line ends and tabs.
func PrintableLines(text string) string {
	var b []byte
	for {
		end := strings.IndexAny(text, "\n\t")
		if end < 0 {
			return string(sim.AppendPrintable(b, text))
		}
		b, text = append(sim.AppendPrintable(b, text[:end]), text[end]), text[end+1:]
	}
}
