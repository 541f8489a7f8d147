package logs

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/tools/txtar"
)

// samples returns what real loggers have written.
func samples(t *testing.T, name string) []txtar.File {
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return txtar.Parse(data).Files
}

func markOf(output string, ages ...time.Duration) string {
	age := func(later int) time.Duration {
		if later < len(ages) {
			return ages[len(ages)-1-later]
		}
		return 0
	}
	if c := CauseOf(Entries(output), age, time.Second); c != nil {
		return c.Mark
	}
	return "unknown"
}

var (
	otherValues = strings.NewReplacer("8e9e05c52164694d", "abcdefabcdefabcd", "10.0.0.2:7000", "[fe80::1]:80", "2026", "2027", "23:3", "59:0", "index=7", "index=12")
	otherError  = strings.NewReplacer("the log has a gap", "the snapshot is damaged")
)

// wantsOneFinding checks that a mark has the error, and no values.
func wantsOneFinding(t *testing.T, sample txtar.File, mark func(string) string, want string) {
	t.Helper()
	text := string(sample.Data)
	if got := mark(text); strings.ReplaceAll(got, ":", "") != want {
		t.Errorf("%s: %q, want %q", sample.Name, got, want)
	}
	if a, b := mark(text), mark(otherValues.Replace(text)); a != b {
		t.Errorf("%s: other values give %q and %q", sample.Name, a, b)
	}
	if mark(text) == mark(otherError.Replace(text)) {
		t.Errorf("%s: two errors give %q", sample.Name, mark(text))
	}
}

func TestExitsOfLoggers(t *testing.T) {
	for _, s := range samples(t, "exits.txt") {
		wantsOneFinding(t, s, func(text string) string { return markOf(text) }, "server failed member at the log has a gap")
	}
}

func TestPanicsOfLoggers(t *testing.T) {
	for _, s := range samples(t, "crashes.txt") {
		wantsOneFinding(t, s, func(text string) string { return Crash(text).Mark }, "panic server failed member at the log has a gap, in main.main")
	}
}

func TestWhichLineIsTheCause(t *testing.T) {
	const ms, s = time.Millisecond, time.Second
	for _, c := range []struct {
		output string
		ages   []time.Duration
		want   string
	}{
		{"", nil, "unknown"},
		{"serves at port 7000", []time.Duration{2 * s}, "unknown"},
		{"[INFO] became follower", []time.Duration{20 * ms}, "unknown"},
		{"[ERROR] lost a peer", []time.Duration{11 * s}, "unknown"},
		{"shutting down\nbye", nil, "unknown"},
		{"[INFO] request 1\n[INFO] request 2", []time.Duration{s, 0}, "unknown"},
		{"http: serving: runtime error: no memory", nil, "http serving runtime error no memory"},
		{"17\n", nil, "unknown"},
		{"[FATAL] a gap\n[ERROR] cannot close", nil, "a gap"},
		{"[ERROR] lost a peer\n[ERROR] a gap", nil, "a gap"},
		{"[ERROR] lost a peer\na gap", []time.Duration{s, 0}, "a gap"},
		{"[ERROR] lost a peer\n[INFO] cannot open the log", []time.Duration{s, 0}, "cannot open the log"},
		{"[ERROR] a gap\n[INFO] drains\n[INFO] server stopped", []time.Duration{5 * s, 5 * s, 0}, "a gap"},
		{"a gap\nclosing the database\nexit status 1", nil, "a gap"},
		{"cannot read: EOF\nserves", []time.Duration{3 * s, 2 * s}, "cannot read EOF"},
		{"2027-01-01 00:00:01.1 I | pebble: invalid chunk", nil, "pebble invalid chunk"},
		{"[1] 2027/01/01 00:00:01.1 [FTL] Can't start: corrupt state", nil, "Can't start corrupt state"},
		{`{"ts":1,"msg":"a gap","err":"EOF"}` + "\n" + `{"ts":1,"v":0,"msg":"flushes"}`, nil, "a gap: EOF"},
		{`{"level":"error","error":{"message":"a gap"}}`, nil, "a gap"},
		{"2027/01/01 00:00:01 日志在索引17处有空洞", nil, "日志在索引 处有空洞"},
		{"в журнале пропуск", nil, "в журнале пропуск"},
		{"[ERROR] a gap\nremoves its lock", nil, "a gap"},
		{"[ERROR] a gap\n[INFO] flushed the metrics", []time.Duration{s, 0}, "a gap"},
		{"[ERROR] a gap\n[WARN] failed to flush", []time.Duration{s, 0}, "a gap"},
		{"[ERROR] a gap\n[GIN] GET /health", []time.Duration{s, 50 * ms}, "a gap"},
		{"[ERROR] a gap\n[ERROR] serve: http: Server closed\n[FATAL] exiting", nil, "a gap"},
		{"[FATAL] serve: context canceled", nil, "serve context canceled"},
		{"[ERROR] lost a peer\n[ERROR] lost a peer\n[INFO] two leaders", []time.Duration{2 * s, s, 0}, "two leaders"},
		{"[ERROR] lost a peer\n[INFO] checksum mismatch", nil, "checksum mismatch"},
		{"cannot reach a peer\ntwo leaders", nil, "two leaders"},
		{`{"L":"ERROR","M":"no start","applyErr":"a","errMsg":"b","err":{"text":"c"},"!BADKEY":"d","errorVerbose":"e"}`, nil, "no start: d a c b"},
		{"level=ERROR+4 msg=lost code=DataLoss\nlevel=INFO msg=flushes", nil, "lost: DataLoss"},
		{`E0101 00:00:01.1 1 main.go:9] "Corruption"`, nil, "Corruption"},
	} {
		if got := markOf(c.output, c.ages...); got != c.want {
			t.Errorf("%q: %q, want %q", c.output, got, c.want)
		}
	}
}

func TestWords(t *testing.T) {
	for message, want := range map[string]string{
		`open /data/n1/wal/0001.log: no such file`:                                     "open data wal no such file",
		`dial tcp n2:7000: i/o timeout after 1.5s`:                                     "dial tcp i/o timeout after",
		`stream "orders" of 'alice' (id=7) is lost [a b c d e f g h] twice`:            "stream orders of alice is lost a b c d e f g h twice",
		`entry {Term:1 Data:[1 2] {true}} of member deadbeefcafe`:                      "entry of member",
		`at Fri Jan  1 00:00:01 UTC 2027 request xKqPzLmN InstallSnapshot`:             "at request InstallSnapshot",
		`[wal] a.commit<=last in data/meta.db (EOF) ErrSnapshotTemporarilyUnavailable`: "wal a.commit last in data/meta.db EOF ErrSnapshotTemporarilyUnavailable",
		`failed: "the log has a gap"`:                                                  "failed the log has a gap",
	} {
		if got := Words(message); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	long := strings.Repeat("word ", 100)
	if a, b := Words(long+"log"), Words(long+"snapshot"); a == b || len(a) > 2*longest {
		t.Errorf("%q and %q", a, b)
	}
}

func clearPanics(output string) []Panic {
	all, _ := Recovered(output)
	return all
}

func TestRecovered(t *testing.T) {
	for _, s := range samples(t, "recovered.txt") {
		marks := func(text string) (all []string) {
			for _, p := range clearPanics(text) {
				all = append(all, p.Mark)
			}
			return all
		}
		text := string(s.Data)
		got := marks("starts\n" + text + "goes on\n")
		hasPlace := strings.Contains(text, "main.lookUp")
		if len(got) != 1 || !MayHavePanic(s.Data) || !strings.Contains(got[0], "the log has a gap") || strings.HasSuffix(got[0], ", in main.lookUp, called by main.handle") != hasPlace {
			t.Errorf("%s: %q", s.Name, got)
		}
		if both := marks(text + otherError.Replace(text)); hasPlace && (len(both) != 2 || both[0] == both[1]) {
			t.Errorf("%s: two panics give %q", s.Name, both)
		}
	}
	for text, want := range map[string]string{
		`level=ERROR msg="handler panicked" panic="a gap"`:                                "handler panicked: a gap",
		`{"level":"error","msg":"recovered","panic":"a gap"}`:                             "recovered: a gap",
		`{"level":"error","msg":"recovered","r":"runtime error: index 3 big"}`:            "recovered: runtime error index big",
		"[Recovery] panic recovered:\na gap":                                              "Recovery panic recovered: a gap",
		"panic handling a request: a gap" + strings.Repeat("\nmain.f()\n\t/a.go:1", 5000): "panic handling a request a gap, in main.f",
		"caught a panic: a gap\ncaught a panic: a hole":                                   "caught a panic a gap; caught a panic a hole",
	} {
		var got []string
		for _, p := range clearPanics(text) {
			got = append(got, p.Mark)
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	for _, harmless := range []string{
		"INFO recover-panic: true", "INFO on panic: restart", "stats: ok: 12 panic: 0", "INFO will panic in case of a lost entry", "level=INFO panic=false",
		"WARN dropped an event to avoid a send on closed channel", `{"level":"info","msg":"put","value":"runtime error: x"}`, "recovered: 12 entries",
		"recover_panic=true", `{"level":"info","msg":"starts","panic-recovery":true}`, "the recovery from the snapshot is done",
		"main.main()\n\t/go/src/runtime/panic.go:615 +0x1", "opens a channel", `{"level":"panic","msg":"cannot save"}`,
		"2027/01/01 00:00:01 INFO jobs: 4 done, 0 panicked", "2027/01/01 00:00:01 0 jobs panicked", "ERROR jobs: 4 failed 0 panicked", "done: 4 panicked: 0 lost: 1",
		"panicked 0", "no worker has panicked", "the job hasn't panicked", "recovered panics: 0", "panic recovered: false", "INFO a handler for recovering panics",
		"INFO script: runtime error: no such table", "WARN will panic in case of a lost entry", "ERROR dropped to prevent a close of closed channel",
		"INFO level: panic", "INFO mode panic", "INFO recover panic: true", `level=INFO msg=stats panicked=0 panic=none`,
	} {
		if got := clearPanics(harmless); got != nil {
			t.Errorf("%q gives %+v", harmless, got)
		}
	}
}

func TestLinesOfAPanic(t *testing.T) {
	const stack = "\n\ngoroutine 1 [running]:\nmain.check()\n\t/a.go:1\n"
	if got := Crash("panic: broken:\n\ta gap" + stack).Mark; got != "panic: broken a gap, in main.check" {
		t.Error(got)
	}
	const first, again = `{"level":"panic","msg":"no commit","error":"EOF"}`, `{"level":"panic","msg":"a job failed","panic":"no commit"}`
	if p := Crash(first + "\n" + again + "\npanic: no commit [recovered]\n\tpanic: a job failed" + stack); p.Mark != "panic: no commit: EOF, in main.check" || !strings.Contains(p.Text, again) {
		t.Errorf("%+v", p)
	}
	if got := Crash("level=debug err=\"input/output error\"\npanic: bug" + stack).Text; got != "panic: bug" {
		t.Error(got)
	}
}

// Each message is one that the runtime gives now.
func TestErrorsOfTheRuntime(t *testing.T) {
	var none map[int]int
	var value any = 1
	closed := make(chan int)
	close(closed)
	for _, mistake := range []func(){
		func() { none[0]++ }, func() { close(closed) }, func() { closed <- 1 }, func() { close((chan int)(nil)) }, func() { _ = value.(string) },
		func() { _ = []int{}[value.(int)] }, func() { _ = make(chan int, -value.(int)) }, func() { new(sync.WaitGroup).Done() },
	} {
		func() {
			defer func() {
				text := fmt.Sprint("panic: ", recover())
				if !Crash(text).OfRuntime() || !MayHavePanic([]byte(text[len("panic: "):])) {
					t.Errorf("%q is not known", text)
				}
			}()
			mistake()
		}()
	}
	if !Crash("fatal error: concurrent map writes").OfRuntime() || !Crash("panic: no space\n\tfatal error: sync: unlock").OfRuntime() || Crash("panic: fatal error: disk").OfRuntime() {
		t.Error("fatal errors")
	}
}

func TestTheLevelDoesNotHideAPanic(t *testing.T) {
	for _, level := range []string{"", "DEBUG", "INFO", "WARN", "ERROR"} {
		for _, line := range []string{
			`panic in handler err="assignment to entry in nil map"`, "request failed: assignment to entry in nil map", `oops r="send on closed channel"`,
			`recovered value="runtime error: index out of range [3] with length 2"`, "interface conversion: interface {} is int, not string",
			"panic in handler: a gap", "handler panic: a gap", `handler panic err="a gap"`, "worker 0 panicked", "worker: 0 panicked: a gap", "4 done, 1 panicked",
			"10.0.0.1 panicked", "recovered panic shard 0", "recovered panics: 3", "caught a panic: 0 is not valid",
		} {
			if line = "2027/01/01 00:00:01 " + level + " " + line; len(clearPanics(line)) != 1 {
				t.Errorf("%q is not a panic", line)
			}
		}
	}
}

func TestLabelsNameNoRecoveredPanic(t *testing.T) {
	const output = "http: panic serving: a gap\ngoroutine 7 [running] {key: k0}:\npanic({0x1})\n\t/src/panic.go:8\nmain.put()\n\t/src/a.go:4 +0x1\n"
	all := clearPanics(output)
	if len(all) != 1 || all[0].Mark != "http panic serving a gap, in main.put" || all[0].OlderMark != "http panic serving a gap: goroutine running, in main.put" {
		t.Errorf("got %+v", all)
	}
}

func TestWarningsAreKnownInEachFormat(t *testing.T) {
	for line, want := range map[string]bool{
		"2000/01/01 00:00:01 WRN no table":           true,
		"warn: no table name=\"a\"":                  true,
		"2000-01-01T00:00:01Z    warn    no table":   true,
		"time=1 level=ERROR msg=\"no table\"":        true,
		"W0101 00:00:01.000 7 a.go:1] no table":      true,
		"2000-01-01 00:00:01 E | db: no table":       true,
		"[main] SEVERE no table":                     true,
		"could not open the table":                   true,
		"12:00AM INF requests that failed: 0":        false,
		"Tier 1: 1 files, 100 bytes":                 false,
		"    at db.Error.of(Error.java:3): an error": false,
	} {
		if IsWarning(line) != want {
			t.Errorf("%s: want %v", line, want)
		}
	}
}
