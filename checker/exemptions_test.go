package checker

import "testing"

// Reports and simrun list --exemptions print these texts.
func TestExemptionsAreDescribed(t *testing.T) {
	names := make(map[string]bool)
	for e := range AllExemptions.All() {
		if e.String() == "" || e.Subject() == "" || e.Reason() == "" || names[e.String()] {
			t.Errorf("exemption %d must have a subject, a reason and a name of its own", e)
		}
		names[e.String()] = true
	}
}
