package mine

import (
	"context"
	"crypto/fips140"
	"crypto/rand"
	"encoding/json/v2"
	"runtime/pprof"
	"testing"
)

func TestLeak(t *testing.T) {
	pprof.Do(t.Context(), pprof.Labels("shard", "a], \"b\"}:"), func(context.Context) {
		result := make(chan int)
		go func() { result <- 1 }()
	})
}

func TestFIPS(t *testing.T) {
	if !fips140.Enforced() || rand.Text() == rand.Text() {
		t.Error("the mode does not work")
	}
}

func TestJSON(t *testing.T) { t.Fatal(json.Unmarshal([]byte("true"), new(int))) }
