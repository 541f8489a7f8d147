package explain

import (
	"raftsim/internal/report/sentences"
	"raftsim/sim"
)

// Sentence says what a disturbance does, without its time: "n1 crashes, and is back after 300ms".
func Sentence(v *sim.Vocabulary, d sim.Disturbance) string { return sentences.Of(v, d) }
