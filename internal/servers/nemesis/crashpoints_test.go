package nemesis

import (
	"fmt"
	"testing"

	"raftsim/internal/engine/native"
)

func TestKindOfFile(t *testing.T) {
	for file, want := range map[string]string{
		"./snap/db": "snap/db",
		"/data/wal/000000000000000a-00000000000001f3.wal": "/data/wal/*.wal",
		"snapshots/2-17-1700000000.tmp/meta.json":         "snapshots/*.tmp/meta.json",
		"state.tmp3141592": "state.tmp*",
		"blobs/fe/123e4567-abcd-12d3-a456-426614174000": "blobs/*/*",
		"keys/a #\n": "keys/*",
	} {
		if got := kindOfFile(file); got != want {
			t.Errorf("%q has the kind %q, want %q", file, got, want)
		}
	}
}

func TestFilesNamedAfterKeysGiveFewCrashPoints(t *testing.T) {
	for pattern, want := range map[string]int{"keys/k%c%c": mostKindsInFolder + 1, "k%c%c/value": mostKindsAtPlace + 1} {
		n := &Nemesis{crashPoints: crashPoints{kinds: map[uint64]*kindsOfFile{}}}
		place, ids := &native.Place{Disk: true, Package: "main"}, map[uint64]bool{}
		for i := range 26 * 26 {
			ids[n.CrashPoint(place, fmt.Sprintf(pattern, 'a'+i/26, 'a'+i%26)).ID] = true
		}
		if len(ids) != want {
			t.Errorf("%s gives %d crash points, want %d", pattern, len(ids), want)
		}
	}
}
