package evidence

import "strings"

// AddCallers takes the identity and the callers of a checker.MissingSync.
func (c *Counts) AddCallers(finding, callers string) {
	for caller := range strings.FieldsSeq(callers) {
		c.Callers.Add(finding+"\n"+caller, 1)
	}
}

// CallersOf returns all that a finding has had.
func (c *Counts) CallersOf(finding string) (all []string) {
	for _, count := range c.Callers {
		if caller, isMeant := strings.CutPrefix(count.Name, finding+"\n"); isMeant {
			all = append(all, caller)
		}
	}
	return all
}
