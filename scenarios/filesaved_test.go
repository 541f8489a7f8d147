package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// text16 returns text in UTF-16.
func text16(text string, bigEndian bool) string {
	var b []byte
	for _, r := range text {
		if bigEndian {
			b = append(b, byte(r>>8), byte(r))
		} else {
			b = append(b, byte(r), byte(r>>8))
		}
	}
	return string(b)
}

// upperKeys writes every key and table of the case in capitals.
func upperKeys(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		key, value, ok := strings.Cut(line, " = ")
		switch {
		case strings.HasPrefix(line, "["):
			line = strings.ToUpper(line)
		case ok && !strings.Contains(key, " "):
			line = strings.ToUpper(key) + " = " + value
		}
		b.WriteString(line)
	}
	return b.String()
}

// However people and their programs save a seed file, it is the same case with the same
// expectation.
func TestSeedFileAsSaved(t *testing.T) {
	cat := builtin(t)
	want, err := cat.ParseSeedFile("a.seed", []byte(sampleFile))
	if err != nil {
		t.Fatal(err)
	}
	ends := func(with string) string { return strings.ReplaceAll(sampleFile, "\n", with) }
	for _, form := range []struct{ name, text string }{
		{"spaces at line ends", ends("   \n")},
		{"tabs at line ends", ends("\t\n")},
		{"a no-break space at line ends of the overrides", strings.Replace(sampleFile, "= 12ms\n", "= 12ms\u00a0\n", 1)},
		{"CR LF", ends("\r\n")},
		{"spaces and CR LF", ends(" \t\r\n")},
		{"CR", ends("\r")},
		{"UTF-16 LE", "\xff\xfe" + text16(sampleFile, false)},
		{"UTF-16 BE", "\xfe\xff" + text16(sampleFile, true)},
		{"a byte-order mark", "\ufeff" + sampleFile},
		{"a byte-order mark and no part for people", "\ufeff" + sampleFile[strings.Index(sampleFile, "-- case"):]},
		{"no end of the last line", strings.TrimSuffix(sampleFile, "\n")},
		{"empty lines at the end", sampleFile + "\n \n\n"},
		{"tabs for spaces in the overrides", strings.NewReplacer("= put k1 after 12ms", "=\tput\tk1\tafter\t12ms", "isolate n1 #0 = at 1s", "isolate\tn1\t#0\t=\tat\t1s").Replace(sampleFile)},
		{"indented", strings.NewReplacer("\nnodes", "\n\tnodes", "\nkeys", "\n    keys", "\nop c1", "\n  op  c1").Replace(sampleFile)},
		{"keys in capitals", upperKeys(sampleFile)},
		{"dotted keys", strings.Replace(sampleFile, "\n[cluster]\nnodes = 3\n", "\ncluster.nodes = 3\ncluster.", 1)},
		{"comments in the case", strings.NewReplacer("[cluster]", "[cluster] # three = \"", "keys = 2", "keys = 2 # [[[").Replace(sampleFile)},
		{"raw bytes for people, as versions up to fef2868 wrote them", strings.Replace(sampleFile, "rainy", "r\x00\xff\xfe\x1bniy", 1)},
		{"in an issue", "Look at this:\n\n```text\n" + sampleFile + "```\n\n</details>\n"},
		{"Latin-1 for people", strings.Replace(sampleFile, "rainy", "regnerisch\xfcn", 1)},
	} {
		if form.name == "dotted keys" { // the rest of the table cannot follow
			from, to := strings.Index(form.text, "\ncluster.election"), strings.Index(form.text, "\n[workload]")
			table := strings.ReplaceAll(strings.TrimSpace(form.text[from:to]), "\n", "\ncluster.")
			form.text = form.text[:from+1] + table + form.text[to:]
		}
		got, err := cat.ParseSeedFile("a.seed", []byte(form.text))
		if err != nil {
			t.Errorf("%s: %v", form.name, err)
			continue
		}
		if fmt.Sprint(*got.Case) != fmt.Sprint(*want.Case) || got.Expect != want.Expect {
			t.Errorf("%s: %s", form.name, cmp.Diff(fmt.Sprint(*want.Case, want.Expect), fmt.Sprint(*got.Case, got.Expect)))
		}
		checkAnyBytes(t, cat, []byte(form.text))
	}
}

// A case may be written by hand, without a result. If it is written again, the file says that the
// result is unknown.
func TestSeedFileWithoutExpectation(t *testing.T) {
	cat := builtin(t)
	text := sampleFile[:strings.Index(sampleFile, "-- expect --")]
	f, err := cat.ParseSeedFile("a.seed", []byte(text))
	if err != nil || f.Expect != (Expect{Verdict: Unstated}) || len(f.Case.Overrides) != 3 {
		t.Fatalf("%+v, %v", f, err)
	}
	v, err := cat.Vocabulary("mixed")
	if err != nil {
		t.Fatal(err)
	}
	if again, err := f.Format(v); err != nil || strings.Contains(string(again), "expect") {
		t.Errorf("written again (%v):\n%s", err, again)
	}
	checkAnyBytes(t, cat, []byte(text))
	checkAnyBytes(t, cat, []byte(strings.TrimSuffix(text, "\n")))
}

// Mistakes that editors and people make are named, with their line.
func TestSeedFileMistakesOfEditors(t *testing.T) {
	cat := builtin(t)
	replace := func(old, new string) string {
		if strings.Count(sampleFile, old) != 1 {
			t.Fatalf("%q is not once in the sample", old)
		}
		return strings.Replace(sampleFile, old, new, 1)
	}
	nested := strings.Repeat("[", 100_000) + strings.Repeat("]", 100_000)
	for _, tc := range []struct{ name, text, want string }{
		{"UTF-16 LE without a mark", text16(sampleFile, false), `: not a seed file: it contains bytes that are not text (if it is one, save it as UTF-8)`},
		{"UTF-16 BE without a mark", text16(sampleFile, true), `: not a seed file: it contains bytes that are not text (if it is one, save it as UTF-8)`},
		{"UTF-32", "\xff\xfe\x00\x00-\x00\x00\x00", `: not a seed file: it contains bytes that are not text (if it is one, save it as UTF-8)`},
		{"a dash for two hyphens", replace("-- case.toml --", "\u2014 case.toml \u2014"), `:4: "— case.toml —" does not begin a section: write -- case.toml -- at the beginning of a line`},
		{"no spaces in a mark", replace("-- overrides --", "--overrides--"), `:68: "--overrides--" does not begin a section: write -- overrides -- at the beginning of a line`},
		{"a mark behind a space", replace("-- overrides --", " -- overrides --"), `:68: "-- overrides --" does not begin a section: write -- overrides -- at the beginning of a line`},
		{"quoted in a mail", "> " + strings.ReplaceAll(sampleFile, "\n", "\n> "), `:4: "> -- case.toml --" does not begin a section: write -- case.toml -- at the beginning of a line`},
		{"a greeting at the end", sampleFile + "Best regards\n", `:79: expected '.' or '=', but got 'r' instead (write KEY = VALUE, or delete the line)`},
		{"unknown section and a space", replace("-- expect --", "-- expected --  "), `:74: unknown section "expected": a seed file has case.toml, overrides and expect`},
		{"a comment with # in the overrides", replace("// the leader", "# the leader"), `:69: a comment begins with // here, not with #`},
		{"a comment with # behind", replace("= 12ms", "= 12ms # late"), `:71: late: value "12ms # late": must be a duration above 0, like 12ms, or calm (a comment begins with //, not with #)`},
		{"a comment with // in the case", replace("keys = 2", "keys = 2 // two"), `:28: workload.keys: must be a whole number: keys of the map, 1 to 1000 (here a comment begins with #, not with //)`},
		{"curly quotes", replace(`scenario = "mixed"`, "scenario = \u201cmixed\u201d"), `:6: scenario: must be text in quotes (write straight quotes, "like these")`},
		{"two spellings of a key", replace("keys = 2", "keys = 2\nKeys = 3"), `:29: workload.Keys appears twice, first as workload.keys`},
		{"two spellings of a table", replace("[disk]", "[Cluster]\nspares = 1\n[disk]"), `:48: Cluster appears twice, first as cluster`},
		{"a duration without unit, in capitals", replace(`interval = "0s"`, "Interval = 5"), `:31: workload.interval: must be a duration with its unit, like "150ms": least time from the beginning of one operation of a client to the next, at most 10000h`},
		{"a duration with a point", replace(`interval = "0s"`, "interval = 0.5"), `:31: workload.interval: must be a duration with its unit, like "150ms": least time from the beginning of one operation of a client to the next, at most 10000h`},
		{"a wrong type, in capitals", replace("keys = 2", `KEYS = "two"`), `:28: workload.keys: must be a whole number: keys of the map, 1 to 1000`},
		{"an unknown key in capitals", replace("nodes = 3", "Node = 3"), `:12: unknown key "cluster.Node": did you mean "cluster.nodes"? (the file may be from a newer simrun)`},
		{"an option out of bounds, in capitals", replace("keys = 2", "KEYS = 2000"), `:28: workload.keys: 2000 keys: must be 1 to 1000`},
		{"an option for a table", replace("[run]\n", "run = 3\n[x]\n"), `:62: unknown key "faults.run": did you mean "faults.cut"? (the file may be from a newer simrun)`},
		{"lists in lists", replace("keys = 2", "keys = "+nested), `:28: tables or lists are nested more than 16 deep`},
		{"tables in tables", replace("[disk]", "["+strings.Repeat("a.", 100_000)+"a]"), `:48: tables or lists are nested more than 16 deep`},
		{"a million keys", replace("[disk]\n", "[disk]\n"+strings.Repeat("x = 1\n", 1_000_000)), `:5: the section has 6001008 bytes, but may have at most 1048576`},
		{"a word of a megabyte", replace("nodes = 3", strings.Repeat("n", 1<<19)+" = 3"), `:12: a word of more than 1000 bytes`},
		{"a line of a megabyte", replace("= 12ms", "= "+strings.Repeat("1", 1<<20)), `:71: the line has 1048607 bytes, but may have at most 65536`},
		{"many tables", replace("[disk]\n", strings.Repeat("[x]\n", 10_000)+"[disk]\n"), `:1007: the section has more than 1000 keys, tables and lists`},
		{"many keys", replace("[disk]\n", "[disk]\n"+strings.Repeat("x = 1\n", 10_000)), `:1007: the section has more than 1000 keys, tables and lists`},
	} {
		_, err := cat.ParseSeedFile("a.seed", []byte(tc.text))
		if err == nil {
			t.Errorf("%s: no error", tc.name)
		} else if got := err.Error(); got != "a.seed"+tc.want {
			t.Errorf("%s:\n\t%s\nwant\n\ta.seed%s", tc.name, got, tc.want)
		}
	}
}

// lower is an integer of a 32-bit program, which loses the higher bits.
type lower int64

func (l *lower) UnmarshalTOML(v any) error {
	*l = lower(int32(v.(int64)))
	return nil
}

// Whole numbers that a program cannot hold are refused by it, in files and for --set; others open
// the same file.
func TestNumbersBeyond32Bits(t *testing.T) {
	var into struct {
		Table struct {
			Bytes lower  `toml:"bytes"`
			Steps uint64 `toml:"steps"`
		} `toml:"table"`
	}
	const want = "table.Bytes: 4294967297 is more than this 32-bit program can hold: use at most 2147483647, or a 64-bit program"
	if err := decodeTOML("[table]\nBytes = 4294967297\nsteps = 4294967297\n", &into); err == nil || err.Problem != want {
		t.Errorf("%v, want %s", err, want)
	}
	if err := decodeTOML("[table]\nbytes = 2147483647\nSteps = 4611686018427387904\n", &into); err != nil || into.Table.Steps != 1<<62 {
		t.Errorf("%+v, %v", into, err)
	}

	const large = "cluster.max_uncommitted_bytes"
	n := int64(4294967297)
	fits := int64(int(n)) == n
	text := strings.Replace(sampleFile, "\nmax_uncommitted = 1024\n", "\nmax_uncommitted_bytes = 4294967297\n", 1)
	_, inFile := builtin(t).ParseSeedFile("a.seed", []byte(text))
	o := Defaults()
	set := o.Set(large + "=4294967297")
	for _, err := range []error{inFile, set} {
		if fits && err != nil || !fits && (err == nil || !strings.Contains(err.Error(), large+": 4294967297 is more than this 32-bit program can hold")) {
			t.Errorf("numbers of 64 bits fit: %v; %v", fits, err)
		}
	}
	if !fits && !strings.HasPrefix(inFile.Error(), "a.seed:23: ") {
		t.Errorf("another line: %v", inFile)
	}
}

// Steps of the expectation, step limits, seeds and digests have 64 bits everywhere.
func TestNumbersOf64Bits(t *testing.T) {
	text := strings.NewReplacer("steps = 4711", "steps = 4611686018427387904", `seed = "7"`, `seed = "0xfedcba9876543210"`,
		"max_steps = 20000000", "max_steps = 4611686018427387904").Replace(sampleFile)
	f, err := builtin(t).ParseSeedFile("a.seed", []byte(text))
	if err != nil || f.Expect.Steps != 1<<62 || f.Case.Seed != 0xfedcba9876543210 || f.Case.Options.Run.MaxSteps != 1<<62 {
		t.Errorf("%+v, %v", f, err)
	}
}

// The part for people quotes unprintable bytes, so the file can be read with any content there.
func TestFormatQuotesBytes(t *testing.T) {
	cat := builtin(t)
	v, err := cat.Vocabulary("calm")
	if err != nil {
		t.Fatal(err)
	}
	f := &SeedFile{Human: "got \x00\xff\x1b[2J,\n\twant 7\r\n", Case: mustCase(t, cat, "calm", 1), Expect: Expect{Verdict: Violation, Signature: "LIN/x\x00"}}
	text, err := f.Format(v)
	if err != nil {
		t.Fatal(err)
	}
	if head := `got \x00\xff\x1b[2J,` + "\n\twant 7\n\n"; !strings.HasPrefix(string(text), head) {
		t.Errorf("%.60q, want %q", text, head)
	}
	back, err := cat.ParseSeedFile("f", text)
	if err != nil || back.Expect.Signature != `LIN/x\x00` {
		t.Errorf("%+v, %v", back, err)
	}
	if slices.Contains(text, 0) {
		t.Error("a zero byte was written")
	}
}

// A line for people that looks like the mark of a section but for a space behind it can be read and
// written again.
func TestHumanPartWithAlmostAMark(t *testing.T) {
	cat, err := NewCatalogue(Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("calm", 1)
	if err != nil {
		t.Fatal(err)
	}
	v, err := cat.Vocabulary("calm")
	if err != nil {
		t.Fatal(err)
	}
	text, err := (&SeedFile{Human: "people", Case: c, Expect: Expect{Verdict: Unstated}}).Format(v)
	if err != nil {
		t.Fatal(err)
	}
	f, err := cat.ParseSeedFile("x.seed", append([]byte("-- notes -- \n"), text...))
	if err != nil {
		t.Fatal(err)
	}
	again, err := f.Format(v)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cat.ParseSeedFile("x.seed", again); err != nil {
		t.Error(err)
	}
}

// People write seeds without quotes, and spaces after commas.
func TestSeedFileAsPeopleWrite(t *testing.T) {
	cat := builtin(t)
	const text = `-- case.toml --
version = 1
scenario = "mixed"
seed = 7
base = "calm"
masks = ["quiet lost, late n1>n2 0s..1.2s"]
-- overrides --
blackout #0 = at 1s for 100ms side n1, n2 ,n3
members #0 = at 2s to n1, n3 joint
`
	f, err := cat.ParseSeedFile("x.seed", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	v, err := cat.Vocabulary("mixed")
	if err != nil {
		t.Fatal(err)
	}
	if f.Case.Seed != 7 || len(f.Case.Overrides) != 2 {
		t.Fatalf("%+v", f.Case)
	}
	for i, want := range []string{"blackout #0 = at 1s for 100ms side n1,n2,n3", "members #0 = at 2s to n1,n3 joint"} {
		if got := v.Line(f.Case.Overrides[i]); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for wrong, want := range map[string]string{"-7": `x.seed:4: "-7" is not a seed`, "7.5": "x.seed:4: seed: must be a number, like 42"} {
		_, err := cat.ParseSeedFile("x.seed", []byte(strings.Replace(text, "seed = 7", "seed = "+wrong, 1)))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("seed = %s: got %v, want %s", wrong, err, want)
		}
	}
}
