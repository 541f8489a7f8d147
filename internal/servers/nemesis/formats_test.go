package nemesis

import (
	"slices"
	"strings"
	"testing"

	"raftsim/internal/report/faultname"
	"raftsim/sim"
)

func TestValuesOfStallsAndAims(t *testing.T) {
	for format, texts := range map[sim.ValueFormat]map[string]bool{
		stallFormat{}: {"at 1s for 2ms": true, "at 0s for 2ms times 1000": true, "calm": true, "at 1s for 2ms times 1": false, "at 1s for 2ms times 1001": false, "calm times 2": false, "3": false},
		resetFormat{}: {"at 0s half": true, "calm": true, "at 1s": false, "at -1s servers": false},
		deposeFormat{}: {
			"at 0s for 0s at-once cut": true, "at 1s for 2s at-response second lag kill cut-candidate": true, "calm": true,
			"at 0s for 0s at-once": false, "at 0s for 0s cut kill": false, "at 0s for 0s at-once at-sync cut": false,
			"at 0s for -1s at-once cut": false, "at 0s for 0s at-once burn": false,
		},
		aimFormat{}: {
			"at 0s for 1s kill itself after 0s": true, "at 1s for 1s stall all after 24h0m0s": true, "calm": true,
			"at 0s for 1s kill itself after -1s": false, "at 0s for 1s burn itself after 0s": false, "at 0s for 1s kill n2 after 0s": false, "at 0s for 1s kill": false,
		},
	} {
		for text, legal := range texts {
			v, err := format.Parse(text)
			if again := string(format.Append(nil, v)); legal && (err != nil || again != text) || !legal && (err == nil || !strings.Contains(err.Error(), format.Form())) {
				t.Errorf("%q: %q, %v", text, again, err)
			}
		}
	}
}

func TestEachFaultHasALabelOfItsOwn(t *testing.T) {
	var labels []string
	for _, s := range Specs() {
		if !s.Fault || s.Name == "corrupt" || s.Purpose == PurposeShort { // these belong to no family
			continue
		}
		fault, _ := faultname.Split(s.Label)
		if !slices.Contains(append(FaultNames(), "bulk writes"), fault) || strings.HasSuffix(s.Label, "()") || slices.Contains(labels, s.Label) {
			t.Errorf("%s has the label %q", s.Name, s.Label)
		}
		labels = append(labels, s.Label)
	}
}

func TestOtherNamesOfFaultsLeadToTheirFamily(t *testing.T) {
	for other, name := range map[string]string{"fault_term": "sigterm", "sync-fails": "failed-sync", "slow_disk": "slow-disk"} {
		if err := CheckFault(other, ""); err == nil || !strings.HasSuffix(err.Error(), "this fault has the name "+name) {
			t.Errorf("%s: %v", other, err)
		}
	}
}
