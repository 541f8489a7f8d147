package output

import (
	"strings"
	"testing"
)

func TestPanicsInFiles(t *testing.T) {
	const stack = "\ngoroutine 1 [running]:\npanic({0x1})\n\t/go/panic.go:1\nmain.f()\n\t/a.go:1\n"
	for _, c := range []struct{ name, turns, want string }{
		{"/var/log/server", "starts\ncaught a pa|nic: a gap\n|goes on\n", "caught a panic a gap"},
		{"node.out", "caught a panic: a gap", "caught a panic a gap"},
		{"crashes.txt", "a gap" + stack, "a gap, in main.f"},
		{"crashes.txt", "assignment to entry in nil map", "assignment to entry in nil map"},
		{"config.yaml", "# the handler for a caught panic\n", ""},
		{"/logging.yml", "level: panic\n", ""},
		{"/blog.txt", "How we recovered from a panic\n", ""},
		{"/data/wal.log", "SET k1 the crowd panicked\n", ""},
		{"/data/raft.log", "2027/01/01 00:00:01 caught a panic: a gap\n", "caught a panic a gap"},
		{"/errors.csv", "17,runtime error: division by zero in a formula\n", ""},
		{"/errors.csv", "runtime error: index out of range\n", "runtime error index out of range"},
		{"0001.log", "\x00caught a panic\n", ""},
	} {
		var files textFiles
		var marks []string
		for turn := range strings.SplitSeq(c.turns+"|", "|") {
			files.written(c.name, []byte(turn))
			panics, _ := files.recovered(turn == "", nil)
			for _, p := range panics {
				marks = append(marks, p.Mark)
			}
		}
		if got := strings.Join(marks, "; "); got != c.want || len(files) > 0 {
			t.Errorf("%s with %q: %q, and %d files wait", c.name, c.turns, got, len(files))
		}
	}
}

func TestLinesOfLogFiles(t *testing.T) {
	for _, c := range []struct{ name, writes, want string }{
		{"/data/node.log", "sta|rts\r\nserves\nopen", "starts; serves"},
		{"/var/log/server", "00:00:01 fails\n|in main\n", "00:00:01 fails; in main"},
		{"/data/raft.log", "00:00:01 votes\n", "00:00:01 votes"},
		{"/data/wal.log", "SET k1 v\n", ""},
		{"/data/log", "k1 v\n", ""},
		{"/data/0001.log", "\x00|00:00:01\n", ""},
		{"/data/meta.json", `{"time":1}` + "\n", ""},
	} {
		var lines []string
		files := logFiles{}
		for text := range strings.SplitSeq(c.writes, "|") {
			files.written(c.name, []byte(text), func(line []byte) { lines = append(lines, string(line)) })
		}
		if got := strings.Join(lines, "; "); got != c.want {
			t.Errorf("%s with %q has the lines %q", c.name, c.writes, got)
		}
	}
}
