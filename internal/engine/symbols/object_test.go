package symbols

import "testing"

func TestPlainName(t *testing.T) {
	for symbol, want := range map[string]string{
		"unixSync.part.0":                         "unixSync",
		"_cgo_0123456789ab_Cfunc_twice":           "twice",
		"_ZN7rocksdb12_GLOBAL__N_13LogIiE4SyncEv": "rocksdb::Log::Sync",
		"_ZN4raft4step17h0123456789abcdefE":       "raft::step",
	} {
		if got := plainName(symbol); got != want {
			t.Errorf("%s: %q, want %q", symbol, got, want)
		}
	}
}
