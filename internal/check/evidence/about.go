package evidence

import "strings"

// AddAbout takes some texts about a finding, such as its callers.
func (b *ByName) AddAbout(finding string, texts []string) {
	for _, text := range texts {
		b.Add(finding+"\n"+text, 1)
	}
}

// About returns all texts that AddAbout has got for a finding, sorted.
func (b ByName) About(finding string) (all []string) {
	for _, count := range b {
		if text, isMeant := strings.CutPrefix(count.Name, finding+"\n"); isMeant {
			all = append(all, text)
		}
	}
	return all
}
