package checker

import "strconv"

// disjointQuorums reports whether two configurations have quorums without a common member. A quorum
// is a majority of the voters and, in a joint configuration, also a majority of the outgoing
// voters.
//
// Two majorities of one set always overlap. Majorities of two sets overlap if the sets share enough
// members, which is so for every correct change. Otherwise disjointQuorums counts the members by
// the sets that they are in, and tries every way to divide the shared members between the two
// quorums. After maxDeals tries it gives up and returns false.
func (b *configurationBook) disjointQuorums(one, other uint32) bool {
	x, y := b.kept[one], b.kept[other]
	mine, others := [2][]uint64{b.ids(x.voters), b.ids(x.outgoing)}, [2][]uint64{b.ids(y.voters), b.ids(y.outgoing)}
	for _, a := range mine {
		for _, z := range others {
			if alwaysOverlap(a, z) {
				return false
			}
		}
	}
	var d deal
	d.count(mine, others)
	return d.possible(0)
}

// alwaysOverlap reports whether every majority of one set overlaps every majority of the other. The
// sets are in ascending order.
func alwaysOverlap(a, b []uint64) bool {
	shared := 0
	for i, j := 0, 0; i < len(a) && j < len(b); {
		switch {
		case a[i] < b[j]:
			i++
		case a[i] > b[j]:
			j++
		default:
			shared, i, j = shared+1, i+1, j+1
		}
	}
	if shared == 0 {
		return false
	}
	// A majority first takes the members that are only in its own set. The others must come from
	// the shared ones.
	return max(0, majority(len(a))-(len(a)-shared))+max(0, majority(len(b))-(len(b)-shared)) > shared
}

func majority(n int) int { return n/2 + 1 }

const maxDeals = 1 << 16

// deal looks for a way to divide the members between two configurations such that both have a
// quorum.
type deal struct {
	classes [9]dealClass // members in sets of both configurations, by the sets that they are in
	// Members still missing in: voters and outgoing of one, voters and outgoing of the other.
	need  [4]int
	deals int
}

type dealClass struct {
	sets  [4]bool
	count int
}

// count fills d. Members of only one configuration go to that one at once.
func (d *deal) count(mine, others [2][]uint64) {
	sets := [4][]uint64{mine[0], mine[1], others[0], others[1]}
	for i, set := range sets {
		if len(set) > 0 {
			d.need[i] = majority(len(set))
		}
	}
	seen := [4]int{}
	for {
		id, left := ^uint64(0), false
		for i, set := range sets {
			if seen[i] < len(set) && set[seen[i]] <= id {
				id, left = set[seen[i]], true
			}
		}
		if !left {
			return
		}
		var in [4]bool
		for i, set := range sets {
			for seen[i] < len(set) && set[seen[i]] == id {
				in[i] = true
				seen[i]++
			}
		}
		if (in[0] || in[1]) && (in[2] || in[3]) {
			class := 3*(pattern(in[0], in[1])-1) + pattern(in[2], in[3]) - 1
			d.classes[class].sets = in
			d.classes[class].count++
			continue
		}
		d.give(in, 1)
	}
}

func pattern(a, b bool) int {
	switch {
	case a && b:
		return 3
	case b:
		return 2
	}
	return 1
}

func (d *deal) give(in [4]bool, n int) {
	for i := range in {
		if in[i] {
			d.need[i] -= n
		}
	}
}

// possible reports whether the classes from first on can be divided so that all sets have enough
// members.
func (d *deal) possible(first int) bool {
	if first == len(d.classes) {
		return max(d.need[0], d.need[1], d.need[2], d.need[3]) <= 0
	}
	class := d.classes[first]
	ours, theirs := class.sets, class.sets
	ours[2], ours[3], theirs[0], theirs[1] = false, false, false, false
	for n := 0; n <= class.count; n++ {
		if d.deals++; d.deals > maxDeals {
			return false
		}
		d.give(ours, n)
		d.give(theirs, class.count-n)
		found := d.possible(first + 1)
		d.give(ours, -n)
		d.give(theirs, n-class.count)
		if found {
			return true
		}
	}
	return false
}

// text describes a configuration: "{1 2 3}", or "{1 2 3}+{1 2 4}" if it is joint. "/{5}" follows
// for learners, ">{2}" for servers that become learners, and "auto" if the leader leaves the joint
// configuration by itself.
func (b *configurationBook) text(at uint32) string {
	m := b.kept[at]
	line := b.appendSet(nil, b.ids(m.voters))
	if m.outgoing.count > 0 {
		line = b.appendSet(append(line, '+'), b.ids(m.outgoing))
	}
	if m.learners.count > 0 {
		line = b.appendSet(append(line, '/'), b.ids(m.learners))
	}
	if m.next.count > 0 {
		line = b.appendSet(append(line, '>'), b.ids(m.next))
	}
	if m.auto {
		line = append(line, " auto"...)
	}
	return string(line)
}

func (b *configurationBook) appendSet(line []byte, ids []uint64) []byte {
	line = append(line, '{')
	for i, id := range ids {
		if i > 0 {
			line = append(line, ' ')
		}
		if b.name != nil {
			line = append(line, b.name(id)...)
		} else {
			line = strconv.AppendUint(line, id, 10)
		}
	}
	return append(line, '}')
}
