package savedtext

import (
	"io"
	"strings"
	"testing"
)

func TestFilesAsSaved(t *testing.T) {
	for saved, want := range map[string]string{
		"": "", "a": "a", "\xef\xbb\xbfä\r\n": "ä\r\n", "\xff\xfe\xe4\x00\n\x00": "ä\n", "\xfe\xff\x00\xe4\x00\n": "ä\n",
		"\xe4 is Latin-1": "\xe4 is Latin-1", "\xff\xfea\x00b": "a\ufffd",
	} {
		streamed, err := io.ReadAll(NewReader(strings.NewReader(saved)))
		if got := Decode([]byte(saved)); got != want || string(streamed) != want || err != nil {
			t.Errorf("%q gives %q, and as a stream %q and %v; want %q", saved, got, streamed, err, want)
		}
	}
	for saved, want := range map[string]string{"a\r\nb\r\n": "a\nb\n", "a\rb\r": "a\nb\n", "a\rb\n": "a\rb\n"} {
		if got := WithLF([]byte(saved)); got != want {
			t.Errorf("%q has the lines %q, want %q", saved, got, want)
		}
	}
}
