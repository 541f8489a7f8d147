package variables

// A shell has replaced $KEY before raftsim starts. So a flag has carried a variable if it contains its value, unless that is
// more likely an accident.

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// shortest is the length of the shortest value that counts. Shorter ones, like "true", occur everywhere.
const shortest = 8

// carrier is a kind of flag whose text goes to a program, a build or a script. raftsim parses the values of all other flags, or
// opens them as paths.
type carrier uint8

const (
	freeText  carrier = iota + 1
	setting           // NAME=TEXT
	variable          // the same, or NAME for the value in the environment
	testNames         // a pattern for them
)

var carriers = map[string]carrier{
	"server-arg": freeText, "setting": setting, "env": variable, "run": testNames, "skip": testNames,
	"tags": freeText, "linker-flags": freeText, "install": freeText, "source": freeText,
}

// WithPlaceholders returns a command line in which placeholders stand for the values that its flags have carried.
func WithPlaceholders(args []string) []string {
	env := readEnvironment()
	args = slices.Clone(args)
	for i := 0; i < len(args); i++ {
		flag, text, isJoined := strings.Cut(args[i], "=")
		name := strings.TrimPrefix(strings.TrimLeft(flag, "-"), "test.") // the command test takes Go's spellings
		switch kind := carriers[name]; {
		case !strings.HasPrefix(flag, "-"):
		case name == "args":
			for i++; i < len(args); i++ {
				args[i] = env.hide(args[i], args[i-1], freeText)
			}
		case kind == 0:
		case isJoined:
			args[i] = flag + "=" + env.hideInFlag(text, kind)
		case i+1 < len(args):
			i++
			args[i] = env.hideInFlag(args[i], kind)
		}
	}
	return args
}

// environment has the variables that a flag can carry. The longest value comes first. Of equal ones, that with the name of a
// secret does, and then the alphabet decides.
type environment []pair

type pair struct{ name, value string }

// ofMachine has variables that shells, Go and CI services set. They say where and for whom a command runs.
var ofMachine = strings.Fields(`
	_ PWD OLDPWD HOME USER LOGNAME USERNAME SUDO_USER SHELL PATH TMPDIR TEMP TMP HOSTNAME LANG LANGUAGE LC_ALL LC_CTYPE TZ TERM COLORTERM
	XDG_CACHE_HOME XDG_CONFIG_HOME XDG_DATA_HOME XDG_RUNTIME_DIR GOROOT GOPATH GOBIN GOCACHE GOMODCACHE GOFLAGS GOTOOLCHAIN
	GITHUB_ACTION GITHUB_ACTOR GITHUB_BASE_REF GITHUB_EVENT_NAME GITHUB_HEAD_REF GITHUB_JOB GITHUB_REF GITHUB_REF_NAME GITHUB_REPOSITORY
	GITHUB_REPOSITORY_OWNER GITHUB_RUN_ID GITHUB_SERVER_URL GITHUB_SHA GITHUB_WORKFLOW RUNNER_NAME RUNNER_TEMP
	CI_COMMIT_BRANCH CI_COMMIT_REF_NAME CI_COMMIT_REF_SLUG CI_COMMIT_SHA CI_COMMIT_SHORT_SHA CI_DEFAULT_BRANCH CI_JOB_ID CI_JOB_NAME
	CI_JOB_NAME_SLUG CI_JOB_STAGE CI_PIPELINE_ID CI_PROJECT_NAME CI_PROJECT_PATH CI_PROJECT_TITLE CI_SERVER_HOST CI_SERVER_URL
	SLURM_JOB_ID SLURM_JOB_NAME KUBERNETES_SERVICE_HOST`)

var (
	namesSecret = regexp.MustCompile(`(?i)key|token|secret|pass|pw|licen[cs]e|auth|cred|login`)
	// testPattern matches a pattern whose first element can select Go functions. A subtest can have any name.
	testPattern = regexp.MustCompile(`^([\pL\pN_^$|().*+?\\{},:]|\[[^]]*\])*(/|$)`)
)

func readEnvironment() (env environment) {
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		if v := (pair{name: name, value: value}); len(value) >= shortest && IsName(name) && !v.describesMachine() {
			env = append(env, v)
		}
	}
	rank := func(v pair) int {
		if namesSecret.MatchString(v.name) {
			return 0
		}
		return 1
	}
	slices.SortFunc(env, func(a, b pair) int {
		return cmp.Or(len(b.value)-len(a.value), rank(a)-rank(b), strings.Compare(a.name, b.name))
	})
	return env
}

// describesMachine also holds for a copy of such a variable, and for a folder that contains the current one.
func (v pair) describesMachine() bool {
	if slices.Contains(ofMachine, v.name) {
		return true
	}
	here, _ := os.Getwd() // without it, no folder counts
	isAbove := strings.HasPrefix(here+string(filepath.Separator), filepath.Clean(v.value)+string(filepath.Separator))
	isCopy := slices.ContainsFunc(ofMachine, func(name string) bool { return os.Getenv(name) == v.value })
	return (isAbove || isCopy) && !namesSecret.MatchString(v.name)
}

func (env environment) hideInFlag(text string, kind carrier) string {
	name, value, hasName := strings.Cut(text, "=")
	switch {
	case kind != setting && kind != variable:
		return env.hide(text, "", kind)
	case !hasName:
		return text
	case kind == variable && value != "" && value == os.Getenv(name):
		return name
	}
	var ofPairs environment // as in --env "$PAIR"
	for _, v := range env {
		if rest, isPair := strings.CutPrefix(v.value, name+"="); isPair && len(rest) >= shortest && strings.HasPrefix(value, rest) {
			ofPairs = append(ofPairs, pair{name: v.name + afterName, value: rest})
		}
	}
	return name + "=" + slices.Concat(ofPairs, env).hide(value, name, kind)
}

// namedPlaceholder matches the placeholders of cluster.toml that have only a name.
var namedPlaceholder = regexp.MustCompile(`\$\{(env:|setting |captured )?\w+(#\*=)?\}`)

// hide replaces the values in a text. label is the word before that text, which may say what it is.
func (env environment) hide(text, label string, kind carrier) string {
	var pairs []string
	for _, v := range env {
		if strings.Contains(text, v.value) && !v.isAccident(text, label, kind) {
			pairs = append(pairs, v.value, Placeholder(v.name), "$"+v.value, "${$}"+Placeholder(v.name))
		}
	}
	for _, typed := range namedPlaceholder.FindAllString(text, -1) {
		pairs = append(pairs, typed, typed)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// isAccident reports whether the user may well have typed the value in a text.
func (v pair) isAccident(text, label string, kind carrier) bool {
	switch {
	case namesSecret.MatchString(v.name):
		return false
	case kind == testNames: // reports must show the names of tests
		return testPattern.MatchString(text)
	}
	return isWord(v.value) && !namesSecret.MatchString(label+" "+strings.ReplaceAll(text, v.value, " "))
}
