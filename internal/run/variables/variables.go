// Package variables keeps the values of the user's environment out of all that raftsim writes. Such a value may be a secret.
//
// raftsim itself holds only the placeholder ${env:NAME}, so no writer of a file needs to know about secrets:
//
//   - An [Environment] takes the values out of the flags, before anything else reads them.
//   - [Expand] puts them back for a program that starts.
//   - A [Mask] takes them out of what that program writes, before a check shortens it or names a finding by it.
//
// Only the paths that raftsim opens keep their values, and [Paths] covers the texts that show them. A path that another program
// must open needs more than a placeholder: see [Paths.StandIns] for bundles, and package console for JSON and links.
//
// Only a flag or a placeholder makes a variable count. So no other variable changes a run, and a seed file means the same in each shell.
// docs/reference/variables.md has the rules for users.
package variables

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

// placeholder also matches ${$}, which is a dollar sign, and either of them after a further $, which makes it plain text.
var placeholder = regexp.MustCompile(`(\$?)\$\{\s*(?:(?i:env):(\w+(?:#\*=)?)|\$)\s*\}`)

// afterName follows the name of a variable that holds NAME=VALUE, and selects that VALUE. A shell has the same spelling.
const afterName = "#*="

func lookUp(name string) (value string, isSet bool) {
	name, isPair := strings.CutSuffix(name, afterName)
	value, isSet = os.LookupEnv(name)
	if isPair {
		_, value, _ = strings.Cut(value, "=")
	}
	return value, isSet
}

// Value returns that of a result of [Names].
func Value(name string) string {
	value, _ := lookUp(name)
	return value
}

// Placeholder returns that of a variable.
func Placeholder(name string) string { return "${env:" + name + "}" }

var validName = regexp.MustCompile(`^\w+$`)

// IsName reports whether a placeholder can have a name.
func IsName(name string) bool { return validName.MatchString(name) }

// Names returns the variables in the placeholders of some texts, in the order of the alphabet.
func Names(texts ...string) (names []string) {
	for _, text := range texts {
		for _, match := range placeholder.FindAllStringSubmatch(text, -1) {
			if escape, name := match[1], match[2]; escape == "" && name != "" {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Expand replaces each placeholder by its value.
func Expand(text string) string { return replace(text, Value) }

func replace(text string, valueOf func(name string) string) string {
	return placeholder.ReplaceAllStringFunc(text, func(found string) string {
		switch match := placeholder.FindStringSubmatch(found); {
		case match[1] != "":
			return found[1:]
		case match[2] == "":
			return "$"
		default:
			return valueOf(match[2])
		}
	})
}

// ForShell replaces each placeholder in a shell command by the shell's own spelling of the variable.
func ForShell(command string) string {
	var out strings.Builder
	var quote byte // the one that is open
	for at := 0; at < len(command); at++ {
		length, c := 1, command[at]
		piece := command[at : at+1]
		switch found := placeholder.FindStringIndex(command[at:]); {
		case found != nil && found[0] == 0:
			length = found[1]
			piece = replace(command[at:at+length], func(name string) string {
				if quote == '\'' {
					return `'"${` + name + `}"'`
				}
				return "${" + name + "}"
			})
		case c == '\\' && quote != '\'':
			length = min(2, len(command)-at)
			piece = command[at : at+length]
		case c == quote:
			quote = 0
		case quote == 0 && (c == '\'' || c == '"'):
			quote = c
		}
		out.WriteString(piece)
		at += length - 1
	}
	return out.String()
}

// Check refuses the first variable that is not set. Only a command that makes runs needs them.
func Check(names ...string) error {
	for _, name := range names {
		if _, isSet := lookUp(name); !isSet {
			return fmt.Errorf("the runs need the variable %q, which is not set: set it in your shell", strings.TrimSuffix(name, afterName))
		}
	}
	return nil
}
