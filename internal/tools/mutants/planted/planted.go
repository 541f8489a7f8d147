// Package planted selects one of the mutants that a program contains. [raftsim/internal/tools/mutants/derive]
// puts calls of this package into the source of the program. Each call is a place, where one or
// more mutants differ from the original. Without a selection, all calls return what the original
// expression returns.
//
// The environment variable RAFTSIM_MUTANT has the number of the mutant to select when the program
// starts. Every call also notes what it
// found, so that runs of the original show which mutants can change them.
package planted

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
)

// Variable is the environment variable that selects a mutant by its number.
const Variable = "RAFTSIM_MUTANT"

// Most is the limit for the numbers of places. The first place has number 1.
const Most = 1 << 14

// Variants is the limit for the number of mutants of one place.
const Variants = 3

// The mutants of a condition. Other places have one mutant, number 0.
const (
	Negated = iota
	True
	False
)

// Number returns the number of a mutant.
func Number(place, variant int) int { return place*Variants + variant }

// seen says what the calls at each place found: [1] that the condition was true, and [0] that it was
// false. At other places, [1] says that the mutant differs from the original, and [0] that it has the
// same value. A store is cheaper than a counter.
var seen [Most][2]bool

var (
	place  int     // of the selected mutant; 0: none
	values [2]bool // of the selected condition, where the original is false and true
)

// Select reads the environment variable. The program calls it before it does anything else.
func Select() {
	text := os.Getenv(Variable)
	if text == "" {
		return
	}
	number, err := strconv.Atoi(text)
	if err != nil || number < Variants || number >= Most*Variants {
		fmt.Fprintf(os.Stderr, "%s=%s: must be the number of a mutant, %d or above\n", Variable, text, Variants)
		os.Exit(2)
	}
	choose(number)
}

// Functions with a place from low to high execute their copy with mutants.
var low, high = 1, 0

// Here reports whether a function with the places first to last executes its copy with mutants.
func Here(first, last int) bool { return first <= high && low <= last }

// Note makes all functions execute their copies, so that [Take] knows all places.
func Note() { low, high = 1, Most }

func choose(number int) {
	variant := number % Variants
	low, high = number/Variants, number/Variants
	place, values = number/Variants, [2]bool{variant != False, variant == True}
}

// Cond returns the condition c of place p. Its mutants negate it, or return always true or always
// false.
func Cond(p int, c bool) bool {
	at := 0
	if c {
		at = 1
	}
	seen[p][at] = true
	if p == place {
		return values[at]
	}
	return c
}

// Do reports whether the statement of place p is executed. The mutant removes it.
func Do(p int) bool {
	seen[p][1] = true
	return p != place
}

// Selected reports whether the bug of place p is selected. Unlike the other functions, it notes
// nothing.
func Selected(p int) bool { return p == place }

// Double is the smallest constant whose mutant is twice as large. A duration or a size that is one
// larger would change nothing.
const Double = 16

// Const returns the constant c. The mutant returns the next number, or twice the number from Double
// on.
func Const[T ~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr](p int, c T) T {
	seen[p][1] = true
	if p != place {
		return c
	}
	if c >= Double {
		return 2 * c
	}
	return c + 1
}

// Less returns a < b. The mutant returns a <= b.
func Less[T cmp.Ordered](p int, a, b T) bool { return a < b != changed(p, a == b) }

// AtMost returns a <= b. The mutant returns a < b.
func AtMost[T cmp.Ordered](p int, a, b T) bool { return a <= b != changed(p, a == b) }

// Greater returns a > b. The mutant returns a >= b.
func Greater[T cmp.Ordered](p int, a, b T) bool { return a > b != changed(p, a == b) }

// AtLeast returns a >= b. The mutant returns a > b.
func AtLeast[T cmp.Ordered](p int, a, b T) bool { return a >= b != changed(p, a == b) }

// Min returns the smaller value. The mutant returns the larger one.
func Min[T cmp.Ordered](p int, a, b T) T {
	if changed(p, a != b) {
		return max(a, b)
	}
	return min(a, b)
}

// Max returns the larger value. The mutant returns the smaller one.
func Max[T cmp.Ordered](p int, a, b T) T {
	if changed(p, a != b) {
		return min(a, b)
	}
	return max(a, b)
}

// changed reports whether place p has the value of its mutant, where the two differ.
func changed(p int, differ bool) bool {
	at := 0
	if differ {
		at = 1
	}
	seen[p][at] = true
	return differ && p == place
}

// The bits of [Take].
const (
	SawNo  = 1 << iota // the condition was false, or the mutant had the value of the original
	SawYes             // the condition was true, or the mutant differed from the original
)

// Take returns two bits for each place with a number below places: what the calls found since the
// last Take.
func Take(places int) []byte {
	bits := make([]byte, (places+3)/4)
	for p := range min(places, Most) {
		for i, found := range seen[p] {
			if found {
				bits[p/4] |= 1 << (p%4*2 + i)
			}
		}
		seen[p] = [2]bool{}
	}
	return bits
}

// Saw returns the two bits of a place in the result of [Take].
func Saw(bits []byte, place int) byte {
	if place/4 >= len(bits) {
		return 0
	}
	return bits[place/4] >> (place % 4 * 2) & 3
}
