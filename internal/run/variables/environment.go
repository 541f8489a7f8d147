package variables

// A shell has replaced $KEY before raftsim starts. So a flag has carried a variable if its text contains the value.

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// shortest is the length of the shortest value that counts. Shorter ones, like "true", occur everywhere.
const shortest = 8

// Environment has the variables that a flag can carry. The longest value comes first, and then the alphabet decides.
type Environment []variable

type variable struct {
	name, value string
	isPublic    bool // its value stays, and so does each shorter one within it
}

// public has variables that shells, Go, CI services and the script of init ci set. They say where, for whom and in which job a
// command runs. Each machine and each job has other values, so their placeholders would silently change a stored case.
var public = strings.Fields(`
	_ PWD OLDPWD HOME USER LOGNAME USERNAME SUDO_USER SHELL PATH TMPDIR TEMP TMP HOSTNAME LANG LANGUAGE LC_ALL LC_CTYPE TZ TERM COLORTERM
	XDG_CACHE_HOME XDG_CONFIG_HOME XDG_DATA_HOME XDG_RUNTIME_DIR GOROOT GOPATH GOBIN GOCACHE GOMODCACHE GOTMPDIR GOFLAGS GOTOOLCHAIN
	GITHUB_ACTION GITHUB_ACTOR GITHUB_BASE_REF GITHUB_EVENT_NAME GITHUB_HEAD_REF GITHUB_JOB GITHUB_REF GITHUB_REF_NAME GITHUB_REPOSITORY
	GITHUB_REPOSITORY_OWNER GITHUB_RUN_ID GITHUB_SERVER_URL GITHUB_SHA GITHUB_WORKFLOW RUNNER_NAME RUNNER_TEMP
	CI_COMMIT_BRANCH CI_COMMIT_REF_NAME CI_COMMIT_REF_SLUG CI_COMMIT_SHA CI_COMMIT_SHORT_SHA CI_DEFAULT_BRANCH CI_JOB_ID CI_JOB_NAME
	CI_JOB_NAME_SLUG CI_JOB_STAGE CI_PIPELINE_ID CI_PROJECT_NAME CI_PROJECT_PATH CI_PROJECT_TITLE CI_SERVER_HOST CI_SERVER_URL
	SLURM_JOB_ID SLURM_JOB_NAME KUBERNETES_SERVICE_HOST SIMRUN_NIGHT SIMRUN_DATA SIMRUN_WORK`)

// OwnFolder is the default folder for results. Its name is raftsim's own word, whichever variable holds it.
const OwnFolder = "simrun-out"

// ReadEnvironment returns that of the process.
func ReadEnvironment() (env Environment) {
	here, _ := os.Getwd() // without it, no folder is public
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		if len(value) < shortest || !IsName(name) {
			continue
		}
		isAbove := strings.HasPrefix(here+separator, filepath.Clean(value)+separator)
		isListed := slices.ContainsFunc(public, func(name string) bool { return os.Getenv(name) == value })
		env = append(env, variable{name: name, value: value, isPublic: isAbove || isListed || filepath.Clean(value) == OwnFolder})
	}
	slices.SortFunc(env, func(a, b variable) int { return cmp.Or(len(b.value)-len(a.value), strings.Compare(a.name, b.name)) })
	return env
}

// typedPlaceholder matches a placeholder of cluster.toml that has only a name, at the start of a text.
var typedPlaceholder = regexp.MustCompile(`^\$\{(env:|setting |captured )?\w+(#\*=)?\}`)

// replace puts the results of spell in the place of the values that a text has carried. before is the text up to such a value.
func (env Environment) replace(text string, spell func(v variable, before string) string) string {
	var out strings.Builder
	for rest := text; rest != ""; {
		length := max(1, len(typedPlaceholder.FindString(rest)))
		piece := rest[:length]
		at := slices.IndexFunc(env, func(v variable) bool { return strings.HasPrefix(rest, v.value) })
		if at >= 0 {
			length, piece = len(env[at].value), env[at].value
		}
		if at >= 0 && !env[at].isPublic {
			piece = spell(env[at], out.String())
		}
		out.WriteString(piece)
		rest = rest[length:]
	}
	return out.String()
}

func (env Environment) carriedBy(text string) (all Environment) {
	env.replace(text, func(v variable, _ string) string {
		all = append(all, v)
		return ""
	})
	return all
}

// Carried returns the names of the variables that a text has carried.
func (env Environment) Carried(text string) (names []string) {
	for _, v := range env.carriedBy(text) {
		names = append(names, v.name)
	}
	return names
}

// Hide returns a text with placeholders, which [Expand] turns into that text again.
func (env Environment) Hide(text string) string {
	return env.replace(text, func(v variable, before string) string {
		if strings.HasSuffix(before, "$") { // that sign would make the placeholder plain text, so it becomes ${$}
			return "{$}" + Placeholder(v.name)
		}
		return Placeholder(v.name)
	})
}

// HideAfterName is Hide for NAME=VALUE.
func (env Environment) HideAfterName(text string) string {
	name, value, hasName := strings.Cut(text, "=")
	if !hasName {
		return text
	}
	var ofPairs Environment // as in --env "$PAIR"
	for _, v := range env {
		rest, isPair := strings.CutPrefix(v.value, name+"=")
		if isPair && len(rest) >= shortest && strings.HasPrefix(value, rest) {
			ofPairs = append(ofPairs, variable{name: v.name + afterName, value: rest})
		}
	}
	return name + "=" + slices.Concat(ofPairs, env).Hide(value)
}

// HideInPattern is Hide for a pattern of tests. It keeps a value that names a test, because reports must show that name.
func (env Environment) HideInPattern(pattern string) string {
	env = slices.Clone(env)
	for i, v := range env {
		env[i].isPublic = v.isPublic || testFunction.MatchString(strings.TrimLeft(v.value, "^("))
	}
	return env.Hide(pattern)
}

// Checksums returns a name with a checksum in the place of each value. Unlike placeholders, they keep different names apart.
func (env Environment) Checksums(name string) string {
	return env.replace(name, func(v variable, _ string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(v.value))) })
}
