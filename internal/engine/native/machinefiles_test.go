//go:build linux && (amd64 || arm64)

package native

import (
	"strings"
	"testing"
)

func wantOutput(t *testing.T, m *machine, want string, args ...string) {
	t.Helper()
	m.output.Reset()
	if got := m.start(args...).finish(Exit{}); got != want {
		t.Errorf("%q prints\n%swant\n%s", args, got, want)
	}
}

func TestStandardFilesComeWithTheirFirstUse(t *testing.T) {
	for _, first := range []string{"/var/log", "../opt", "/dev/shm"} {
		wantOutput(t, newWorld(t, 1).n1, "dtrwxrwxrwx 33 linux n1\n", "folders", first)
	}
	m := newWorld(t, 1).n1
	m.start("cat", "/dev/null", "/etc/localtime", "/proc/self/cgroup", "/usr/share/zoneinfo/UTC", "/usr/share/mime/globs2").finish(Exit{})
	if _, errno := m.config.Files.Stat(nil, "/var", true); errno == 0 {
		t.Error("the disk has changed, although the program has used none of its standard files")
	}
}

func TestFilesOfTheUserComeFirst(t *testing.T) {
	m := newWorld(t, 1).n1
	names := []string{"/etc/hostname", "/var/log", "/sys/fs/cgroup/memory.max", "/proc/meminfo", "/usr/share/zoneinfo/UTC"}
	for _, name := range names {
		m.config.Files.Put(name, []byte("mine"), 0o600)
	}
	want := `"" read /opt: is a directory` + "\n" + `"max 100000\n" <nil>` + "\n" + strings.Repeat(`"mine" <nil>`+"\n", len(names))
	wantOutput(t, m, want, append([]string{"cat", "/opt", "/sys/fs/cgroup/cpu.max"}, names...)...)
}

func TestMachinesHaveTheirOwnIdentifiers(t *testing.T) {
	for _, name := range []string{"/etc/machine-id", "/proc/sys/kernel/random/boot_id", "/sys/class/dmi/id/product_uuid"} {
		w := newWorld(t, 1)
		first := w.n1.start("cat", name).finish(Exit{})
		if second := w.n2.start("cat", name).finish(Exit{}); first[:9] == second[:9] {
			t.Errorf("%s is %s and %s", name, first, second)
		}
		wantOutput(t, w.n1, first, "cat", name)
	}
}

func TestABootRenewsTheIDAndTheUptime(t *testing.T) {
	const id = "/proc/sys/kernel/random/boot_id"
	m := newWorld(t, 1).n1
	seen := map[string]bool{}
	for number := range uint64(3) {
		m.config.LastBoot = func() Boot {
			now, _ := m.config.Clock()
			return Boot{Number: number, At: now}
		}
		m.output.Reset()
		seen[m.start("cat", id).finish(Exit{})] = true
	}
	if len(seen) != 3 {
		t.Errorf("three boots have the ids %v", seen)
	}
	wantOutput(t, m, `"0.00 0.00\n" <nil>`+"\n", "cat", "/proc/uptime")
}

func TestTimeZones(t *testing.T) {
	m := newWorld(t, 1).n1
	m.config.Env = []string{"TZ=Asia/Tokyo"}
	wantOutput(t, m, "01:00 CET CEST 09:00 JST unknown time zone Europe/Nowhere\n", "zones")
}

func TestUnknownNames(t *testing.T) {
	wantOutput(t, newWorld(t, 1).n1, strings.Repeat("no such host true false\n", 3)+"[10.0.0.2] 0s\n", "names")
}

func TestRoutes(t *testing.T) {
	wantOutput(t, newWorld(t, 1).n1, `10.0.0.1 true
[] 0 [10 0 255 254] [10 0 0 1] 2
[10 0 0 0] 16 [] [10 0 0 1] 2
[192 0 2 9] 32 [10 0 255 254] [10 0 0 1] 2
[10 0 0 2] 32 [] [10 0 0 1] 2
[127 0 0 1] 32 [] [127 0 0 1] 1
[eth0 00000000 FEFF000A 0003 0 0 0 00000000 0 0 0 eth0 0000000A 00000000 0001 0 0 0 0000FFFF 0 0 0]
`, "routes")
}
