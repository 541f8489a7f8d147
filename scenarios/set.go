package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/run/tomlfile"
)

// Set changes one option by its TOML name, in upper or lower case: "cluster.nodes=5",
// "network.late=1/20", "workload.classes=[\"cas\"]". Text needs no quotes. Set does not validate
// the options, because several changes may depend on each other.
func (o *Options) Set(assignment string) error {
	key, value, ok := strings.Cut(assignment, "=")
	key, value = strings.TrimSpace(key), strings.TrimSpace(value)
	if ok && key != "" && value == "" {
		return fmt.Errorf("--set %s: the value is empty: must be KEY=VALUE, like cluster.nodes=5", assignment)
	}
	if !ok || value == "" {
		return fmt.Errorf("--set %s: must be KEY=VALUE, like cluster.nodes=5", assignment)
	}
	if strings.ContainsAny(assignment, "\r\n") {
		return fmt.Errorf("--set %q: must be one line", assignment)
	}
	keys := optionKeys()
	at := slices.IndexFunc(keys, func(known string) bool { return strings.EqualFold(known, key) })
	if at < 0 {
		hint := cmp.Or(suggestKey(key), ": simrun list --options shows all options")
		return fmt.Errorf("--set %s: unknown option %q%s", assignment, key, hint)
	}
	// The value may be TOML, or text without its quotes. Try both on copies, so that a failure
	// changes nothing.
	known, problem := keys[at], ""
	syntax := false
	for i, form := range [...]string{value, quote(value)} {
		copied := *o
		err := decodeTOML(known+" = "+form, &copied)
		if err == nil {
			*o = copied
			return nil
		}
		if i == 0 || syntax || !strings.HasPrefix(problem, known+": must be ") {
			// Report the error of the unquoted text if it is a value of another type.
			problem, syntax = err.Problem, err.Kind == tomlfile.Syntax
		}
		if err.Kind == tomlfile.WrongNumber {
			break
		}
	}
	return fmt.Errorf("--set %s: %s", assignment, problem)
}

func quote(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(s) + `"`
}
