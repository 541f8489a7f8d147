package build

import (
	"cmp"
	"context"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// OwnEnv returns the Source.Env for a program of raftsim itself, which the user's workspace and FIPS mode must not change.
func OwnEnv() []string { return []string{"GOWORK=off", "GOFIPS140=off"} }

// harmlessFlags change nothing that a program does. Program has its own -buildvcs and -trimpath.
var harmlessFlags = []string{"a", "buildvcs", "count", "failfast", "json", "modcacherw", "p", "timeout", "trimpath", "v", "vet", "x"}

// goFlag matches a flag of GOFLAGS, which may be in quotes, and captures its name.
var goFlag = regexp.MustCompile(`'-+(\w+)[^']*'|"-+(\w+)[^"]*"|-+(\w+)\S*`)

// IgnoredFlags returns a sentence that names the user's GOFLAGS which Program leaves out, or "". It lacks their values,
// which may be secrets.
func IgnoredFlags(ctx context.Context) string {
	out, _ := exec.CommandContext(ctx, "go", "env", "GOFLAGS").Output() // Program reports a go command that fails
	var ignored []string
	for _, m := range goFlag.FindAllStringSubmatch(string(out), -1) {
		if name := m[1] + m[2] + m[3]; !slices.Contains(harmlessFlags, name) {
			ignored = append(ignored, "-"+name)
		}
	}
	if len(ignored) == 0 {
		return ""
	}
	return "the programs are built without " + strings.Join(ignored, " ") + " of your GOFLAGS, so they may differ from those that you ship"
}

// leaveWorkspace builds without a go.work that does not list the module of the package.
func (b *builder) leaveWorkspace() {
	if work, _ := b.run("env", "GOWORK"); work == "" || work == "off" {
		return
	}
	alone := *b
	alone.env = append(slices.Clip(b.env), "GOWORK=off")
	if !b.findsPackage() && alone.findsPackage() {
		b.env = alone.env
	}
}

func (b *builder) findsPackage() bool {
	_, err := b.run("list", "-find", "-tags="+strings.Join(b.source.Tags, ","), cmp.Or(b.source.Package, "."))
	return err == nil
}
