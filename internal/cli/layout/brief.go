package layout

import (
	"fmt"

	"raftsim/internal/report/wrap"
)

// BriefLine has the items of one line of notes.
type BriefLine []string

// briefWidth is the room for the names of one item.
const briefWidth = 60

// Name adds an item with the first name, the further ones that fit, and the number of the others.
func (l *BriefLine) Name(title string, names []string) {
	var shown []string
	for _, name := range names {
		if more := append(shown, name); len(shown) == 0 || wrap.Width(List(more)) <= briefWidth {
			shown = more
		}
	}
	switch rest := len(names) - len(shown); {
	case len(names) == 0:
	case rest == 0:
		*l = append(*l, title+": "+List(shown))
	default:
		*l = append(*l, fmt.Sprintf("%s: %s and %d more", title, List(shown), rest))
	}
}

// Count adds an item with a number, unless that is 0.
func (l *BriefLine) Count(title string, n uint64, noun string) {
	if n > 0 {
		*l = append(*l, title+": "+Counted(n, noun))
	}
}
