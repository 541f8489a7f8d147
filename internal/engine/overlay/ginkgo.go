package overlay

// For package testing, a suite of Ginkgo is one test that fails without a message. These changes of Ginkgo make it report
// each spec to specs.go.txt. They move no line, so stacks stay right.

import (
	"fmt"
	"regexp"
	"strings"
)

// Ginkgo returns the changed and the new files of the module of Ginkgo in a folder, by their names below it. topFiles are
// those of its top package. If the module looks different from what the changes expect, each suite only reports that.
func Ginkgo(folder, module string, topFiles []string) (map[string]string, error) {
	l := library{source: folder, files: map[string]string{}}
	l.files["types/simspecs.go"] = hooksOfSpecs("types", "fmt", "strings") + textOf("ginkgo.go")
	if strings.HasSuffix(module, "/v2") {
		l.changeGinkgo2(module)
	} else {
		l.changeGinkgo1(module)
	}
	if l.err != nil {
		l = library{source: folder, files: map[string]string{}}
		l.changeUnknownGinkgo(topFiles)
	}
	return l.files, l.err
}

// runSpecs matches the heads of the exported functions that run a suite.
var runSpecs = regexp.MustCompile(`(?ms)^func RunSpecs\w*\(.*?\{$`)

func (l *library) changeUnknownGinkgo(topFiles []string) {
	for _, name := range topFiles {
		if text := l.read(name); runSpecs.MatchString(text) {
			l.files[name] = runSpecs.ReplaceAllString(text, `$0 simShow("\x16=== WHOLE simrun does not know this version of Ginkgo\n");`)
			l.files["simspecs.go"] = hooksOfSpecs("ginkgo")
		}
	}
}

func (l *library) changeGinkgo2(module string) {
	l.files["internal/simspecs.go"] = hooksOfSpecs("internal", module+"/types", "strings") + textOf("ginkgo2.go")
	l.replace(
		before("core_dsl.go", "passed, hasFocusedTests := global.Suite.Run(", "simBeginSuite(t)"),
		after("internal/spec.go", "type Spec struct {", "simName string"),
		before("internal/focus.go", "return processedSpecs, hasProgrammaticFocus", "simNameAll(processedSpecs)"),
		before("internal/group.go", "g.suite.reporter.WillRun(", "g.simBegin(spec)"),
		before("internal/group.go", "g.suite.currentSpecReport.NumAttempts = ", "types.SimForget()"),
		before("internal/group.go", "if g.suite.currentSpecReport.State == types.SpecStatePassed || ", "simEndCleanUp(state, failure)"),
		change{"internal/suite.go", "go func() {\n\t\tfinished := false", "simStartNode(func() {\n\t\tfinished := false"},
		change{"internal/suite.go", "finished = true\n\t}()", "finished = true\n\t})"},
		before("internal/suite.go", "suite.reporter.SuiteDidEnd(", "simEndSuite(&suite.report)"),
		after("internal/suite.go", "func (suite *Suite) processCurrentSpecReport() {", "simEnd(&suite.currentSpecReport)"),
	)
	l.changeBothGinkgos("core_dsl.go", "internal/failer.go")
}

func (l *library) changeGinkgo1(module string) {
	const runner, failer = "internal/specrunner/spec_runner.go", "internal/failer/failer.go"
	const showFailure = "spec.SimShowFailure(summary.State, summary.Failure)"
	l.files["internal/suite/simspecs.go"] = hooksOfSpecs("suite")
	l.files["internal/spec/simspecs.go"] = hooksOfSpecs("spec", module+"/types") + textOf("ginkgo1.go")
	l.replace(
		before("internal/suite/suite.go", "if config.ParallelTotal < 1 {", "simBeginSuite(t)"),
		after("internal/spec/spec.go", "type Spec struct {", "simName string"),
		after("internal/spec/specs.go", "func NewSpecs(specs []*Spec) *Specs {", "simNameAll(specs)"),
		before(runner, "if !spec.Skipped() && !spec.Pending() {", "spec.SimBegin()"),
		before(runner, "if spec.Failed() && runner.config.FailFast {", "spec.SimEnd()"),
		after(runner, "reportBeforeSuite(summary *types.SetupSummary) {", showFailure),
		after(runner, "reportAfterSuite(summary *types.SetupSummary) {", showFailure),
		after(runner, "if skipRemainingSpecs {", "spec.SimCutOff()"),
		before(runner, "spec.Run(runner.writer)", "types.SimForget()"),
		after(runner, "spec.Pending() && runner.config.FailOnPending {", `types.SimAlsoFails("it has pending specs")`),
		after(failer, "Timeout(location types.CodeLocation) {", `types.SimFail(location, "Timed out")`),
	)
	l.changeBothGinkgos("ginkgo_dsl.go", failer)
}

func (l *library) changeBothGinkgos(top, failer string) {
	l.files["simspecs.go"] = hooksOfSpecs("ginkgo")
	l.files[failer] = strings.Replace(l.read(failer), "forwardedPanic any)", "forwardedPanic interface{})", 1)
	l.replace(
		before(top, "if passed && hasFocusedTests", `if !passed && hasFocusedTests { types.SimAlsoFails("it has focused specs") }`),
		after(failer, "Fail(message string, location types.CodeLocation) {", "types.SimFail(location, message)"),
		after(failer, "forwardedPanic interface{}) {", "types.SimPanic(location, forwardedPanic)"),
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
	return text + "\n//go:linkname simShow runtime.simShow\nfunc simShow(lines string)\n"
}
