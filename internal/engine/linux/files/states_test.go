package files

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/disk"
	"raftsim/sim"
)

// state has the content of each path. That of a directory ends with a slash.
type state map[string]string

// String writes a run of equal bytes as "100a", and zeros as "100_".
func (s state) String() string {
	var text strings.Builder
	for _, path := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintf(&text, " %s=", path)
		for rest := s[path]; rest != ""; {
			after := strings.TrimLeft(rest, rest[:1])
			fmt.Fprintf(&text, "%d%c", len(rest)-len(after), cmp.Or(rest[0], '_'))
			rest = after
		}
	}
	return text.String()
}

// step is one thing that happens to a file system. Each opens and closes its file.
type step struct {
	does        string
	path, to    string
	off, length int64
	fill        byte // of a write
	mode        int  // of fallocate
}

func (s step) bytes() string { return strings.Repeat(string(s.fill), int(s.length)) }

// writeFlags has the steps that write.
var writeFlags = map[string]int{"write": 0, "append": linux.O_APPEND, "rewrite": linux.O_TRUNC}

// pause is longer than two ticks of any kernel.
const pause = 25 * time.Millisecond

// firstFile is in each folder before the first step.
var firstFile = step{does: "write", path: "a", length: 5000, fill: 'A'}

// replay makes steps in a model. Its clock moves only in a pause, because a real disk can be faster than any tick.
type replay struct {
	*machine
	now       int64
	questions []question
	// oldRename syncs the bytes of a file before it replaces another one. That is the promise of ext4.rst.
	oldRename bool
}

// question is a moment at which the model asks what has reached the disk without a sync.
type question struct {
	key     sim.Key
	file    uint64 // number of the inode
	size    int64  // the largest answer
	content string
}

func (r *replay) Asked(k sim.Key, _ sim.Time, size uint64) {
	if k.Purpose() != disk.EarlySize {
		return
	}
	n := r.inodes[slices.IndexFunc(r.inodes, func(n *inode) bool { return n.number == k.Subject().Epoch+1 })]
	content := make([]byte, n.data.Size())
	if _, err := n.data.ReadAt(content, 0); err != nil {
		r.t.Fatalf("%v", err)
	}
	r.questions = append(r.questions, question{key: k, file: n.number, size: int64(size), content: string(content)})
}

func (r *replay) make(s step) linux.Errno {
	switch s.does {
	case "commit", "writeback": // the kernel does these on its own, so the model is not told
		return 0
	case "pause":
		r.now += int64(pause)
		return 0
	case "mkdir":
		return r.Mkdir(nil, s.path, 0o755)
	case "unlink", "rmdir":
		return r.Remove(nil, s.path, s.does == "rmdir")
	case "link":
		return r.Link(nil, s.path, nil, s.to, false)
	case "truncate":
		return r.Truncate(nil, s.path, s.length)
	case "rename":
		n, _ := r.find(nil, s.path, false)
		if replaced, _ := r.find(nil, s.to, false); r.oldRename && n != nil && replaced != nil && n != replaced && n.dirty {
			r.begin(syncing{file: n})
		}
		return r.Rename(nil, s.path, nil, s.to, 0)
	}
	f, errno := r.Open(nil, s.path, s.flags(), 0o644)
	if errno != 0 {
		return errno
	}
	defer f.Close()
	switch s.does {
	case "fsync", "fdatasync":
		return r.fsync(f, s.does == "fdatasync")
	case "fallocate":
		return f.Allocate(s.mode, s.off, s.length)
	}
	_, errno = f.WriteAt([]byte(s.bytes()), s.off)
	return errno
}

func (s step) flags() int {
	if flags, writes := writeFlags[s.does]; writes || s.does == "fallocate" {
		return linux.O_WRONLY | linux.O_CREAT | flags
	}
	return linux.O_RDONLY
}

// history is a model and the steps that lead to a power loss.
type history struct {
	t         fataler
	model     Model
	steps     []step
	oldRename bool
}

func (h history) replay(faults []sim.Disturbance, listens bool) *replay {
	r := &replay{machine: newMachine(h.t, h.model, faults...), oldRename: h.oldRename}
	if listens {
		if err := r.fates.Reset(sim.FatesConfig{Vocabulary: vocabulary, Overrides: faults, CheckOnce: true, Subjects: r}); err != nil {
			h.t.Fatalf("%v", err)
		}
	}
	r.config.Now = func() int64 { return r.now }
	r.must(r.Put(firstFile.path, []byte(firstFile.bytes()), 0o644))
	for _, s := range h.steps {
		r.must(r.make(s))
	}
	return r
}

func (r *replay) losePower() state {
	r.disk.PowerLoss()
	return r.state()
}

func (r *replay) state() state {
	found := state{"/": ""}
	keeper{r.FS}.List(func(path string, f disk.Sparse) {
		content := make([]byte, f.Size())
		if _, err := f.ReadAt(content, 0); err != nil {
			r.t.Fatalf("%v", err)
		}
		found[path] = string(content)
	})
	return found
}

// allows searches faults with which a power loss leaves a state. The search only proposes them, and a run of the
// model decides. So a mistake in the search can refuse a state, but cannot accept one.
func (h history) allows(want state) bool {
	changes := int64(len(h.replay(nil, false).journal))
	for kept := range changes + 1 {
		faults := []sim.Disturbance{fault(disk.Names, 0, disk.LandedValue(kept, changes))}
		r := h.replay(faults, true)
		calm := r.losePower()
		if !maps.EqualFunc(calm, want, func(_, _ string) bool { return true }) {
			continue
		}
		seen := make(map[uint64]bool)
		for _, path := range slices.Sorted(maps.Keys(want)) {
			file, _ := r.Stat(nil, path, false)
			if calm[path] == want[path] || seen[file.Inode] {
				continue
			}
			seen[file.Inode] = true
			questions := slices.DeleteFunc(slices.Clone(r.questions), func(q question) bool { return q.file != file.Inode })
			for sizes := range len(questions) + 1 {
				if more := slices.Concat(faults, answers(questions, sizes, want[path])); h.replay(more, false).losePower()[path] == want[path] {
					faults = more
					break
				}
			}
		}
		if maps.Equal(h.replay(faults, false).losePower(), want) {
			return true
		}
	}
	return false
}

// answers returns faults that bring a file near to a content. They write each page whenever it fits that content.
// They write the size at the first questions: as much as the content has, or all if a truncation follows.
func answers(questions []question, sizes int, want string) (faults []sim.Disturbance) {
	size := int64(len(want))
	for i, q := range questions {
		if i < sizes {
			back := int64(0)
			if q.size > size && !slices.ContainsFunc(questions[i:sizes], func(later question) bool { return len(later.content) <= len(want) }) {
				back = (q.size+BlockSize-1)/BlockSize - size/BlockSize
			}
			faults = append(faults, sim.Disturbance{Key: q.key, Value: sim.Value{N: 1 + back}})
		}
		content, mask := q.content+strings.Repeat("\x00", len(want)), uint64(0)
		for from := int64(0); from < size; from += BlockSize {
			if to := min(from+BlockSize, size); content[from:to] == want[from:to] {
				mask |= 1 << (from / BlockSize)
			}
		}
		if mask != 0 {
			faults = append(faults, sim.Disturbance{Key: q.key.WithPurpose(disk.EarlyPages), Value: disk.KeepMask(mask)})
		}
	}
	return faults
}
