package measure

import (
	"errors"
	"strings"
	"testing"

	"raftsim/scenarios"
)

func TestSitesAsSpreadsheetsSaveThem(t *testing.T) {
	for what, text := range map[string]string{
		"full":                     ",A,B,C\nA,0,20.5,52\nB,20.5,0,68\nC,52,68,0\n",
		"Excel":                    "\ufeffms,A,B,C\r\nA,,20.5,52\r\nB,20.5,,68\r\nC,52,68,\r\n",
		"old Mac":                  ",A,B,C\rA,,20.5,52\rB,,,68",
		"two CRs":                  ",A,B,C\r\r\nA,,20.5,52\r\r\nB,,,68\r\r\n",
		"decimal comma":            "sep=;\n;A;B;C\nA;;20,5;52,0\nB;20,5;;68,0\nC;52,0;68,0;\n",
		"decimal comma in quotes":  ",A,B,C\nA,,\"20,5\",52\nB,,,68\n",
		"tabs":                     "\tA\tB\tC\nA\t\t20,5\t52\nB\t\t\t68\n",
		"tabs for alignment":       ",\tA,\tB,\tC\nA,\t,\t20.5,\t52\nB,\t,\t,\t68\n",
		"quotes and spaces":        `"", "A", "B", "C"` + "\n A , - , 20.5\u00a0, \"52\"\n B , - , - , 68 \n",
		"units":                    ",A,B,C\nA,,20.5 ms,0.052s\nB,,,68000\u00a0µs\n",
		"exponents":                ",A,B,C\nA,,2.05E+01,52MS\nB,,,68\n",
		"upper triangle":           ",A,B,C\nA,,20.5,52\nB,,,68\nC\n",
		"smallest upper triangle":  ",B,C\nA,20.5,52\nB,,68\n",
		"lower triangle":           ",A,B,C\nA\nB,20.5\nC,52,68\n",
		"smallest lower triangle":  ",A,B\nB,20.5\nC,52,68\n",
		"lower without its column": ",A,B\nA\nB,20.5\nC,52,68\n",
		"lower without its row":    ",A,B,C\nB,20.5\nC,52,68\n",
		"directions differ":        ",A,B,C\nA,2.1,20,50\nB,21,1.9,68\nC,54,68,local\n",
		"other order and case":     ",c,a,b\nA,52,,20.5\nB,68,20.5,\nC,,52,68\n",
		"no corner":                "A,B,C\nA,,20.5,52\nB,,,68\n",
		"title and empty cells":    "Round trips,,,,,\n,,,,,\n,,A,B,C,\n,A,,20.5,52,\n# by ping\n,B,,,68,\n,,,,,\n\n",
	} {
		s, err := ParseSites("rtt.csv", []byte(text))
		if err != nil {
			t.Errorf("%s: %v", what, err)
		} else if got := strings.Join(s.names, " ") + ": " + s.option(); got != "A B C: 20.5ms 52ms; 68ms" {
			t.Errorf("%s: %s", what, got)
		}
	}
}

func TestWrongSites(t *testing.T) {
	with := func(cell string) string { return ",A,B,C\nA,,20,52\nB,,," + cell + "\n" }
	for text, want := range map[string]string{
		with(""):         ":3: the round trip from B to C is missing",
		with("n/a"):      ":3: the round trip from B to C is missing",
		with("-68"):      `:3: the round trip from B to C is "-68": it must not be negative`,
		with("−68 ms"):   `:3: the round trip from B to C is "−68 ms": it must not be negative`,
		with("0"):        `:3: the round trip from B to C is "0": it must be above 0`,
		with("0.068"):    `:3: the round trip from B to C is "0.068": it must be 100µs to 900ms`,
		with("68000"):    `:3: the round trip from B to C is "68000": it must be 100µs to 900ms`,
		with("1e999"):    `:3: the round trip from B to C is "1e999": it must be 100µs to 900ms`,
		with("far"):      `:3: the round trip from B to C is "far": it must be a number of milliseconds`,
		with(`"1,234"`):  `:3: the round trip from B to C is "1,234": the comma may separate thousands`,
		with("68,5"):     `:3: "5" is behind the last column, C`,
		with("\"68\nC,"): ":3: a cell in quotes must end with a quote",

		"\n,A,B,C\nA,,20,52\n\nB,20,,68\nC,,68,\n":   ":6: the round trip from C to A is missing",
		",A,B,C\nA\nB,20\nC,,68\n":                   ":4: the round trip from C to A is missing",
		",A,B,a\nA,,20,52\nB,,,68\n":                 `:1: two columns have the name "a"`,
		",A,B,C\nA,,80,52\nB,800,,68\n":              `:3: the round trip from B to A is 800ms, but that from A to B is 80ms`,
		",A,B,C\nA,,20,52\nA,,,68\n":                 `:3: two rows have the name "A"`,
		",A,B,C\nA,,20,52\n,,,68\n":                  ":3: a row has no name",
		",A,B,Tokyo\nA,,1,2\nB,1,,3\nTokio,2,3,1\n":  `:4: "Tokio" has a row, but no column: the columns are A, B, Tokyo`,
		",Tokyo,B,C\nTokio,1,1,2\nB,1,,3\nC,2,3,1\n": `:1: "Tokyo" has a column, but no row`,
		",A,B\nA,,20\nB,20,\n":                       ":1: 2 sites: the table must have 3 to 7",
		",A,B,C,D,E,F,G,H\nA,,1\n":                   `:1: "H" is column 8: the table must have 3 to 7 sites`,
		",A,B,C\x1b[0m\nA,,20,52\n":                  `:1: the name "C\x1b[0m" must not have control or invisible characters`,
		",A," + strings.Repeat("B", 41) + "\nA,,1\n": `:1: the name "` + strings.Repeat("B", 40) + `"... must have at most 40`,
		",A,B,C\nA,,20,52\nS\xe3o,,,68\n":            ":3: byte 0xe3 is not UTF-8",

		"":                            ": the file has no table of 3 to 7 sites",
		"A B C\nA 0 1 2\n":            ": the file has no table of 3 to 7 sites",
		",\x00A\x00":                  ":1: a zero byte is not text: save the file as UTF-8",
		"PK\x03\x04\x14\x00":          ": the file is a workbook",
		strings.Repeat("\n", 1<<20+1): ": the file has more than 1 MB",
	} {
		_, err := ParseSites("rtt.csv", []byte(text))
		if inFile := new(scenarios.FileError); !errors.As(err, &inFile) || !strings.HasPrefix(err.Error(), "rtt.csv"+want) {
			t.Errorf("%.60q: %v, want %s", text, err, want)
		}
	}
}
