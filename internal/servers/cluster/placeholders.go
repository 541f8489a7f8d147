package cluster

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"raftsim/internal/servers/native"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// place is what the placeholders of one process stand for.
type place struct {
	proc     sim.ProcID
	servers  int
	settings []setting
	values   []string       // of the settings
	release  native.Release // of the build that starts
}

const placeholders = "${name}, ${number}, ${address}, ${count}, ${setting NAME}, ${servers PATTERN}, ${others PATTERN}, ${since VERSION TEXT} and ${before VERSION TEXT}; write $${ for a plain ${"

// expand replaces the placeholders in a text.
func (p place) expand(text string) (string, error) {
	var out strings.Builder
	for {
		before, rest, found := strings.Cut(text, "${")
		if out.WriteString(before); !found {
			return out.String(), nil
		}
		if strings.HasSuffix(before, "$") {
			out.WriteByte('{')
			text = rest
			continue
		}
		end := closingBrace(rest)
		if end < 0 {
			return "", errors.New("a ${ has no }: the placeholders are " + placeholders)
		}
		value, err := p.lookUp(rest[:end])
		if err != nil {
			return "", err
		}
		out.WriteString(value)
		text = rest[end+1:]
	}
}

// closingBrace returns the position of the first } that has no { before it, or -1.
func closingBrace(text string) int {
	open := 0
	for i, c := range text {
		if c == '{' {
			open++
		} else if c == '}' {
			if open--; open < 0 {
				return i
			}
		}
	}
	return -1
}

func (p place) lookUp(placeholder string) (string, error) {
	word, rest, _ := strings.Cut(strings.TrimSpace(placeholder), " ")
	switch word, rest = strings.ToLower(word), strings.TrimSpace(rest); {
	case word == "servers", word == "others":
		return p.each(rest, word == "servers")
	case word == "since", word == "before":
		return p.byVersion(word, rest)
	case word == "setting":
		if at := slices.IndexFunc(p.settings, func(s setting) bool { return strings.EqualFold(s.name, rest) }); at >= 0 {
			return p.values[at], nil
		}
		return "", fmt.Errorf("${%s}: the table [settings] must have the key %s", placeholder, rest)
	case rest != "":
	case word == "name":
		return stage.NameOf(p.proc), nil
	case word == "number":
		return strconv.Itoa(int(p.proc % stage.ClientBase)), nil
	case word == "address":
		return addressOf(p.proc).String(), nil
	case word == "count":
		return strconv.Itoa(p.servers), nil
	}
	return "", fmt.Errorf("${%s} is unknown: the placeholders are %s", placeholder, placeholders)
}

// byVersion returns the text of ${since VERSION TEXT} or ${before VERSION TEXT}, or nothing.
func (p place) byVersion(word, rest string) (string, error) {
	end := strings.IndexFunc(rest, unicode.IsSpace)
	if end < 0 || native.ReleaseOf(rest[:end]) == nil {
		return "", fmt.Errorf("${%s %s} must have a version with three numbers and a text, like ${%[1]s v1.2.0 --fast}", word, rest)
	}
	text, err := p.expand(strings.TrimSpace(rest[end:])) // also if it is left out, to find its mistakes
	if p.release.Before(native.ReleaseOf(rest[:end])) != (word == "before") {
		text = ""
	}
	return text, err
}

// release returns the release of the build that a server starts next. A client gets that of the first server.
func (n *node) release() native.Release {
	r, build := n.role, n.build
	if n.isClient() {
		r, build = n.world.file.underTest()[0], 0
	}
	return native.ReleaseOf(n.world.system.binaries[r][build].Version)
}

// renewFiles writes those files again that differ for the build that starts, as an operator does in an upgrade.
func (n *node) renewFiles() {
	if n.installed == n.build {
		return
	}
	next := n.build
	for _, f := range n.role.files {
		n.build = n.installed
		old := n.expand(f.value)
		if n.build = next; n.expand(f.value) != old {
			if errno := n.files.Put(f.key, []byte(n.expand(f.value)), 0o600); errno != 0 {
				n.world.fail(n.Proc, fmt.Errorf("the file %s cannot be written: %v", f.key, errno))
			}
		}
	}
	n.installed = next
}

// each expands a pattern for each server.
func (p place) each(pattern string, withOwn bool) (string, error) {
	if lower := strings.ToLower(pattern); strings.Contains(lower, "${servers") || strings.Contains(lower, "${others") {
		return "", errors.New("the pattern of ${servers} or ${others} must not have another list of servers")
	}
	if pattern == "" {
		pattern = "${address}"
	}
	var all []string
	for other := p; len(all) < p.servers; {
		other.proc = sim.ProcID(len(all) + 1)
		text, err := other.expand(pattern)
		if err != nil {
			return "", err
		}
		all = append(all, text)
	}
	if !withOwn && int(p.proc) <= len(all) {
		all = slices.Delete(all, int(p.proc)-1, int(p.proc))
	}
	return strings.Join(all, ","), nil
}

// addressOf returns the address of a machine: 10.0.0.1 for n1, and 10.0.1.1 for c1.
func addressOf(id sim.ProcID) netip.Addr {
	return netip.AddrFrom4([4]byte{10, 0, byte(id / stage.ClientBase), byte(id % stage.ClientBase)})
}
