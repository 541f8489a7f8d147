package machinecheck

import "testing"

func TestText(t *testing.T) {
	for given, want := range map[string]string{
		"":                   `""`,
		"set größe 1":        `"set größe 1"`,
		"a\t1\r\n":           `"a\t1\r\n"`,
		"put\x00key\x00\xff": `"put\x00key\x00\xff"`,
		"\x00\x00\x00A":      "00000041",
	} {
		if got := Text([]byte(given)); got != want {
			t.Errorf("%q is shown as %s, want %s", given, got, want)
		}
	}
}
