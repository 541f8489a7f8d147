//go:build linux && (amd64 || arm64)

package native

import "testing"

func TestTheFileOfAUnixSocketOutlastsItsProcess(t *testing.T) {
	m := newWorld(t, 1).n1
	m.start("unix").finish(Exit{})
	m.start("unix").finish(Exit{})
	got := m.start("unix", "remove").finish(Exit{})
	if want := "<nil>\nlisten unix admin.sock: bind: address already in use\n<nil>\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
