package symbols

import (
	"regexp"
	"testing"
)

func TestWithoutNumbersAgreesWithItsPattern(t *testing.T) {
	numbered := regexp.MustCompile(`([.-](func|gowrap|deferwrap|range|)\d+)+$`)
	var try func(name string, more int)
	try = func(name string, more int) {
		if got := WithoutNumbers(name); got != numbered.ReplaceAllString(name, "") || IsClosure(name) != numbered.MatchString(name) {
			t.Fatalf("%q gives %q, and IsClosure is %v", name, got, IsClosure(name))
		}
		if more == 0 {
			return
		}
		for _, part := range []string{".", "-", "10", "é", "func", ".gowrap", ".deferwrap", "-range"} {
			try(name+part, more-1)
		}
	}
	try("", 5)
}
