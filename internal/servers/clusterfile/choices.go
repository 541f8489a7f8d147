package clusterfile

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"raftsim/internal/engine/build"
	"raftsim/sim"
)

// Choices are the flags that change a cluster.toml for one command. Seed files remember them. The key is the name of
// a flag. For a setting, a space and the name of the setting follow.
type Choices map[string]string

// The flags of Choices.
const (
	FlagVersion    = "--server-version"
	FlagCheckout   = "--server-dir"
	FlagUpgrade    = "--upgrade-version"
	FlagSetting    = "--setting"
	FlagFaults     = "--faults"
	FlagOperations = "--only-operations"
	FlagDisk       = "--disk-model"
	FlagRace       = "--race" // its value is true or false
)

// AsInFile is the value that undoes the choice of a seed file.
const AsInFile = "default"

// Set adds a flag. It replaces an earlier one with the same purpose.
func (c Choices) Set(flag, value string) error {
	if flag == FlagSetting {
		name, pinned, ok := strings.Cut(value, "=")
		if !ok || strings.ContainsAny(pinned, "\x00\r\n") {
			return fmt.Errorf("%s %q: must be NAME=VALUE on one line, like %[1]s cache=10", flag, value)
		} else if !FitsComment(pinned) {
			return fmt.Errorf("%s %q: a seed file cannot keep a control character, or a space at the end: remove it, or put the value into %s", flag, value, FileName)
		}
		c[flag+" "+strings.ReplaceAll(strings.ToLower(strings.TrimSpace(name)), "-", "_")] = pinned
		return nil
	}
	if value = strings.TrimSpace(value); value == "" || sim.Printable(value) != value {
		return fmt.Errorf("%s %q: must be a value on one line", flag, value)
	}
	switch flag {
	case FlagVersion, FlagUpgrade:
		if numbers := "v" + strings.TrimPrefix(value, "V"); build.ReleaseOf(numbers) != nil {
			value = numbers
		} else if strings.ContainsAny(value, "@ ") || value[0] == '-' {
			return fmt.Errorf("%s %q: must be a version, a branch or a commit, like v1.2.3", flag, value)
		}
	case FlagFaults, FlagOperations, FlagDisk:
		value = strings.ToLower(strings.ReplaceAll(value, " ", ""))
	case FlagRace:
		if value == "false" {
			value = AsInFile
		} else if value != "true" {
			return fmt.Errorf("%s=%s: must be true or false", flag, value)
		}
	case FlagCheckout:
	default:
		flags := []string{FlagVersion, FlagCheckout, FlagUpgrade, FlagSetting, FlagFaults, FlagOperations, FlagDisk, FlagRace}
		return fmt.Errorf("%s is not a flag that changes a %s: those are %s", flag, FileName, strings.Join(flags, ", "))
	}
	c[flag] = value
	return nil
}

// FitsComment reports whether a text can end a comment of TOML, and is read back as it is.
func FitsComment(text string) bool {
	return utf8.ValidString(text) && text == strings.TrimRightFunc(text, unicode.IsSpace) &&
		!strings.ContainsFunc(text, func(c rune) bool { return unicode.IsControl(c) && c != '\t' })
}

// asFolder keeps the name of a folder apart from the value AsInFile.
func asFolder(path string) string {
	if path == AsInFile {
		return "./" + path
	}
	return path
}

// ParseChoices reads flags in the form of Flags. A relative checkout begins at the folder of the file.
func (f *File) ParseChoices(flags []string) (Choices, error) {
	c := make(Choices)
	for _, flag := range flags {
		name, value, _ := strings.Cut(flag, "=")
		if name == FlagCheckout {
			value = f.Paths.Add(value)
		}
		if name == FlagCheckout && value != "" && value != AsInFile && !filepath.IsAbs(value) {
			value = asFolder(filepath.Join(filepath.Dir(f.Path), value))
		}
		if err := c.Set(name, value); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// Over returns c, and those choices of a seed file for f that c does not replace. A version replaces a checkout too.
// A checkout keeps the version of the case, which may be that of f or of its go.mod.
func (c Choices) Over(ctx context.Context, earlier Choices, f *File) Choices {
	all := make(Choices)
	maps.Copy(all, earlier)
	switch {
	case c[FlagVersion] != "":
		delete(all, FlagCheckout)
	case c.has(FlagCheckout) && !earlier.has(FlagCheckout):
		source := f.UnderTest()[0].Builds[0]
		if earlier.has(FlagVersion) {
			source.Version = earlier[FlagVersion]
		}
		if version := build.VersionOf(ctx, source); version != "" {
			all[FlagVersion] = version
		}
	}
	maps.Copy(all, c)
	return all
}

// has reports whether a flag changes the file.
func (c Choices) has(flag string) bool { return c[flag] != "" && c[flag] != AsInFile }

// Flags returns each choice as FLAG=VALUE, in a fixed order.
func (c Choices) Flags() (flags []string) {
	for _, key := range slices.Sorted(maps.Keys(c)) {
		flags = append(flags, strings.Replace(key, " ", "=", 1)+"="+c[key])
	}
	return flags
}

// Flags returns the choices of the file for a seed file, which may be read in another folder.
func (f *File) Flags() []string {
	c := maps.Clone(f.Choices)
	maps.DeleteFunc(c, func(flag, value string) bool { return value == AsInFile && !strings.HasPrefix(flag, FlagSetting) })
	if checkout := c[FlagCheckout]; checkout != "" && !filepath.IsAbs(checkout) {
		from, _ := filepath.Abs(filepath.Dir(f.Path))
		checkout, _ = filepath.Abs(checkout)
		relative, _ := filepath.Rel(from, checkout)
		c[FlagCheckout] = asFolder(cmp.Or(filepath.ToSlash(relative), checkout))
	}
	if checkout := c[FlagCheckout]; checkout != "" {
		c[FlagCheckout] = f.Paths.Path(checkout)
	}
	return c.Flags()
}

// Choose changes the file. Call it at most once, before NewSystem.
func (f *File) Choose(c Choices) error {
	f.Choices = c
	for _, key := range slices.Sorted(maps.Keys(c)) {
		var err error
		flag, name, _ := strings.Cut(key, " ")
		value := c[key]
		if value == AsInFile && flag != FlagSetting {
			continue
		}
		switch flag {
		case FlagSetting:
			err = f.pin(name, value)
		case FlagFaults:
			err = f.chooseFaults(value)
		case FlagOperations:
			err = f.Plan.Narrow(strings.Split(value, ","))
		case FlagRace:
			for _, r := range f.Servers {
				for i := range r.Builds {
					r.Builds[i].Race = true
				}
			}
		case FlagDisk:
			f.setDisk(value)
			if !slices.Contains(DiskModels(), value) {
				err = fmt.Errorf("%q must be posix, ext4 or %s", value, laterPOSIX)
			}
		default:
			err = f.chooseBuild(flag, value)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", flag, err)
		}
	}
	return nil
}

// namesServer matches the beginning of ${on n1 TEXT} and ${except n1 TEXT}.
var namesServer = regexp.MustCompile(`(?i)(?:^|[^$])\$\{(on|except) +n(\d+)`)

// Idle returns a sentence for each choice that has no effect on random faults. A case can still list any fault. It also names
// placeholders for servers that no run has. These are not errors, so that a user can lower count for a while.
func (f *File) Idle() (sentences []string) {
	switch {
	case f.Choices.has(FlagUpgrade) && !slices.Contains(f.Survives, "upgrade"):
		sentences = append(sentences, "no run upgrades, because the fault upgrade is not permitted: add it to "+FlagFaults)
	case strings.Contains(f.Choices[FlagFaults], "upgrade") && !f.Upgrades():
		sentences = append(sentences, "no run upgrades, because the servers have no second build: name one with "+FlagUpgrade)
	}
	var texts []string
	for _, r := range f.Roles {
		texts = slices.Concat(texts, r.TextsOfStart(), r.NewMemberArgs, []string{r.Formed.Log})
	}
	for _, s := range f.Steps {
		texts = append(texts, s.Texts()...)
	}
	for _, match := range namesServer.FindAllStringSubmatch(strings.Join(texts, "\n"), -1) {
		sentence := fmt.Sprintf("%s has ${%s n%s ...}, but no run has the server n%[3]s: see the key count", f.Path, match[1], match[2])
		if number, _ := strconv.Atoi(match[2]); number > slices.Max(f.ServerCounts()) && !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}
	return sentences
}

func (f *File) pin(name, value string) error {
	var names []string
	for i, s := range f.Settings {
		if names = append(names, s.Name); s.Word() == (Setting{Name: name}).Word() {
			f.Settings[i].Pinned = []string{value}
			return nil
		}
	}
	return fmt.Errorf("%s has no setting %q; it has %s", f.Path, name, cmp.Or(strings.Join(names, ", "), "no settings"))
}

func (f *File) chooseFaults(list string) error {
	f.Survives, f.Named = nil, strings.Split(list, ",")
	for name := range strings.SplitSeq(list, ",") {
		if name == "all" {
			f.Survives = slices.Clone(f.faults.Names)
		} else if err := f.faults.Check(name, ", or all"); err != nil {
			return err
		} else if !slices.Contains(f.Survives, name) {
			f.Survives = append(f.Survives, name)
		}
	}
	return nil
}

// chooseBuild changes the builds of the system under test. Another first build drops the upgrade of the file, because
// that upgrade may not be a supported one any more. The flags come in the order checkout, version, upgrade.
func (f *File) chooseBuild(flag, value string) error {
	if flag == FlagVersion && f.Choices.has(FlagCheckout) {
		return f.setVersionOfCheckout(value)
	}
	for _, r := range f.UnderTest() {
		source := r.Builds[0]
		own := source.Module == "" && strings.HasPrefix(source.Package, ".")
		source.Version, source.Checkout, source.CountsAs = "", "", ""
		r.InheritsVersion = false
		switch {
		case source.Binary != "":
			return fmt.Errorf("%s:%d: raftsim does not build a binary: name the other one with the key binary or upgrade", f.Path, r.Line)
		case flag == FlagCheckout && own:
			source.Dir, source.DirName = value, FlagCheckout
		case flag == FlagCheckout:
			source.Checkout = value
		case own:
			return fmt.Errorf(`%s:%d: the folder %s has no versions: name the module under test there, like module = "example.com/raft"`, f.Path, r.Line, source.Package)
		default:
			source.Version = value
		}
		if flag == FlagUpgrade {
			r.Builds = []build.Source{r.Builds[0], source}
		} else {
			r.Builds = []build.Source{source}
		}
	}
	return nil
}

func (f *File) setVersionOfCheckout(version string) error {
	if build.ReleaseOf(version) == nil {
		return fmt.Errorf("%q: with %s, it must be a full version, like v1.2.3", version, FlagCheckout)
	}
	for _, r := range f.UnderTest() {
		r.Builds[0].CountsAs = version
	}
	return nil
}

// UnderTest returns the kinds of servers that are the system under test: those with the module of the first kind that
// names one, or else those with the package of the first kind.
func (f *File) UnderTest() (kinds []*Role) {
	at := slices.IndexFunc(f.Servers, func(r *Role) bool { return r.Builds[0].Module != "" })
	first := f.Servers[max(at, 0)].Builds[0]
	for _, r := range f.Roles {
		if b := r.Builds[0]; slices.Contains(f.Servers, r) && b.Module == first.Module && (at >= 0 || b.Package == first.Package) {
			kinds = append(kinds, r)
		}
	}
	return kinds
}
