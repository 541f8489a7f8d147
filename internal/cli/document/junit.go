package document

import (
	"encoding/xml"
	"io"
	"slices"
	"strings"
	"time"

	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
)

// The parts of JUnit's XML that CI systems read.
type (
	junitSuites struct {
		XMLName xml.Name   `xml:"testsuites"`
		Suite   junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name     string      `xml:"name,attr"`
		Tests    int         `xml:"tests,attr"`
		Failures int         `xml:"failures,attr"`
		Errors   int         `xml:"errors,attr"`
		Skipped  int         `xml:"skipped,attr,omitempty"`
		Time     float64     `xml:"time,attr"` // seconds
		Cases    []junitCase `xml:"testcase"`
		Notes    string      `xml:"system-out,omitempty"` // see Report.Notes
	}
	junitCase struct {
		Class   string        `xml:"classname,attr"`
		Name    string        `xml:"name,attr"`
		Failure *junitProblem `xml:"failure"`              // a rule is broken
		Error   *junitProblem `xml:"error"`                // the run has no clear result
		Skipped *junitProblem `xml:"skipped"`              // no run passed
		Notes   string        `xml:"system-out,omitempty"` // of a pass: some CI systems show no output of a suite
	}
	junitProblem struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// WriteJUnit writes one XML document.
func (r *Report) WriteJUnit(w io.Writer, program string) error {
	suite := junitSuite{Name: program + " " + r.Command, Notes: layout.Lines(r.remarks())}
	if r.Campaign != nil {
		suite.Time = time.Duration(r.Campaign.WallNS).Round(time.Millisecond).Seconds()
	}
	for _, c := range r.checks() {
		one := junitCase{Class: c.group, Name: c.name}
		lines := []string{c.text}
		for _, command := range c.commands {
			lines = append(lines, command.What+": "+command.Line)
		}
		problem := &junitProblem{Message: c.title, Type: c.class, Text: strings.Join(append(lines, c.long...), "\n")}
		switch c.code {
		case exit.Pass:
			one.Notes = layout.Lines(slices.Clone(c.notes))
			if r.Campaign != nil && r.Campaign.Passed == 0 {
				one.Skipped = &junitProblem{Message: r.words}
				suite.Skipped++
			}
		case exit.Violation:
			one.Failure = problem
			suite.Failures++
		default:
			one.Error = problem
			suite.Errors++
		}
		suite.Tests++
		suite.Cases = append(suite.Cases, one)
	}
	text, err := xml.MarshalIndent(junitSuites{Suite: suite}, "", "  ")
	if err == nil {
		_, err = io.WriteString(w, xml.Header+string(text)+"\n")
	}
	return err
}
