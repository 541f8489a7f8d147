package subject

// Help is what the help of a command shows besides its description.
type Help struct {
	Examples []Example
	// Groups are in the order of the help. A flag is listed in the first group that names it. Flags of the root command are
	// listed only if a group names them, because most commands refuse or ignore some.
	Groups []FlagGroup
}

// Example is a command line to copy.
type Example struct {
	Purpose string
	Line    string // without the name of the program
}

// FlagGroup is a part of the list of flags.
type FlagGroup struct {
	Title string
	Names []string // without dashes; names that the command lacks are left out
}

// Example adds an example.
func (h *Help) Example(purpose, line string) {
	h.Examples = append(h.Examples, Example{Purpose: purpose, Line: line})
}

// Group adds a group of flags.
func (h *Help) Group(title string, names ...string) {
	h.Groups = append(h.Groups, FlagGroup{Title: title, Names: names})
}
