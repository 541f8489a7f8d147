package main

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestRoundsAlternate(t *testing.T) {
	var order []string
	all, err := alternate([]job{{name: "a"}, {name: "b"}}, 3, io.Discard, func(j job) (sample, error) {
		order = append(order, j.name)
		return sample{"n": float64(len(order))}, nil
	})
	if got := strings.Join(order, ""); err != nil || got != "abbaab" || !slices.Equal(all.of("a", "n"), series{1, 4, 5}) {
		t.Errorf("order %s, values %v, error %v", got, all, err)
	}
}

func TestMediansAndRatios(t *testing.T) {
	for _, tc := range [][2]string{
		{series{9000, 1000, 4000, 2000}.text(1e3, " µs"), "3.0 µs [1.00 to 9.0]"},
		{series{10, 30, 80}.over(series{20, 10, 80}).text(1, ""), "1.00 [0.50 to 3.0]"}, // the ratio of the medians is 1.5
	} {
		if tc[0] != tc[1] {
			t.Errorf("%s, want %s", tc[0], tc[1])
		}
	}
}

func TestWrongCommandLines(t *testing.T) {
	for _, line := range []string{"--rounds 0", "--rounds many", "--work 0", "--work 10001", "mixed"} {
		var out, messages strings.Builder
		if code := run(strings.Fields(line), &out, &messages); code != 2 || out.Len() > 0 || messages.Len() == 0 {
			t.Errorf("%s: exit code %d, output %q, messages %q", line, code, &out, &messages)
		}
	}
}

// The command finds all its benchmarks and values, and README.md has its rows.
func TestTable(t *testing.T) {
	var out, messages strings.Builder
	if code := run([]string{"--rounds=1", "--work=1"}, &out, &messages); code != 0 {
		t.Fatalf("exit code %d: %s", code, &messages)
	}
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	for row := range strings.Lines(out.String()) {
		if work := strings.Split(row, "|")[1]; !strings.Contains(string(page), "|"+work+"|") {
			t.Errorf("README.md has no row %q", work)
		}
		if strings.Contains(row, "NaN") {
			t.Errorf("a value is missing: %s", row)
		}
	}
}
