// Package grid has two slots, each of which fails as the variables SLOT0 and SLOT1 say. LAYOUT says which tests have the slots.
package grid

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

var slots = [...]string{"first", "second"}

// kindOf returns the failure of a slot, or "". In the layout packages, the copy in the folder "second" has the second slot.
func kindOf(slot int) string {
	folder, _ := os.Getwd()
	if os.Getenv("LAYOUT") == "packages" && strings.HasSuffix(folder, "second") != (slot == 1) {
		return ""
	}
	return os.Getenv(fmt.Sprint("SLOT", slot))
}

func TestMain(m *testing.M) {
	code := m.Run()
	for slot := range slots {
		switch kind := kindOf(slot); {
		case kind == "main-code":
			fmt.Println("the logs differ")
			os.Exit(3)
		case kind == "main-check" && code == 0:
			fmt.Println("a goroutine has leaked")
			os.Exit(1)
		}
	}
	os.Exit(code)
}

// noError writes as testify does.
func noError(t *testing.T, err error) {
	t.Helper()
	t.Errorf("\n\tError:\tunexpected error:\n\t\t%v", err)
}

func fail(t *testing.T, slot int) {
	switch kind := kindOf(slot); kind {
	case "error":
		t.Error("a wrong answer")
	case "fatal":
		t.Fatal("no leader")
	case "line-a", "line-b":
		noError(t, errors.New(map[string]string{"line-a": "address in use", "line-b": "an entry is lost"}[kind]))
	case "subtest":
		t.Run("inner", func(t *testing.T) { t.Error("a wrong inner answer") })
	case "panic":
		panic("no snapshot in the " + slots[slot])
	case "goroutine":
		go func() { panic("no log in the " + slots[slot]) }()
		time.Sleep(time.Second)
	case "late": // it strikes in the next test
		time.AfterFunc(1500*time.Millisecond, func() { panic("a late timer of the " + slots[slot]) })
	case "exit":
		fmt.Println("giving up the", slots[slot])
		os.Exit(1)
	case "hang":
		select {}
	case "refused":
		syscall.Sethostname([]byte("a"))
	}
}

// step takes time, so that parallel tests are cut off, and timers of earlier tests strike.
func step(t *testing.T, slot int) {
	time.Sleep(time.Duration(1+slot) * time.Second)
	fail(t, slot)
}

func in(layout string) bool { return os.Getenv("LAYOUT") == layout }

func TestBefore(t *testing.T) {}

func TestFirst(t *testing.T) {
	switch {
	case in("parallel"):
		t.Parallel()
		step(t, 0)
	case in("subtests"):
		ready := false
		t.Run("setup", func(*testing.T) { ready = true })
		t.Run("first (a|b)", func(t *testing.T) { step(t, 0) })
		t.Run("second", func(t *testing.T) { step(t, 1) })
		if !ready && kindOf(0) == "panic" && kindOf(1) == "" {
			t.Error("the setup has not run again")
		}
	case in("one"), in("packages"):
		step(t, 0)
		step(t, 1)
	default:
		step(t, 0)
	}
}

func TestSecond(t *testing.T) {
	if in("parallel") {
		t.Parallel()
	}
	if in("parallel") || in("tests") {
		step(t, 1)
	}
}

func TestAfter(t *testing.T) {
	if in("parallel") {
		t.Parallel()
	}
	time.Sleep(10 * time.Second)
}
