package clusterfile

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"raftsim/internal/engine/build"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// Place is what the placeholders of one process stand for.
type Place struct {
	Proc     sim.ProcID
	Servers  []*Role // of n1, n2, ...
	AnyKind  bool    // not all kinds of servers are known yet
	IsTrial  bool    // a sample stands for each variable
	Settings []Setting
	Values   []string           // of the settings
	Release  build.Release      // of the build that starts
	Joined   bool               // its first start is over
	Captured map[Capture]string // by steps so far; it does not change
}

const placeholders = "${name}, ${number}, ${index}, ${address}, ${count}, ${setting NAME}, ${servers PATTERN}, ${others PATTERN}, ${servers:KIND PATTERN}, " +
	"${captured NAME}, ${env:NAME}, ${ca}, ${certificate}, ${private_key}, ${first TEXT}, ${later TEXT}, ${on n1 TEXT}, ${except n1 TEXT}, ${since VERSION TEXT} and ${before VERSION TEXT}; write $${ for a plain ${"

// Expand replaces the placeholders in a text.
func (p Place) Expand(text string) (string, error) {
	text, err := requests.Expand(text, p.lookUp)
	if err == requests.ErrUnclosed {
		err = fmt.Errorf("%v: the placeholders are %s", err, placeholders)
	}
	return text, err
}

func (p Place) lookUp(word, rest string) (string, error) {
	switch list, kind, _ := strings.Cut(word, ":"); {
	case list == "servers", list == "others":
		return p.each(rest, strings.ToLower(kind), list == "servers")
	case list == wordEnv:
		return p.variable(kind, rest)
	case word == "since", word == "before":
		return p.byVersion(word, rest)
	case word == "first" && rest != "", word == "later" && rest != "":
		return p.only(p.Joined == (word == "later"), rest)
	case word == "on", word == "except":
		name, text, _ := strings.Cut(rest, " ")
		if !serverName.MatchString(name) || text == "" {
			return "", fmt.Errorf("${%s %s} must have a server and a text, like ${%[1]s n1 --bootstrap}", word, rest)
		}
		return p.only((name == stage.NameOf(p.Proc)) == (word == "on"), strings.TrimSpace(text))
	case word == "setting":
		if at := slices.IndexFunc(p.Settings, func(s Setting) bool { return strings.EqualFold(s.Name, rest) }); at >= 0 {
			return p.withVariables(p.Values[at]), nil
		}
		return "", fmt.Errorf("${setting %s}: the table [settings] must have the key %[1]s", rest)
	case word == wordCaptured:
		return p.captured(strings.ToLower(rest))
	case rest != "":
	case word == "$":
		return "$", nil
	case word == "ca":
		return authority().pem, nil
	case word == "certificate":
		return CertificateOf(p.Proc).Certificate, nil
	case word == "private_key":
		return CertificateOf(p.Proc).PrivateKey, nil
	case word == "name":
		return stage.NameOf(p.Proc), nil
	case word == "number":
		return strconv.Itoa(int(p.Proc % stage.ClientBase)), nil
	case word == "index":
		return strconv.Itoa(int(p.Proc%stage.ClientBase) - 1), nil
	case word == "address":
		return AddressOf(p.Proc).String(), nil
	case word == "count":
		return strconv.Itoa(len(p.Servers)), nil
	}
	return "", fmt.Errorf("${%s} is unknown: the placeholders are %s%s", strings.TrimSpace(word+" "+rest), placeholders, didYouMean(word, placeholderWords))
}

var placeholderWords = regexp.MustCompile(`\b[a-z_]{2,}\b`).FindAllString(placeholders[:strings.Index(placeholders, ";")], -1)

var serverName = regexp.MustCompile(`^n[1-9]\d?$`)

// only returns a text if it applies. It also finds the mistakes of one that does not.
func (p Place) only(applies bool, text string) (string, error) {
	text, err := p.Expand(text)
	if !applies && !p.AnyKind && errors.As(err, new(NotCaptured)) { // so a run does not wait for it
		return "", nil
	} else if !applies {
		return "", err
	}
	return text, err
}

// byVersion returns the text of ${since VERSION TEXT} or ${before VERSION TEXT}, or nothing.
func (p Place) byVersion(word, rest string) (string, error) {
	end := strings.IndexFunc(rest, unicode.IsSpace)
	if end < 0 || build.ReleaseOf(rest[:end]) == nil {
		return "", fmt.Errorf("${%s %s} must have a version with three numbers and a text, like ${%[1]s v1.2.0 --fast}", word, rest)
	}
	return p.only(p.Release.Before(build.ReleaseOf(rest[:end])) == (word == "before"), strings.TrimSpace(rest[end:]))
}

// unknownKind is the error for a name that no table of servers has.
type unknownKind string

func (k unknownKind) Error() string {
	return fmt.Sprintf("no table of servers has the name %q", string(k))
}

// each expands a pattern for each server of a kind, or for all if that is "".
func (p Place) each(pattern, kind string, withOwn bool) (string, error) {
	if lower := strings.ToLower(pattern); strings.Contains(lower, "${servers") || strings.Contains(lower, "${others") {
		return "", errors.New("the pattern of ${servers} or ${others} must not have another list of servers")
	}
	separator := ","
	if rest, has := strings.CutPrefix(pattern, "separator="); has {
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil {
			return "", errors.New(`a separator must be in quotes, like ${servers separator=";" ${address}}`)
		}
		separator, _ = strconv.Unquote(quoted) // QuotedPrefix has checked it
		pattern = strings.TrimSpace(rest[len(quoted):])
	}
	listed := func(r *Role) bool { return kind == "" || p.AnyKind || strings.EqualFold(r.Name, kind) }
	if !slices.ContainsFunc(p.Servers, listed) {
		return "", unknownKind(kind)
	}
	var all []string
	for i, r := range p.Servers {
		other := p
		other.Proc = sim.ProcID(i + 1)
		text, err := other.Expand(cmp.Or(pattern, "${address}"))
		if err != nil {
			return "", err
		}
		if listed(r) && (withOwn || other.Proc != p.Proc) {
			all = append(all, text)
		}
	}
	return strings.Join(all, separator), nil
}

// AddressOf returns the address of a machine: 10.0.0.1 for n1, and 10.0.1.1 for c1.
func AddressOf(id sim.ProcID) netip.Addr {
	return netip.AddrFrom4([4]byte{10, 0, byte(id / stage.ClientBase), byte(id % stage.ClientBase)})
}

// checkTexts refuses wrong placeholders, so that no run meets one.
func (f *File) checkTexts(t table, key string, texts ...string) {
	trial := f.TrialPlace()
	for _, text := range texts {
		if strings.Contains(text, "\x00") && !strings.HasSuffix(t.path, ".files.") {
			t.fail(key, "must not have a zero byte")
		}
		_, err := trial.Expand(text)
		if err == nil {
			continue
		}
		for part := range strings.Lines(text) {
			if _, here := trial.Expand(part); here != nil {
				line := t.find(t.lineOf(key), func(line string) bool { return strings.Contains(line, strings.TrimSpace(part)) })
				t.failAt(line, "%s%s: %v", t.path, key, err)
				return
			}
		}
		t.fail(key, "%v", err)
	}
}

// TrialPlace returns a place with which Expand finds the mistakes of a text.
func (f *File) TrialPlace() Place {
	var values []string
	for _, s := range f.Settings {
		values = append(values, s.Value(0))
	}
	return Place{Proc: 1, Servers: []*Role{{}}, Settings: f.Settings, Values: values, AnyKind: true, IsTrial: true, Captured: f.captures}
}

// checkKinds refuses placeholders with an unknown kind of server. A table may name a later one, so checkTexts cannot do that.
func (f *File) checkKinds(file table) {
	if file.err != nil {
		return
	}
	for _, r := range f.Roles {
		proc := sim.ProcID(1)
		if slices.Contains(f.Clients, r) {
			proc = stage.ClientBase + 1
		}
		f.checkKindsIn(file, r.Line, proc, append(r.TextsOfStart(), r.Formed.Log))
	}
}

// checkKindsIn is checkKinds for the texts of the table in a line.
func (f *File) checkKindsIn(file table, line int, proc sim.ProcID, texts []string) {
	trial := f.TrialPlace()
	trial.Servers, trial.AnyKind, trial.Proc = f.Servers, false, proc
	for _, text := range texts {
		var unknown unknownKind
		var missing NotCaptured
		if _, err := trial.Expand(text); errors.As(err, &missing) {
			file.failAt(file.find(line, func(line string) bool { return strings.Contains(line, missing.name) }), "%v", err)
		} else if errors.As(err, &unknown) {
			at := file.find(line, func(line string) bool { return strings.Contains(strings.ToLower(line), ":"+string(unknown)) })
			file.failAt(at, "%v: the kinds are %s", err, f.kindNames())
		}
	}
}
