package inner

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"testing/quick"
	"time"
)

func has(word string) bool { return os.Getenv("VARIANT") == word }

func TestCalm(t *testing.T) {}

func TestRecorded(t *testing.T) {
	if has("gone") {
		return
	}
	t.Run("sub", func(t *testing.T) {
		switch {
		case has("hides"):
			t.Run("inner", func(t *testing.T) { t.Skip() })
		case has("skips"):
			t.Skip()
		case has("fails"):
			t.Error("wrong")
		case has("panics"):
			panic("wrong")
		}
	})
}

var victimRuns, dirty = make(chan bool), false

func TestCause(t *testing.T) {
	if has("gone") {
		t.Skip()
	}
	t.Run("other", func(t *testing.T) {})
	if has("row") {
		return
	}
	t.Run("leaves", func(t *testing.T) {
		if dirty = has("fails"); has("panics") {
			go func() { <-victimRuns; panic("late") }()
		}
	})
}

func TestCauseIsAbsent(t *testing.T) { t.Skip() }

func TestVictim(t *testing.T) {
	close(victimRuns)
	if time.Sleep(time.Second); dirty {
		t.Error("dirty")
	}
}

func TestVictimLater(t *testing.T) {
	if has("mended") {
		t.Skip()
	}
}

func TestGolden(t *testing.T) {
	_, me, _, _ := runtime.Caller(0)
	whole, _ := filepath.Abs(me)
	for _, name := range []string{me, whole, filepath.Join(me, "../../go.mod")} {
		if _, err := os.ReadFile(name); err != nil {
			t.Error(err)
		}
	}
	os.RemoveAll("mine")
	if all, _ := os.ReadDir("."); len(all) != 2 {
		t.Error("the folder has", all)
	}
	t.Chdir(t.TempDir())
	for _, pattern := range []string{"../testdata/*.txt", "../../*.mod"} {
		if all, _ := filepath.Glob(filepath.Join(me, pattern)); len(all) != 1 {
			t.Error(pattern, "finds", all)
		}
	}
	if err := os.Mkdir("mine", 0o700); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(me); err == nil {
		t.Error("a real folder does not hide the module")
	}
}

func TestTable(t *testing.T) {
	for _, month := range map[bool][]int{false: {2}, true: {2, 12, 13}}[has("row")] {
		t.Errorf("%d is wrong", month)
	}
}

func TestRows(t *testing.T) {
	t.Run("group", func(t *testing.T) {
		t.Run("row", func(t *testing.T) { t.Skip("no database") })
	})
	if has("fails") {
		t.Error("wrong")
	}
}

func TestQuick(t *testing.T) {
	if err := quick.Check(func(n uint16, _, _ bool) bool { return n%500 != 7 }, nil); err != nil {
		t.Error(err)
	}
}

func TestInputsWithWords(t *testing.T) {
	if err := quick.Check(func(string, bool) bool { return false }, nil); err != nil {
		t.Errorf("%v: %s", err, os.Getenv("VARIANT"))
	}
}

func FuzzWithoutInputs(f *testing.F) { f.Fuzz(func(t *testing.T, _ []byte) { t.Error("wrong") }) }

func TestMidnight(t *testing.T) {
	if now := time.Now(); now.Sub(now.Truncate(24*time.Hour)) > time.Second {
		t.Error("it is later")
	}
}

const database = "MINE_CONSTANT"

func needs(t *testing.T) {
	t.Helper()
	if os.Getenv("MINE_HELPER") == "" {
		t.Skip("skip: no service")
	}
}

func TestSkipMessage(t *testing.T) {
	if os.Getenv("MINE_"+"MESSAGE") == "" {
		t.Skip("set MINE_MESSAGE")
	}
	t.Error("it runs")
}

func TestSkipSource(t *testing.T) {
	if os.Getenv("MINE_SOURCE") == "" {
		t.SkipNow()
	}
}

func TestSkipConstant(t *testing.T) {
	if os.Getenv(database) == "" {
		t.Skip("no database")
	}
}

func TestSkipHelper(t *testing.T) { needs(t) }

func TestSkipOther(t *testing.T) {
	if os.Getenv("MINE_OTHER") != "" {
		t.Skip("not here")
	}
	t.Skip("no docker in PATH")
}
