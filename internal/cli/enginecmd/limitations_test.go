//go:build linux && (amd64 || arm64)

package enginecmd

import (
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// All addresses and paths are those of the simulated machine.
const limitedTests = `package store

import (
	"errors"
	"io"
	"log/syslog"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path"
	"syscall"
	"testing"
	"time"
)

func TestLacks(t *testing.T) {
	t.Run("setup", func(*testing.T) { net.LookupHost("db.test") })
	fd, _ := syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0)
	syscall.SetsockoptInt(fd, syscall.IPPROTO_IP, syscall.IP_RECVERR, 1)
	syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_TIMESTAMP, 1)
	net.ListenMulticastUDP("udp4", nil, &net.UDPAddr{IP: net.IPv4(224, 0, 0, 251), Port: 5353})
	net.ListenPacket("ip4:1", "127.0.0.1")
	net.Dial("tcp", "192.0.2.1:80")
	syslog.New(syslog.LOG_INFO, "")
	exec.LookPath("git")
	os.Open("/dev/tty")
	os.Chown(".", 7, 7)
	syscall.Setxattr(".", "user.a", nil, 0)
	t.Error("lacks")
}

func TestPasses(t *testing.T) { net.LookupHost("db.test") }

func TestUsual(t *testing.T) {
	l, _ := net.Listen("tcp", ":0")
	c, _ := net.Dial("tcp", l.Addr().String())
	from, _ := os.Open("store_test.go")
	to, _ := os.Create(t.TempDir() + "/copy")
	io.Copy(to, from)
	io.Copy(c, from)
	net.ListenPacket("udp", "localhost:0")
	net.Interfaces()
	exec.Command(os.Args[0], "-test.run=None").Run()
	t.Error("usual", time.Now().Local().Year())
	time.Sleep(time.Second)
	net.LookupHost("later.test")
}

func TestReadOnly(t *testing.T) {
	os.WriteFile("state", nil, 0o400)
	if os.WriteFile("state", nil, 0) == nil || os.Mkdir("/new", 0o700) == nil || os.Chmod("/etc", 0) == nil || os.Chown(".", 0, 0) == nil {
		t.Fatal("permitted")
	}
	u, _ := user.Current()
	info, _ := os.Stat(t.TempDir())
	_, err := net.Listen("tcp", "[::1]:80")
	if s := info.Sys().(*syscall.Stat_t); u.Uid != "1000" || s.Uid != 1000 || s.Gid != 1000 || err == nil {
		t.Fatal(u, s, err)
	}
}

func TestPrivileges(t *testing.T) {
	fd, _ := syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0)
	set := func(name, value int) error { return syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, name, value) }
	limit := func(n uint64) error { return syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: n, Max: n}) }
	start := func(mode os.FileMode) error {
		name := t.TempDir() + "/" + path.Base(os.Args[0])
		os.WriteFile(name, nil, mode)
		return exec.Command(name, "-test.run=Nothing").Run()
	}
	startAs := func(user, group int, keepsGroups bool) error {
		cmd := exec.Command(os.Args[0], "-test.run=Nothing")
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(user), Gid: uint32(group), NoSetGroups: keepsGroups}}
		return cmd.Run()
	}
	if err := errors.Join(startAs(os.Getuid(), os.Getgid(), true), set(syscall.SO_PRIORITY, 6), limit(100), start(0o700), syscall.Setpriority(0, 0, 1)); err != nil {
		t.Error(err)
	}
	for i, err := range []error{
		set(syscall.SO_PRIORITY, 7), set(syscall.SO_MARK, 1), set(syscall.SO_RCVBUFFORCE, 1), set(syscall.SO_SNDBUFFORCE, 1),
		syscall.SetsockoptInt(fd, syscall.IPPROTO_IP, syscall.IP_TRANSPARENT, 1),
		startAs(os.Getuid(), os.Getgid(), false),
		limit(200), start(0o601), syscall.Setgroups(nil),
	} {
		if os.IsPermission(err) != (os.Getuid() != 0) {
			t.Error(i, err)
		}
	}
	for i, err := range []error{startAs(0, 1000, true), startAs(1000, 7, true), syscall.Setpriority(0, 0, -1)} {
		if !os.IsPermission(err) {
			t.Error(i, err)
		}
	}
}

func TestUnreadable(t *testing.T) {
	os.WriteFile("secret", nil, 0)
	if _, err := os.Open("secret"); err != nil {
		t.Fatal(err)
	}
}

func TestStartsOne(t *testing.T)  { exec.Command("sh").Run() }
func TestStartsNone(t *testing.T) { t.Fail() }
func TestStartsSome(t *testing.T) {
	t.Run("a+b", func(*testing.T) { exec.Command("git").Run() })
	t.Run("c", func(*testing.T) {})
}
`

func TestFailuresNameTheLimitsOfTheKernel(t *testing.T) {
	buildsServers(t)
	enterModule(t, map[string]string{"store/store_test.go": limitedTests})
	const test = "test ./store --shrink 0 -run "
	out := simrun(t, cli.ExitViolation, test+"Lacks -v", "ignored socket options: IP_RECVERR", "option 29 of level 1", "no multicast",
		"family 2 with type 3", "refused 192.0.2.1", "did not find db.test", "/dev/log", "/dev/tty", "fchownat", "setxattr",
		"did not find git; for this package alone, run the other tests with -skip '^TestLacks$'")
	const note = "note: the simulator has no DNS"
	simrun(t, cli.ExitPass, "explain "+strings.Fields(commandIn(t, out, "replay"))[1], note)
	simrun(t, cli.ExitPass, "export "+strings.Fields(commandIn(t, out, "replay"))[1]+" --record -o lacks.record")
	simrun(t, cli.ExitPass, "explain lacks.record", note)
	out = simrun(t, cli.ExitViolation, commandIn(t, out, "replay")+" --format json", `"limitations": "the simulator`)
	if regexp.MustCompile(`"(identity|detail)": .*simulator`).MatchString(out) {
		t.Error(out)
	}
	if out := simrun(t, cli.ExitViolation, test+"Passes|Usual", "usual 2027"); strings.Contains(out, "note: the simulator") || strings.Contains(out, "only root") {
		t.Error(out)
	}

	simrun(t, cli.ExitViolation, test+"ReadOnly", "only root passes the permission check of /src/store/state; --user")
	simrun(t, cli.ExitPass, test+"ReadOnly|Privileges --user")
	simrun(t, cli.ExitPass, test+"Privileges")
	out = simrun(t, cli.ExitViolation, test+"Unreadable --user", "permission denied", "-files (1)")
	simrun(t, cli.ExitViolation, commandIn(t, out, "replay"), "reproduced")

	const skip = `^TestStartsOne$|^TestStartsSome$/^a\+b$|None`
	simrun(t, cli.ExitInconclusive, test+"Starts -skip None", "-skip '"+skip+"'")
	simrun(t, cli.ExitPass, test+"Starts -skip "+skip, "2 passed")
}
