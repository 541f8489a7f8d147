package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/past/oldnames"
	"raftsim/internal/run/tomlfile"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Known is a list of known violations, which do not count, so that a known bug does not hide a new
// one. The zero value and nil are empty lists. A file of known violations is TOML:
//
//	[[known]]
//	rule = "LIVE/no-leader"    # or a whole property: "LIVE"
//	scenario = "partitions"    # optional; without it the entry applies to every scenario
//	reason = "a vote is lost, fixed in 1.3"
//	expires = 2027-03-31       # the last day on which the entry is valid, in UTC
//	detail = "n3"              # only violations whose description contains this text
//	with = "LIVE/no-progress"  # only in runs with another known violation, of this rule
//
// An entry with a rule covers every finding of the rule, also those of future bugs. In place of the rule,
// an entry can name one finding by its identity:
//
//	finding = "LIN/not-linearizable: put answered too much"
//	version = 4                # of that name, as the campaign prints it
//	rate = "4/60"              # optional: a store accepts the finding in so many runs
//
// It covers no other finding. Without a version, it also covers the findings into which package oldnames translates its name.
type Known struct {
	Paths   PathMask // covers the path of the file in the places of entries, which a store keeps; may be nil
	entries []KnownEntry
}

// ReadsDetails reports whether an entry looks at the text of violations. k may be nil.
func (k *Known) ReadsDetails() bool {
	return k != nil && slices.ContainsFunc(k.entries, func(e KnownEntry) bool { return e.Detail != "" })
}

// KnownEntry is one entry of the list.
type KnownEntry struct {
	Rule     string // signature or property code; with With also "*", for what follows
	Scenario string // "": all scenarios
	Detail   string // text that the description of the violation contains; "": any
	// With limits the entry to runs in which another entry, without With, accepts a violation of
	// this rule or property. So the entry covers what follows from a known violation. "": all runs.
	With    string
	Reason  string
	Expires time.Time // end of the entry's validity; zero: none
	Place   string    // source of the entry: "known.toml:12", "--ignore ES"
	Finding string    // identity of the violation; "": any of Rule
	Exact   bool      // Finding does not cover the findings that had this identity in the first releases
	Version int       // of the name in Finding, which then covers no other finding; 0 for an entry of an earlier release
	Rate    sim.Ratio // of runs in which a store accepts the finding; zero: as many as with earlier builds
	Callers string    // the checksums of an entry of commit 6242ed6b for a missing sync, sorted; "": any
	// Symptoms has a line for each kind of harm of a missing sync, and Stacks one for each text of the key callers. "": any.
	Symptoms, Stacks string
}

// KnownUse counts how often an entry matched in a campaign.
type KnownUse struct {
	KnownEntry
	// Runs in which the entry matched a violation. With the key with, a violation that only such
	// entries accept.
	Runs    uint64
	Tried   uint64 // runs that the entry applies to: of its scenario, and with the violation of With
	Steered uint64 // further runs, which were made without its cause
	Expired bool   // the entry had expired when the campaign began
	// Covered is the part of Runs in which all matching violations were accepted. For an expired
	// entry, another entry accepted them.
	Covered uint64
	Cause   string // a missing sync that has had the symptom which the entry names, or ""
}

// allRules is the rule of an entry that covers all violations from the known one on. An earlier one
// cannot follow from it.
const allRules = "*"

// maxKnown is the largest size of a file of known violations, in bytes.
const maxKnown = 1 << 20

// Ignore adds an entry that applies to every scenario and never expires. rule is a property ("ES")
// or a signature ("ES/two-votes-in-term"), and place is the source of the entry. Use [CheckRule] to
// check that the rule exists.
func (k *Known) Ignore(rule, place string) error {
	if err := checkForm(rule); err != nil {
		return err
	}
	k.entries = append(k.entries, KnownEntry{Rule: checker.CurrentSignature(rule), Place: place})
	return nil
}

// checkForm refuses text that cannot be the name of a rule in any catalogue.
func checkForm(rule string) error {
	code, name, whole := strings.Cut(rule, "/")
	if _, ok := checker.ParseProperty(code); !ok && rule != names.RuleRace { // a race is a cause, and breaks the rule of its symptom
		if near := meant(rule); near != "" {
			return fmt.Errorf("no checker has the rule %q: did you mean %q?", rule, near)
		}
		return fmt.Errorf("no property has the code %q: must be a property like ES, or a rule like ES/two-votes-in-term", code)
	}
	if whole && name == "" {
		return fmt.Errorf("rule %q has no name: must be a property like ES, or a rule like ES/two-votes-in-term", rule)
	}
	return nil
}

// CheckRule returns an error if no run can break this property ("ES") or rule
// ("ES/two-votes-in-term"). It refuses rules that no built-in system has, unless the catalogue
// has a user-defined protocol or application, whose judges may have their own rules. A nil
// catalogue means the built-in one.
func CheckRule(cat *scenarios.Catalogue, rule string) error {
	if err := checkForm(rule); err != nil {
		return err
	}
	some := slices.ContainsFunc(builtinRules(), func(r checker.Rule) bool { return names.IsAbout(rule, r.Signature()) })
	some = some || rule == names.RuleMissingSync || rule == names.RuleRace
	if _, ok := checker.RuleOf(rule); ok || some || !strings.Contains(rule, "/") || cat != nil && hasOwnRules(cat) {
		return nil
	}
	if near := meant(rule); near != "" {
		return fmt.Errorf("no checker has the rule %q: did you mean %q?", rule, near)
	}
	return fmt.Errorf("no checker has the rule %q: simrun list --rules shows all rules", rule)
}

// builtinRules returns the rules of package checker, and those of the built-in protocols.
func builtinRules() []checker.Rule {
	all := checker.Rules()
	for _, s := range scenarios.Builtin() {
		if own, ok := s.Protocol.(scenarios.Describer); ok {
			all = append(all, own.Describe().Rules...)
		}
	}
	return all
}

// hasOwnRules reports whether a scenario has a user-defined protocol or application. Built-in rules
// judge a [workload.Custom], so it does not count.
func hasOwnRules(cat *scenarios.Catalogue) bool {
	builtin := scenarios.Builtin()
	return slices.ContainsFunc(cat.Scenarios(), func(s scenarios.Scenario) bool {
		if _, custom := s.Application.(*workload.Custom); custom {
			return false
		}
		return !slices.ContainsFunc(builtin, func(b scenarios.Scenario) bool {
			return reflect.TypeOf(s.Protocol) == reflect.TypeOf(b.Protocol) && reflect.TypeOf(s.Application) == reflect.TypeOf(b.Application)
		})
	})
}

// meant returns the signature that was probably meant by a wrong one: a rule with the same name and
// another property, or the most similar rule. It returns "" if no rule is similar.
func meant(rule string) string {
	name := rule[strings.IndexByte(rule, '/')+1:]
	var signatures []string
	for _, r := range builtinRules() {
		if r.Name == name {
			return r.Signature()
		}
		signatures = append(signatures, r.Signature())
	}
	return sim.Nearest(rule, signatures)
}

// ReadKnown adds the entries of a file. Its errors name the file, and the line if possible.
func (k *Known) ReadKnown(cat *scenarios.Catalogue, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return &scenarios.FileError{File: path, Problem: reason(err)}
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxKnown+1))
	if err != nil {
		return &scenarios.FileError{File: path, Problem: reason(err)}
	}
	if len(data) > maxKnown {
		return &scenarios.FileError{File: path, Problem: fmt.Sprintf("a file of known violations has at most %d bytes", maxKnown)}
	}
	return k.Parse(cat, masked(k.Paths, path), data)
}

// reason returns the text of a file error without the path, because the caller names the path.
func reason(err error) string {
	if pe := (*fs.PathError)(nil); errors.As(err, &pe) {
		return pe.Err.Error()
	}
	return err.Error()
}

// Parse adds the entries of a file's content. name is the name of the file in errors.
func (k *Known) Parse(cat *scenarios.Catalogue, name string, data []byte) error {
	text, err := scenarios.DecodeText(name, data)
	if err != nil {
		return err
	}
	fail := func(line int, format string, args ...any) error {
		return &scenarios.FileError{File: name, Line: line, Problem: fmt.Sprintf(format, args...)}
	}
	var file struct {
		Known []map[string]any `toml:"known"`
	}
	if single := tomlfile.KeysOf(text).Lines("known", tomlfile.Table); len(single) > 0 {
		return fail(single[0], "[known]: an entry begins with two brackets, [[known]]")
	}
	keys, wrong := tomlfile.Decode(text, &file)
	switch {
	case wrong == nil:
	case wrong.Kind != tomlfile.Syntax:
		return fail(wrong.Line, "%s: an entry begins with [[known]]", wrong.Problem)
	case strings.EqualFold(wrong.Key, "known.expires"):
		_, value, _ := strings.Cut(strings.Split(text, "\n")[wrong.Line-1], "=")
		value, _, _ = strings.Cut(value, "#")
		return fail(wrong.Line, "expires = %s: %s", strings.TrimSpace(value), mustBeDate)
	default:
		return fail(wrong.Line, "%s: write lines like rule = \"LIVE/no-leader\" or expires = 2027-03-31", wrong.Problem)
	}
	lines := keys.Lines("known", tomlfile.ListedTable)
	for i, table := range file.Known {
		at := 0
		if i < len(lines) {
			at = lines[i]
		}
		entry, key, err := knownEntry(cat, table)
		if err != nil {
			return fail(cmp.Or(keys.Line("known."+key, at), at), "%v", err)
		}
		entry.Place = fmt.Sprintf("%s:%d", name, at)
		k.entries = append(k.entries, entry)
	}
	return nil
}

// mustBeDate is the end of errors about an invalid date.
const mustBeDate = "must be a date like 2027-03-31"

// knownEntry converts one table of a file. If it fails, key is the invalid key, or "" if the error
// is about the whole entry.
func knownEntry(cat *scenarios.Catalogue, table map[string]any) (e KnownEntry, key string, err error) {
	keys := slices.Sorted(maps.Keys(table))
	written := make(map[string]string) // the spelling of the keys in the file
	for _, key := range keys {
		if other, twice := written[strings.ToLower(key)]; twice {
			return e, key, fmt.Errorf("%s and %s are the same key: delete one", other, key)
		}
		written[strings.ToLower(key)] = key
		value := table[key]
		text, isText := value.(string)
		switch name := strings.ToLower(key); name {
		case "rule", "scenario", "reason", "detail", "with", "finding":
			if !isText {
				return e, key, fmt.Errorf("%s: must be text in quotes", key)
			}
			if strings.TrimSpace(text) == "" {
				return e, key, fmt.Errorf("%s is empty: %s", key, adviceIfEmpty(name))
			}
			*map[string]*string{
				"rule": &e.Rule, "scenario": &e.Scenario, "reason": &e.Reason, "detail": &e.Detail, "with": &e.With, "finding": &e.Finding,
			}[name] = strings.TrimSpace(text)
		case "exact":
			exact, ok := value.(bool)
			if !ok {
				return e, key, fmt.Errorf("%s: must be true or false, without quotes", key)
			}
			e.Exact = exact
		case "version":
			version, _ := value.(int64)
			if version < names.FirstInEntries || version > names.Version {
				return e, key, fmt.Errorf("version = %#v: must be %d to %d without quotes, as the campaign prints it; a higher one needs a newer simrun", value, names.FirstInEntries, names.Version)
			}
			e.Version = int(version)
		case "callers":
			if strings.Trim(text, " ,0123456789abcdef") == "" {
				e.Callers = names.JoinChecksums(strings.ReplaceAll(text, ",", " "))
			}
			if e.Callers == "" {
				e.Stacks = linesOfList(value)
			}
			if e.Callers == "" && e.Stacks == "" {
				return e, key, errors.New(`callers: must be a list of stacks as the campaign prints it, like ["main.store < main.put"]`)
			}
		case "symptoms":
			if e.Symptoms = linesOfList(value); e.Symptoms == "" {
				return e, key, errors.New(`symptoms: must be a list as the campaign prints it, like ["a lost write"]`)
			}
			for _, symptom := range names.Lines(e.Symptoms) {
				if err := names.CheckSymptom(symptom); err != nil {
					return e, key, fmt.Errorf("symptoms: %w", err)
				}
			}
		case "rate":
			hits, runs, _ := strings.Cut(strings.ReplaceAll(text, " ", ""), "/")
			e.Rate.Num, _ = strconv.ParseUint(hits, 10, 64) // 0 is refused
			e.Rate.Den, _ = strconv.ParseUint(runs, 10, 64)
			if e.Rate.Num == 0 || e.Rate.Num > e.Rate.Den || e.Rate.Den == math.MaxUint64 {
				return e, key, fmt.Errorf(`rate = %#v: must be like "56/60": at least one failing run, of at least as many runs`, value)
			}
		case "expires":
			day, ok := value.(time.Time)
			if isText {
				day, err = time.Parse(time.DateOnly, strings.TrimSpace(text))
				ok = err == nil
			}
			if !ok || day.Year() < 1970 { // a time without a date has no year
				return e, key, fmt.Errorf("expires = %v: %s", value, mustBeDate)
			}
			e.Expires = time.Date(day.Year(), day.Month(), day.Day()+1, 0, 0, 0, 0, time.UTC)
		default:
			return e, key, fmt.Errorf("unknown key %q%s: an entry has finding or rule, reason, and maybe version, symptoms, callers, rate, exact, scenario, detail, with and expires", key, didYouMean(name))
		}
	}
	if e.Finding != "" {
		if err := e.nameFinding(cat); err != nil {
			return e, written["finding"], err
		}
	} else if strings.Contains(e.Rule, ": ") {
		return e, written["rule"], fmt.Errorf("this names a finding, not a rule: write finding = %q", e.Rule)
	}
	if e.Rule == "" {
		return e, "", errors.New("the entry has no rule, like rule = \"ES/two-votes-in-term\", and no finding")
	}
	if e.Exact && e.Finding == "" {
		return e, written["exact"], errors.New("exact needs the key finding in place of rule")
	}
	if e.Callers != "" && !names.IsMissingSync(e.Finding) {
		return e, written["callers"], errors.New("checksums of callers are only for a finding of " + names.RuleMissingSync)
	}
	if e.Symptoms != "" && !names.IsMissingSync(e.Finding) {
		return e, written["symptoms"], errors.New("symptoms is only for a finding of " + names.RuleMissingSync)
	}
	if e.Stacks != "" && (!names.HasCallers(e.Finding) || !e.Named().IsNarrow()) {
		return e, written["callers"], errors.New("callers is only for a missing sync or for locks, with the keys finding and version")
	}
	if e.Version > 0 && e.Finding == "" {
		return e, written["version"], errors.New("version needs the key finding in place of rule")
	}
	if e.Reason == "" {
		return e, "", errors.New("the entry has no reason: say why the violation is known")
	}
	if e.Rule != allRules {
		err = CheckRule(cat, e.Rule)
	} else if e.With == "" {
		err = errors.New("rule \"*\": only an entry with the key \"with\" may cover all rules")
	}
	if err != nil {
		return e, written["rule"], err
	}
	e.Rule = checker.CurrentSignature(e.Rule)
	if e.With != "" {
		if err := CheckRule(cat, e.With); err != nil {
			return e, written["with"], err
		}
		e.With = checker.CurrentSignature(e.With)
	}
	if e.Scenario != "" {
		if _, err := cat.Lookup(e.Scenario); err != nil {
			return e, written["scenario"], err
		}
	}
	return e, "", nil
}

// linesOfList returns a sorted line for each text of a list. It returns "" unless the value is a list of texts that are not empty.
func linesOfList(value any) string {
	list, _ := value.([]any)
	var lines []string
	for _, element := range list {
		text, _ := element.(string)
		lines = append(lines, names.Listed(text))
	}
	if slices.Contains(lines, "") {
		return ""
	}
	return strings.Join(names.Union(lines), "\n")
}

// adviceIfEmpty says how to mend a key without text.
func adviceIfEmpty(key string) string {
	switch key {
	case "reason":
		return "say why the violation is known"
	case "rule", "finding":
		return `in its place, write a rule like rule = "LIVE/no-leader", or the line with finding that the report prints`
	}
	return "write something, or delete the line"
}

// nameFinding checks the finding of an entry, gives it the form of an identity, and sets the rule.
func (e *KnownEntry) nameFinding(cat *scenarios.Catalogue) error {
	rule, mark, _ := strings.Cut(e.Finding, ":")
	rule = strings.TrimSpace(rule)
	if !strings.Contains(rule, "/") || strings.Contains(rule, "*") || strings.Contains(rule, " ") && (cat == nil || !hasOwnRules(cat)) {
		return fmt.Errorf("finding %q: must be a whole name as the report prints it, like \"LIN/not-linearizable: put answered too much\"", e.Finding)
	}
	if err := CheckRule(cat, rule); err != nil {
		return err
	}
	rule = checker.CurrentSignature(rule)
	if e.Rule != "" && !names.IsAbout(checker.CurrentSignature(e.Rule), rule) {
		return fmt.Errorf("the finding is of the rule %s, but the entry has rule = %q: delete the line with the rule", rule, e.Rule)
	}
	e.Rule, e.Finding = rule, names.Listed(strings.Join(strings.Fields(rule+": "+mark), " "))
	if strings.TrimSpace(mark) == "" {
		e.Finding = rule
	}
	return nil
}

// didYouMean suggests the key that was probably meant by a misspelt one.
func didYouMean(key string) string {
	if near := sim.Nearest(key, []string{"rule", "scenario", "reason", "expires", "detail", "with", "finding", "exact", "version", "rate", "callers", "symptoms"}); near != "" {
		return fmt.Sprintf(" (did you mean %q?)", near)
	}
	return ""
}

// Matches reports whether the entry applies to a violation in a run of a scenario. It ignores the
// expiry date, and With.
func (e *KnownEntry) Matches(scenario string, v checker.Violation) bool {
	if e.Scenario != "" && e.Scenario != scenario || !strings.Contains(v.Detail, e.Detail) {
		return false
	}
	return e.Named().Covers(v) || e.Version == 0 && oldnames.Covers(e.Finding, e.Exact, v)
}

// MayHaveMeant reports whether the entry is from a release that may have given its name to a violation. It is for the other
// packages of raftsim.
func (e *KnownEntry) MayHaveMeant(v checker.Violation) bool {
	return e.Version < oldnames.NextVersion && oldnames.MayBe(e.Finding, v)
}

// Named returns the part of the entry that names findings. It is for the other packages of raftsim.
func (e *KnownEntry) Named() names.Entry {
	limits := names.Limits{Symptoms: names.Lines(e.Symptoms), Callers: names.Lines(e.Stacks)}
	return names.Entry{Rule: e.Rule, Finding: e.Finding, Version: e.Version, Limits: limits, Checksums: e.Callers}
}

// Rename gives new names to the entry at a position of Entries. It is for the other packages of raftsim.
func (k *Known) Rename(at int, to names.Entry) {
	e := &k.entries[at]
	e.Finding, e.Version = to.Finding, to.Version
	e.Symptoms, e.Stacks = strings.Join(to.Symptoms, "\n"), strings.Join(to.Callers, "\n")
}

// follows reports whether one of these known violations allows the entry to apply. See With.
func (e *KnownEntry) follows(known []checker.Violation) bool {
	return e.With == "" || slices.ContainsFunc(known, names.Entry{Rule: e.With}.Covers)
}

// covers reports whether the entry applies to a violation in a run with these known violations.
func (e *KnownEntry) covers(scenario string, v checker.Violation, known []checker.Violation) bool {
	if e.Rule == allRules {
		known = slices.DeleteFunc(slices.Clone(known), func(k checker.Violation) bool { return isBefore(v, k) })
	}
	return e.Matches(scenario, v) && e.follows(known)
}

// isBefore reports whether a run broke the rule of a before that of b.
func isBefore(a, b checker.Violation) bool { return a.Step-1 < b.Step-1 } // 0 is the end of the run

// holds reports whether the entry is valid at a time.
func (e *KnownEntry) holds(now time.Time) bool { return e.Expires.IsZero() || now.Before(e.Expires) }

// Accept removes the known violations from the result of a run. Expired entries have no effect.
func (k *Known) Accept(scenario string, res *scenarios.Result, now time.Time) {
	if k == nil || len(k.entries) == 0 || len(res.Violations) == 0 {
		return
	}
	k.addRepeats(scenario, res, now)
	var known []checker.Violation
	accept := func(with bool) {
		res.Accept(func(v checker.Violation) bool {
			return slices.ContainsFunc(k.entries, func(e KnownEntry) bool { return (e.With != "") == with && e.holds(now) && e.covers(scenario, v, known) })
		})
	}
	accept(false)
	known = slices.Clone(res.Known)
	accept(true)
	k.weighTrials(scenario, res, now)

	// Known wrong answers can make a history so hard that its search gives up. If the entries would
	// also accept that the history is not linearizable, the search can find nothing new. That does not
	// hold for real servers (InOrder): their open parts may break other rules, such as a promise of their own judge.
	hard := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable"}
	wrong := func(v checker.Violation) bool { return v.Property == checker.Linearizability }
	if res.Open > 0 && !res.InOrder && slices.ContainsFunc(known, wrong) && slices.ContainsFunc(k.entries, func(e KnownEntry) bool {
		return e.holds(now) && e.Matches(scenario, hard) && e.follows(known)
	}) {
		res.AcceptUndecided()
	}
}

// weighTrials follows the removal of the known violations. An entry for a missing sync covers a run only if that shows nothing
// new once the call is durable. Entries of earlier releases keep their runs green, so for them the trials do not count.
func (k *Known) weighTrials(scenario string, res *scenarios.Result, now time.Time) {
	needsTrials := false
	for _, v := range res.Known {
		hasOlderEntry := slices.ContainsFunc(k.entries, func(e KnownEntry) bool {
			return !e.Named().IsNarrow() && e.Rule != names.RuleMissingSync && e.holds(now) && e.covers(scenario, v, res.Known)
		})
		needsTrials = needsTrials || !hasOlderEntry && !v.MissingSync.InTrial
		if v.MissingSync.IsUnchecked && !hasOlderEntry {
			res.Unfinished, res.Undecided = true, "the run has no verdict once this call is durable: "+names.Of(v)
		}
	}
	if len(res.Known) > 0 && !needsTrials {
		known := res.Known
		res.Accept(func(v checker.Violation) bool { return v.MissingSync.InTrial })
		res.Known = known
	}
	if res.Unfinished && res.Verdict == scenarios.Pass {
		res.Verdict = scenarios.Inconclusive
	}
}

// addRepeats looks at the repetitions of known violations, which an entry with a detail may not cover. It adds the first
// such repetition of each to the violations. If the run has not kept its text, the run cannot pass.
func (k *Known) addRepeats(scenario string, res *scenarios.Result, now time.Time) {
	known := slices.DeleteFunc(slices.Clone(res.Violations), func(v checker.Violation) bool {
		return !slices.ContainsFunc(k.entries, func(e KnownEntry) bool { return e.With == "" && e.holds(now) && e.Matches(scenario, v) })
	})
	isCovered := func(v checker.Violation) bool {
		return slices.ContainsFunc(k.entries, func(e KnownEntry) bool { return e.holds(now) && e.covers(scenario, v, known) })
	}
	for _, v := range res.Violations {
		if v.Repeats == "" || !isCovered(v) {
			continue
		}
		for text := range strings.SplitSeq(strings.TrimSuffix(v.Repeats, "\x00"), "\x00") {
			v.Detail, v.Repeats = sim.Printable(text), ""
			if isCovered(v) {
				continue
			}
			if text == "" {
				res.Unfinished = true
				res.Undecided = v.Identity() + " repeats too often to compare each text with the key detail: use an entry without that key"
				for _, tested := range res.Evidence.Tests { // a campaign of Go tests excuses other inconclusive runs
					res.Evidence.TestsLeft.Add(tested.Name, 1)
				}
			} else {
				res.Violations = append(slices.Clip(res.Violations), v)
			}
			break
		}
	}
}

// before returns the first known violation that a run showed before the one that counts, or "". It
// may have led to it. Call it after Accept.
func (k *Known) before(scenario string, res *scenarios.Result, now time.Time) string {
	next, ok := res.Primary()
	if k == nil || !ok || next.MissingSync != (checker.MissingSync{}) { // trials have shown that it is another bug
		return ""
	}
	for _, v := range res.Known {
		// One wrong answer of a real server, or one failing test, does not explain another. The advice would hide a second bug.
		apart := res.InOrder && v.Property == next.Property && v.Property != checker.Crash
		if !apart && !isBefore(next, v) && slices.ContainsFunc(k.entries, func(e KnownEntry) bool {
			return e.With == "" && e.holds(now) && e.Matches(scenario, v)
		}) {
			return v.Signature()
		}
	}
	return ""
}

// Expired returns the entries that have expired.
func (k *Known) Expired(now time.Time) (expired []KnownEntry) {
	if k == nil {
		return nil
	}
	for _, e := range k.entries {
		if !e.holds(now) {
			expired = append(expired, e)
		}
	}
	return expired
}

// uses returns a counter for each entry.
func (k *Known) uses(now time.Time) []KnownUse {
	if k == nil {
		return nil
	}
	var all []KnownUse
	for _, e := range k.entries {
		all = append(all, KnownUse{KnownEntry: e, Expired: !e.holds(now)})
	}
	return all
}
