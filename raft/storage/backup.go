package storage

import (
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"raftsim/raft"
	"raftsim/raft/vfs"
)

// Backup is the result of FindBackup.
type Backup struct {
	File string       // name of the newest valid snapshot of the member; "" if there is none
	Last raft.EntryID // the last entry in it
	Lost raft.EntryID // the last entry of a newer snapshot that is damaged; zero if none is known
	// Unusable has an error with the name of each file that may be a newer backup: it is damaged, it
	// cannot be read, it is a snapshot of another member, or it is an archive beside a valid snapshot.
	Unusable []error
}

// errOtherFile says that a file does not end like a snapshot.
var errOtherFile = errors.New("not a snapshot")

// FindBackup finds the newest valid snapshot of a member among copies of snapshot files. It knows
// them by their content, so they can have any names, and other files can be beside them. It changes
// nothing. It returns an error if a snapshot cannot be read, because the next try may succeed.
func FindBackup(fsys vfs.FS, member uint64) (b Backup, err error) {
	names, err := fsys.List()
	if err != nil {
		return b, fmt.Errorf("storage: look for a backup: %w", err)
	}
	var copies []Backup
	var archives []error
	for _, name := range names {
		index, term, _ := ParseSnapshotName(name)
		named := strings.HasSuffix(strings.ToLower(name), snapshotEnding)
		switch last, err := claimedEntry(fsys, name); {
		case err == nil:
			if byName := (raft.EntryID{Index: index, Term: term}); byName.NewerThan(last) && verifyCopy(fsys, name, member, last) != nil {
				last = byName // damage of the footer must not make the file look older
			}
			copies = append(copies, Backup{File: name, Last: last})
		case err == errOtherFile && named: // its end may be cut off
			copies = append(copies, Backup{File: name, Last: raft.EntryID{Index: index, Term: term}})
		case err == errOtherFile && isArchive(name):
			archives = append(archives, fmt.Errorf("storage: %q is an archive: unpack it if it has a newer backup", name))
		case err == errOtherFile:
		case named && !errors.As(err, new(*CorruptError)):
			return Backup{}, err
		default:
			b.Unusable = append(b.Unusable, err)
		}
	}
	slices.SortStableFunc(copies, func(x, y Backup) int { return newestFirst(x.Last, y.Last) })
	for _, c := range copies {
		var damage *CorruptError
		switch err := verifyCopy(fsys, c.File, member, c.Last); {
		case err == nil:
			if b.File, b.Last = c.File, c.Last; !b.Lost.NewerThan(b.Last) {
				b.Lost = raft.EntryID{}
			}
			b.Unusable = append(b.Unusable, archives...)
			return b, nil
		case !errors.As(err, &damage):
			return Backup{}, err
		}
		// A damaged footer can claim any entry. Only the name that a server gave the file is certain.
		if c.File == SnapshotName(c.Last.Index, c.Last.Term) && c.Last.NewerThan(b.Lost) {
			b.Lost = c.Last
		}
		b.Unusable = append(b.Unusable, damage)
	}
	return b, nil
}

func isArchive(name string) bool {
	ending := strings.ToLower(name[strings.LastIndexByte(name, '.')+1:])
	return slices.Contains([]string{"gz", "tgz", "bz2", "xz", "zst", "lz4", "zip", "7z", "tar"}, ending)
}

// newestFirst orders the last entries of snapshots. An unknown one may be the newest.
func newestFirst(x, y raft.EntryID) int {
	switch {
	case x == y:
		return 0
	case x == raft.EntryID{}, y != raft.EntryID{} && x.NewerThan(y):
		return -1
	}
	return 1
}

// claimedEntry returns the last entry that the footer of a file names. It does not check the
// footer's checksum.
func claimedEntry(fsys vfs.FS, name string) (last raft.EntryID, err error) {
	f, err := fsys.Open(name)
	if err != nil {
		return last, fmt.Errorf("storage: look for a backup: %w", err)
	}
	defer f.Close() // nothing was written
	size, err := f.Size()
	if err != nil {
		return last, fmt.Errorf("storage: read %q: %w", name, err)
	}
	if size < snapMeta+snapTail {
		return last, errOtherFile
	}
	var tail [snapTail]byte
	if err := readSound(f, name, tail[:], size-snapTail); err != nil {
		return last, err
	}
	if string(tail[8:]) != snapMagic {
		return last, errOtherFile
	}
	data := size - int64(le.Uint32(tail[:]))
	at := data + 4*((data+snapBlock-1)/snapBlock)
	if data < 0 || at+snapMeta > size {
		return last, corrupt(name, size-snapTail, "no footer")
	}
	var meta [snapMeta]byte
	err = readSound(f, name, meta[:], at)
	return raft.EntryID{Index: le.Uint64(meta[8:]), Term: le.Uint64(meta[16:])}, err
}

// verifyCopy checks all checksums of a snapshot file that can have any name.
func verifyCopy(fsys vfs.FS, name string, member uint64, last raft.EntryID) error {
	f, err := fsys.Open(name)
	if err != nil {
		return fmt.Errorf("storage: read a snapshot: %w", err)
	}
	defer f.Close() // nothing was written
	table := crc32.MakeTable(crc32.Castagnoli)
	meta, blocks, err := readFooter(f, name, member, last, table)
	buf := make([]byte, snapBlock)
	for n := 0; n < len(blocks) && err == nil; n++ {
		_, err = readBlock(f, name, &meta, blocks, uint64(n), table, buf)
	}
	return err
}
