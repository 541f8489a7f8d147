package txn

// independentParts divides candidates into parts that share no key, and keeps their order. The history is legal if each
// part is: real time never ties two parts together (Herlihy and Wing, 1990, on locality). Sessions do, so at their
// levels the parts also share no client.
func (c *check) independentParts(all []candidate) (parts [][]candidate) {
	sets := newDisjointSets(len(all))
	lastOfKey, lastOfClient := nones(len(c.keys)), map[int]int32{}
	for i := range int32(len(all)) {
		for _, s := range all[i].steps() {
			if last := lastOfKey[s.key]; last != none {
				sets.join(last, i)
			}
			lastOfKey[s.key] = i
		}
		client := c.txns[all[i].txn].client
		if last, ok := lastOfClient[client]; ok && c.level.Sessions() {
			sets.join(last, i)
		}
		lastOfClient[client] = i
	}
	partOfRoot := nones(len(all))
	for i, t := range all {
		root := sets.root(int32(i))
		if partOfRoot[root] == none {
			partOfRoot[root] = int32(len(parts))
			parts = append(parts, nil)
		}
		parts[partOfRoot[root]] = append(parts[partOfRoot[root]], t)
	}
	return parts
}

// disjointSets has the parent of each element. The root of a set is its own parent.
type disjointSets []int32

func newDisjointSets(elements int) disjointSets {
	parents := make(disjointSets, elements)
	for i := range parents {
		parents[i] = int32(i)
	}
	return parents
}

func (d disjointSets) root(i int32) int32 {
	for d[i] != i {
		d[i] = d[d[i]]
		i = d[i]
	}
	return i
}

func (d disjointSets) join(a, b int32) { d[d.root(b)] = d.root(a) }
