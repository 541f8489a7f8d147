//go:build linux && (amd64 || arm64)

package native

import (
	"strings"
	"testing"
	"time"
)

func TestTheFileOfAUnixSocketOutlastsItsProcess(t *testing.T) {
	m := newWorld(t, 1).n1
	m.start("unix").finish(Exit{})
	m.start("unix").finish(Exit{})
	got := m.start("unix", "remove").finish(Exit{})
	if want := "<nil>\nlisten unix admin.sock: bind: address already in use\n<nil>\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestAListenerWithoutAnAddressTakesIPv6(t *testing.T) {
	var output strings.Builder
	_, _, err := Alone{Args: []string{"listen"}, Limit: time.Minute, Output: &output}.Run(newWorld(t, 1).binary)
	check(t, err)
	if got := output.String(); !strings.HasPrefix(got, "[::]:80 ") {
		t.Errorf("it listens at %s", got)
	}
}
