package overlay

// For package testing, a suite of Ginkgo is one test that fails without a message. These changes of Ginkgo make it report
// each spec to specs.go.txt. They move no line, so stacks stay right.

import (
	"fmt"
	"strings"
)

// Ginkgo returns the changed and the new files of the module of Ginkgo in a folder, by their names below it. It returns
// an error if the module looks different from what the changes expect.
func Ginkgo(folder, module string) (map[string]string, error) {
	l := library{source: folder, files: map[string]string{}}
	if strings.HasSuffix(module, "/v2") {
		l.changeGinkgo2(module)
	} else {
		l.changeGinkgo1(module)
	}
	return l.files, l.err
}

func (l *library) changeGinkgo2(module string) {
	l.files["simspecs.go"] = hooksOfSpecs("ginkgo")
	l.files["internal/simspecs.go"] = hooksOfSpecs("internal", module+"/types") + textOf("ginkgo2.go")
	l.replace(
		before("core_dsl.go", "passed, hasFocusedTests := global.Suite.Run(", "simBeginSuite(t)"),
		after("internal/spec.go", "type Spec struct {", "simName string"),
		before("internal/focus.go", "return processedSpecs, hasProgrammaticFocus", "simNameAll(processedSpecs)"),
		before("internal/group.go", "g.suite.reporter.WillRun(", "simBeginSpec(spec.simName)"),
		after("internal/suite.go", "func (suite *Suite) processCurrentSpecReport() {", "simEnd(&suite.currentSpecReport)"),
		before("internal/failer.go", "f.state = types.SpecStateFailed", "simBreaks()"),
		before("internal/failer.go", "f.state = types.SpecStatePanicked", "simBreaks()"),
	)
}

func (l *library) changeGinkgo1(module string) {
	const runner, failer = "internal/specrunner/spec_runner.go", "internal/failer/failer.go"
	const showFailure = "spec.SimShowFailure(summary.State, summary.Failure)"
	l.files["internal/suite/simspecs.go"] = hooksOfSpecs("suite")
	l.files["internal/failer/simspecs.go"] = hooksOfSpecs("failer")
	l.files["internal/spec/simspecs.go"] = hooksOfSpecs("spec", module+"/types") + textOf("ginkgo1.go")
	l.replace(
		before("internal/suite/suite.go", "if config.ParallelTotal < 1 {", "simBeginSuite(t)"),
		after("internal/spec/spec.go", "type Spec struct {", "simName string"),
		after("internal/spec/specs.go", "func NewSpecs(specs []*Spec) *Specs {", "simNameAll(specs)"),
		before(runner, "if !spec.Skipped() && !spec.Pending() {", "spec.SimBegin()"),
		before(runner, "if spec.Failed() && runner.config.FailFast {", "spec.SimEnd()"),
		after(runner, "reportBeforeSuite(summary *types.SetupSummary) {", showFailure),
		after(runner, "reportAfterSuite(summary *types.SetupSummary) {", showFailure),
		before(failer, "f.state = types.SpecStateFailed", "simBreaks()"),
		before(failer, "f.state = types.SpecStatePanicked", "simBreaks()"),
		before(failer, "f.state = types.SpecStateTimedOut", "simBreaks()"),
	)
}

// before and after return replacements that add code in the line of the anchor.
func before(file, anchor, code string) change { return change{file, anchor, code + "; " + anchor} }
func after(file, anchor, code string) change  { return change{file, anchor, anchor + " " + code + ";"} }

// hooksOfSpecs begins a file that can call the functions of specs.go.txt.
func hooksOfSpecs(pkg string, imports ...string) string {
	text := "package " + pkg + "\n\nimport _ \"unsafe\"\n"
	for _, path := range append(imports, "time") {
		text += fmt.Sprintf("import %q\n", path)
	}
	for _, signature := range []string{
		"simBeginSuite(t interface{})",
		"simNameSpecs(texts, files []string, lines []int, leaveOut func(int)) []string",
		"simBeginSpec(name string)",
		"simBreaks()",
		"simFailSpec(file string, line int, message, panicked, stack string)",
		"simSkipSpec(file string, line int, message string)",
		"simEndSpec(result string, took time.Duration)",
	} {
		name, _, _ := strings.Cut(signature, "(")
		text += fmt.Sprintf("\n//go:linkname %s testing.%[1]s\nfunc %s\n", name, signature)
	}
	return text
}
