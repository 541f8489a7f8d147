package disk

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// PowerLossTold is PowerLoss, and calls tell for each name that processes find changed afterwards, in the
// order of the names. It copies all files.
//
// path returns a name as the program knows it, and may be nil. had and has are the sizes before and
// after, or -1 if the name does not exist. damaged is the number of bytes that both have and that differ.
// text says what happened, with the machine as its subject.
func (d *Disk) PowerLossTold(path func(name string) string, tell func(file, text string, had, has, damaged int)) {
	d.comparePowerLoss(path, func(l Loss) { tell(l.File, l.Text, l.Had, l.Has, l.Damaged) })
}

// comparison has the names before and after a power loss, and the files before it.
type comparison struct {
	old, now names
	files    map[*node]oldFile
	path     func(name string) string
}

type oldFile struct {
	version
	durable []byte
	past    past
	syncing bool
	forgot  bool // after a failed sync, the durable bytes may have a gap
}

// comparePowerLoss cuts the power, and reports each name that has changed.
func (d *Disk) comparePowerLoss(path func(name string) string, report func(Loss)) {
	if path == nil {
		path = func(name string) string { return name }
	}
	c := comparison{old: d.listing(), files: map[*node]oldFile{}, path: path}
	var all []string
	for _, e := range c.old {
		f := oldFile{version: e.node.version(), past: e.node.past, syncing: d.isSyncing(e.node), forgot: e.node.forgot}
		f.data, f.durable = slices.Clone(f.data), slices.Clone(e.node.durable)
		c.files[e.node] = f
		all = append(all, e.name)
	}
	d.losePower()
	c.now = d.listing()
	for _, e := range c.now {
		all = append(all, e.name)
	}
	slices.Sort(all)
	for _, name := range slices.Compact(all) {
		if l, changed := c.lossOf(name); changed {
			report(l)
		}
	}
	for _, e := range c.now {
		e.node.past.forget(differenceOf(c.files[e.node].version, e.node.version()).lost)
	}
}

func (c *comparison) lossOf(name string) (l Loss, changed bool) {
	before, after := c.old.node(name), c.now.node(name)
	old, now := c.files[before], after.version()
	if before == nil {
		old = oldFile{version: before.version(), past: past{synced: Never}}
	}
	diff := differenceOf(old.version, now)
	l = Loss{File: c.path(name), Had: int(old.size), Has: int(now.size), Damaged: diff.count}
	switch {
	case before != after:
		l.Text = c.nameText(name, l.Had, l.Has)
		l.Undone = c.undone(name)
	case diff.count > 0 || l.Had != l.Has:
		l.Text = diff.text(l.File, l.Had, l.Has)
		l.Reverted = diff.count > 0 && !old.forgot && bytes.Equal(old.durable, now.data)
	default:
		return l, false
	}
	if before != after && c.now.holds(before) {
		now = before.version()
		diff = differenceOf(old.version, now)
		if len(diff.lost) > 0 {
			l.Text += "; it also " + diff.text(c.path(c.now.nameOf(before, nil)), l.Had, int(now.size))
		}
	}
	if len(diff.lost) > 0 {
		l.Lost = Span{From: diff.lost[0].from, To: diff.lost[len(diff.lost)-1].to}
	}
	l.Before, l.After = old.data, now.data
	l.Times = old.past.timesOf(diff.lost)
	l.Syncing = old.syncing
	if then := old.past.pathAt(l.FirstWrite); then != "" && then != name {
		l.WrittenAs = c.path(then)
	}
	return l, true
}

// undone returns Loss.Undone for a name that has changed.
func (c *comparison) undone(name string) []string {
	before, after := c.old.node(name), c.now.node(name)
	from, to := c.now.nameOf(before, c.old), c.old.nameOf(after, c.now)
	switch {
	case from != "":
		return []string{"rename", c.path(from), c.path(name)}
	case to != "":
		return []string{"rename", c.path(name), c.path(to)}
	case before == nil:
		return []string{"unlink", c.path(name)}
	}
	return []string{"name", c.path(name)}
}

// nameText says why a name is gone, is back, or belongs to another file.
func (c *comparison) nameText(name string, had, has int) string {
	file, before, after := c.path(name), c.old.node(name), c.now.node(name)
	switch parent := parentOf(name); {
	case before == nil:
		undone := "its removal"
		if other := c.old.nameOf(after, c.now); other != "" {
			undone = "the rename to " + c.path(other)
		}
		return fmt.Sprintf("has %s%s again: %s is undone, because its directory was not synced", file, sizeText(has), undone)
	case after != nil:
		return fmt.Sprintf("has an older %s again, of %s in place of %d: its directory was not synced after the file was replaced",
			file, bytesText(has), had)
	case c.old.node(parent) != c.now.node(parent):
		return fmt.Sprintf("loses %s%s together with its directory", file, sizeText(had))
	}
	if other := c.now.nameOf(before, c.old); other != "" {
		return fmt.Sprintf("loses the name %s: the rename from %s is undone, because its directory was not synced", file, c.path(other))
	}
	return fmt.Sprintf("loses %s%s: its directory was not synced after it got this name", file, sizeText(had))
}

// parentOf returns the directory in a path of a Keeper, with its slash. A flat name has none.
func parentOf(path string) string {
	return path[:strings.LastIndexByte(strings.TrimSuffix(path, "/"), '/')+1]
}

// node returns the file with a name, or nil.
func (s names) node(name string) *node {
	if i, ok := s.find(name); ok {
		return s[i].node
	}
	return nil
}

// nameOf returns a name that a file has in s and not in other, or "".
func (s names) nameOf(n *node, other names) string {
	if i := slices.IndexFunc(s, func(e nameEntry) bool { return e.node == n && other.node(e.name) != n }); i >= 0 {
		return s[i].name
	}
	return ""
}

// text says how the content of a file has changed.
func (d difference) text(file string, had, has int) string {
	switch {
	case d.count > 0:
		found, size := "old data or garbage", fmt.Sprintf("its size stays %s", bytesText(has))
		if d.zeros {
			found = "zeros"
		}
		if had != has {
			size = fmt.Sprintf("its size goes from %d to %s", had, bytesText(has))
		}
		return fmt.Sprintf("has %s in %s of %s, from offset %d on, where a write was not synced; %s", found, bytesText(d.count), file, d.lost[0].from, size)
	case has > had:
		return fmt.Sprintf("has the last %s of %s again: the truncation to %s was not synced", bytesText(has-had), file, bytesText(had))
	case had-has == 1:
		return fmt.Sprintf("loses the last byte of %s, which was written but not synced", file)
	case has == 0:
		return fmt.Sprintf("loses all %d bytes of %s, which were written but not synced; the file is empty", had, file)
	}
	return fmt.Sprintf("loses the last %d bytes of %s, which were written but not synced", had-has, file)
}

func bytesText(n int) string {
	if n == 1 {
		return "1 byte"
	}
	return fmt.Sprintf("%d bytes", n)
}

// sizeText returns " (42 bytes)", and nothing for an empty file.
func sizeText(size int) string {
	if size == 0 {
		return ""
	}
	return " (" + bytesText(size) + ")"
}
