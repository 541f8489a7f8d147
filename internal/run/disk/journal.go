package disk

// journal has the changes of names that are not durable yet, in their order. They have numbers,
// from 1 after Reset. A sync of the names covers all changes up to a number.
type journal struct {
	changes []nameChange
	dropped uint64 // number of the last change that was removed from changes
}

// nameChange creates, renames or removes a file. It removes the name from, and gives the file the
// name to. An empty name stands for none.
type nameChange struct {
	from, to string
	node     *node // the file that is created, renamed or removed
}

func (j *journal) reset() {
	clear(j.changes)
	j.changes, j.dropped = j.changes[:0], 0
}

// last returns the number of the newest change.
func (j *journal) last() uint64 { return j.dropped + uint64(len(j.changes)) }

// drop removes the oldest changes.
func (j *journal) drop(count int) {
	left := copy(j.changes, j.changes[count:])
	clear(j.changes[left:])
	j.changes = j.changes[:left]
	j.dropped += uint64(count)
}

// upTo returns how many changes have this number or a lower one.
func (j *journal) upTo(number uint64) int { return int(max(number, j.dropped) - j.dropped) }

// surviving appends, for each change, whether it survives the power loss. A change builds on the
// earlier changes of the same names. If one of them is lost, so is the change. Only if the fate
// names a single survivor, the changes that it builds on survive with it.
//
// So the surviving changes include, for each of them, all earlier ones of the same names. Every
// such set can occur: a directory stores different names in different places. A rename changes two
// names, and survives as a whole or not at all. Cost: O(changes squared).
func surviving(kept []bool, count int, fate subset, buildsOn func(later, earlier int) bool) []bool {
	for i := range count {
		kept = append(kept, fate.holds(int64(i), int64(count)))
	}
	if f, _ := fate.parts(); f == familySurvivor {
		for i := count - 1; i >= 0; i-- {
			for k := 0; kept[i] && k < i; k++ {
				kept[k] = kept[k] || buildsOn(i, k)
			}
		}
	}
	for i := range count {
		for k := 0; kept[i] && k < i; k++ {
			kept[i] = kept[k] || !buildsOn(i, k)
		}
	}
	return kept
}

// buildsOn reports whether c and the earlier change have a name in common.
func (c *nameChange) buildsOn(earlier *nameChange) bool {
	about := func(name string) bool { return name != "" && (name == earlier.from || name == earlier.to) }
	return about(c.from) || about(c.to)
}

// changeNames makes a change of names in the view.
func (d *Disk) changeNames(c nameChange) {
	d.view, _ = d.view.apply(&c)
	d.journal.changes = append(d.journal.changes, c)
}

// commitNames makes the changes up to a number durable.
func (d *Disk) commitNames(number uint64) {
	count, first := d.journal.upTo(number), len(d.durable)
	for i := range count {
		var low int
		d.durable, low = d.durable.apply(&d.journal.changes[i])
		first = min(first, low)
	}
	d.changes.noteNames(first)
	d.journal.drop(count)
}
