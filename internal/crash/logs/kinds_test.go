package logs

import "testing"

func TestKinds(t *testing.T) {
	groups := [][]string{
		{"", "goroutine 7 [running]:", "main.(*store).apply(0x1)", "\t/src/main.go:12 +0x1d", "[FTL] cannot go on"},
		{
			`[1] 2000/01/01 00:00:01.5 [DBG] RAFT [fjFyEjc1 - _meta_] Sending a voteResponse &{term:1 granted:false} -> "$NRG.R.7BvvKlMj"`,
			`[1] 2000/01/01 00:01:02.7 [DBG] RAFT [44jzkV9D - S-R2F-OjUpUgGO] Sending a voteResponse &{term:2} -> "$NRG.R.pabXIUIM"`,
		},
		{`[WRN] Error applying entries to 'APP > c2-5': store EOF`, `[WRN] Error applying entries to 'orders': store EOF`},
		{`[WRN] Error applying entries to 'APP > c2-5': no message`},
		{"session dyvCtXbP opens /data/a/b", "session bMSkkYPw opens /data/c", "session 7fa2 opens /d1", "session deadbeef opens ./e"},
		{`{"level":"warn","ts":1.5,"msg":"slow","key":"a"}`, `level=WARN msg=slow key=b`, "\x1b[31mslow\x1b[0m"},
		{"\x1b[31mfast\x1b[0m"},
		{`[ERROR] raft: failed: peer="{Voter a}" error="log not found"`, `[ERROR] raft: failed: peer=b error="log not found"`},
		{`[ERROR] raft: failed: peer=b error=EOF`},
	}
	var kinds Kinds
	groupOf := map[uint32]int{0: 0}
	for i, group := range groups {
		for j, line := range group {
			kind := kinds.Of([]byte(line))
			other, seen := groupOf[kind]
			if seen && other != i || !seen && j > 0 {
				t.Errorf("%q has the kind %q", line, kindOf(line))
			}
			groupOf[kind] = i
		}
	}
	line := []byte(groups[1][0])
	if n := testing.AllocsPerRun(10, func() { kinds.Of(line) }); n > 0 {
		t.Errorf("a repeated line costs %v allocations", n)
	}
}
