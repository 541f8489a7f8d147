package grid

import "strings"

// permits has the cells that pass in spite of their bug.
var permits = []struct {
	bug    string
	setups string // the beginning of their names; the whole name if it does not end in "-"
	reason string
}{
	{bug: "old-read", setups: "monotonic-", reason: "the reads are old, but never go back"},
	{bug: "old-read", setups: "stale-", reason: "a read may return any value that its key has had"},
	{bug: "read-goes-back", setups: "stale-", reason: "a read may return any value that its key has had"},
	{bug: "exit", setups: "may-exit", reason: "true accepts each exit without a panic"},
	{bug: "recovered-panic", setups: "may-recover", reason: "true accepts each recovered panic except a runtime error"},
	{bug: "refused-write", setups: "error", reason: "the file says that such a write may have taken effect"},
}

// whyPasses returns why a cell must pass, or "" if it must fail.
func (c cell) whyPasses() string {
	if c.bug.name == noBug.name {
		return "it has no bug that is not listed"
	}
	for _, p := range permits {
		if p.bug == c.bug.name && (p.setups == c.name || strings.HasSuffix(p.setups, "-") && strings.HasPrefix(c.name, p.setups)) {
			return p.reason
		}
	}
	return ""
}

// sameHarm has the bugs that the entries of another bug cover, because an entry names a harm and not its cause. Whether a
// campaign with both bugs passes depends on its rarer marks. So these cells show that the two bugs have one name.
var sameHarm = []struct{ bug, known, harm string }{
	{bug: "old-read", known: "read-goes-back", harm: "a read returns an old value"},
	{bug: "read-goes-back", known: "old-read", harm: "a read returns an old value"},
	{bug: "unsynced", known: "loses-all", harm: "a power loss takes a write"},
}

// sharedHarm returns the harm that both bugs of a cell do, or "".
func (c cell) sharedHarm() string {
	for _, s := range sameHarm {
		if c.known != nil && s.bug == c.bug.name && s.known == c.known.name {
			return s.harm
		}
	}
	return ""
}
