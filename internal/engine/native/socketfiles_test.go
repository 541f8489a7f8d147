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

func TestIPv6MovesNoTime(t *testing.T) {
	listen := func(revision int) []string {
		var output strings.Builder
		_, _, err := Alone{Args: []string{"listen"}, RevisedSockets: revision == 2, Limit: time.Minute, Output: &output}.Run(newWorld(t, 1).binary)
		check(t, err)
		return strings.Fields(output.String())
	}
	if old, now := listen(1), listen(2); old[0] != "0.0.0.0:80" || now[0] != "[::]:80" || old[1] != now[1] {
		t.Errorf("revision 1 has %v, and revision 2 has %v", old, now)
	}
}
