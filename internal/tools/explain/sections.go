package explain

// Section is a part of the text of an explanation.
type Section struct {
	Head string `json:"head"`
	Text string `json:"text"` // lines whose layout matters
}

// Sections returns all that Write writes, divided at its headings. So the page of view has each part of the text.
func (e *Explanation) Sections(o TextOptions) []Section {
	var all sectionList
	e.Write(&all, o)
	return all
}

// sectionList adds text to its last section. Only page.head begins a new one, so a log line cannot.
type sectionList []Section

func (l *sectionList) begin(head string) { *l = append(*l, Section{Head: head}) }

func (l *sectionList) Write(text []byte) (int, error) {
	if len(*l) == 0 {
		l.begin("")
	}
	(*l)[len(*l)-1].Text += string(text)
	return len(text), nil
}
