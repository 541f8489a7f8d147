package leaders

import (
	"slices"
	"testing"
)

func TestAnEarlierLineGivesOneElectionItsTerm(t *testing.T) {
	log := NewLog("${group} won", "${group} stands in ${term}")
	var terms []uint64
	for _, line := range []string{"a stands in 3", "a stands in 4", "b stands in 9", "a won", "a won", "b won"} {
		if e, leads := log.read([]byte(line), true); leads {
			terms = append(terms, e.Term)
		}
	}
	if !slices.Equal(terms, []uint64{4, 0, 9}) {
		t.Error(terms)
	}
}

func TestALineThatIsCutShortGivesNoTerm(t *testing.T) {
	log := NewLog("won ${term}", "")
	if e, leads := log.read([]byte("won 1"), false); !leads || e.HasTerm {
		t.Error(e, leads)
	}
}
