package explain

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker"
)

// conflict is a few reads and writes of one key that no order explains.
type conflict struct {
	operations []operationID // the read with the wrong answer is the first
	why        string
}

// access is a read or a write of a key.
type access struct {
	*checker.Account
	key, value string
	values     []any // the elements of value, if it is a list; else only value
	empty      bool  // the read found no value, or the write is a delete
}

func (a *access) id() operationID { return idOf(a.Client, a.Seq) }

// leaves returns the value that a write, a cas or an append puts into its key, or nil.
func (a *access) leaves() any {
	if a.Verb == "read" || len(a.values) == 0 {
		return nil
	}
	return a.values[len(a.values)-1]
}

// before reports whether a had ended when b began.
func (a *access) before(b *access) bool { return a.Return > 0 && a.Return < b.Call }

// contradiction looks for a read that contradicts a few other operations. It returns nil if it finds
// none. named has the operations that the judge names, with the wrong answer first; it may be empty.
//
// If no two writes of a key have the same value, a write and the reads of its value form a group, and no
// other operation takes effect within a group. Two groups contradict each other if each has an operation
// that ends before one of the other begins.
func contradiction(accounts []checker.Account, named []operationID) *conflict {
	byKey, mixed := make(map[string][]*access), make(map[string]bool)
	changes := make(map[string][]*access) // by key, with those that failed
	var reads []*access
	for i := range accounts {
		a := &accounts[i]
		one := accessOf(a)
		if one != nil && a.Verb != "read" {
			changes[one.key] = append(changes[one.key], one)
		}
		switch {
		case a.IsTransaction():
			return nil
		case a.Failed:
		case one == nil:
			return nil // not a map of keys
		case a.Verb == "write" && !one.empty:
			byKey[one.key] = append(byKey[one.key], one)
		case a.Verb != "read":
			mixed[one.key] = true
		case a.Return > 0 && !a.Weak:
			byKey[one.key] = append(byKey[one.key], one)
			if len(named) == 0 || one.id() == named[0] {
				reads = append(reads, one)
			}
		}
	}
	slices.SortFunc(reads, func(a, b *access) int { return cmp.Compare(a.Return, b.Return) })
	for _, read := range reads {
		if source := failedSource(read, changes[read.key]); source != nil {
			return found(fmt.Sprintf("%v reads the value of %v, which its client had counted as without effect.", read.id(), source.id()), read, source)
		}
		if found := afterDelete(read, changes[read.key]); found != nil {
			return found
		}
		if mixed[read.key] {
			continue
		}
		if found := against(read, byKey[read.key], changes[read.key]); found != nil {
			return found
		}
	}
	return nil
}

// accessOf returns nil for an operation that is not one on a map of keys.
func accessOf(a *checker.Account) *access {
	pair, _ := a.Answer.([]any)
	if len(pair) != 2 {
		return nil
	}
	values, isList := pair[1].([]any)
	if !isList && pair[1] != nil {
		values = pair[1:]
	}
	return &access{Account: a, key: fmt.Sprint(pair[0]), value: fmt.Sprint(pair[1]), values: values, empty: pair[1] == nil}
}

// failedSource returns a change without effect whose value a read shows, and that no other change has written; or nil.
func failedSource(read *access, changes []*access) *access {
	for _, a := range changes {
		if !a.Failed || a.leaves() == nil {
			continue
		}
		same := func(value any) bool { return fmt.Sprint(value) == fmt.Sprint(a.leaves()) }
		if slices.ContainsFunc(read.values, same) && !slices.ContainsFunc(changes, func(b *access) bool { return !b.Failed && same(b.leaves()) }) {
			return a
		}
	}
	return nil
}

// failedDelete returns the last delete without effect that can lie between a write and a read, or nil.
func failedDelete(write, read *access, changes []*access) *access {
	for _, a := range slices.Backward(changes) {
		if a.Failed && a.Verb == "write" && a.empty && !a.before(write) && !read.before(a) {
			return a
		}
	}
	return nil
}

// afterDelete returns the conflict of a read whose value a delete had removed, or nil.
func afterDelete(read *access, changes []*access) *conflict {
	var source *access
	for _, a := range changes {
		writesValue := !a.Failed && !read.empty && fmt.Sprint(a.leaves()) == read.value
		if a.Verb != "write" && a.Verb != "cas" || writesValue && source != nil { // then the value can have another source
			return nil
		}
		if writesValue {
			source = a
		}
	}
	for _, a := range slices.Backward(changes) {
		isDelete := a.Verb == "write" && a.empty && !a.Failed
		if isDelete && source != nil && source.before(a) && a.before(read) {
			return found(fmt.Sprintf("The delete %v had ended before %v began, but %[2]v reads the older value of %v, which had ended before %[1]v began.",
				a.id(), read.id(), source.id()), read, a, source)
		}
	}
	return nil
}

// against returns what contradicts a read among the accesses of its key, or nil.
func against(read *access, all, changes []*access) *conflict {
	writes, lastBegun := make(map[string]*access), make(map[string]*access) // by value
	var firstEnded *access                                                  // in the group of the read
	for _, a := range all {
		if last := lastBegun[a.value]; last == nil || a.Call > last.Call && a.Return > 0 && a.Return < read.Return {
			lastBegun[a.value] = a
		}
		if a.Verb == "write" {
			if writes[a.value] != nil {
				return nil
			}
			writes[a.value] = a
		}
		if a.value == read.value && a.Return > 0 && (firstEnded == nil || a.Return < firstEnded.Return) {
			firstEnded = a
		}
	}
	source := writes[read.value]
	switch {
	case source == nil && !read.empty:
		return found(fmt.Sprintf("%v reads a value that no client wrote to %s.", read.id(), read.key), read)
	case source != nil && read.before(source):
		return found(fmt.Sprintf("%v reads the value of %v, which began only later.", read.id(), source.id()), read, source)
	}
	// A write that the read misses says most, and the newest one keeps the story short.
	for _, verb := range [...]string{"write", "read"} {
		for _, newer := range slices.Backward(all) {
			its := writes[newer.value]
			if newer.Verb != verb || newer.value == read.value || !newer.before(read) || its == nil {
				continue
			}
			text := fmt.Sprintf("The write %v had ended before %v began", newer.id(), read.id())
			if newer != its {
				text = fmt.Sprintf("%v had read the value of %v before %v began", newer.id(), its.id(), read.id())
			}
			if deleted := failedDelete(its, read, changes); read.empty && deleted != nil {
				return found(fmt.Sprintf("%s, but %v finds no value. The client had counted the delete %v as without effect.", text, read.id(), deleted.id()),
					read, newer, its, deleted)
			}
			if read.empty {
				return found(fmt.Sprintf("%s, but %v finds no value.", text, read.id()), read, newer, its)
			}
			// The value of the read is the older one if it was there before an operation with the other value began.
			for _, later := range [...]*access{its, newer, lastBegun[newer.value]} {
				switch {
				case source.before(later):
					return found(fmt.Sprintf("%s, but %v reads the older value of %v, which had ended before %v began.",
						text, read.id(), source.id(), later.id()), read, newer, its, source, later)
				case firstEnded.before(later):
					return found(fmt.Sprintf("%s, but %v reads the older value of %v, which %v had read before %v began.",
						text, read.id(), source.id(), firstEnded.id(), later.id()), read, newer, its, source, later, firstEnded)
				}
			}
		}
	}
	return nil
}

func found(why string, all ...*access) *conflict {
	c := &conflict{why: why}
	for _, a := range all {
		if !slices.Contains(c.operations, a.id()) {
			c.operations = append(c.operations, a.id())
		}
	}
	return c
}
