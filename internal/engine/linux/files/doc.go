// Package files is the file system of one simulated machine: directories, files, links, locks and mappings, with
// the results and error numbers of Linux. It keeps the names itself, and stores the bytes on a disk of package
// disk. So all faults of that disk apply, except Freeze: Config.Moment takes its place. Holes and preallocated
// zeros cost neither time nor memory.
//
// The end of a process takes nothing that it has written. A power loss takes what the Model allows, and the
// fates of the disk choose among that. Without a fault it takes all that it may.
//
// # In both models
//
//   - A completed fsync or fdatasync keeps the bytes and the size of its file. A write with O_SYNC or O_DSYNC,
//     and msync, keep the size and only the pages of their own range. sync and syncfs keep everything. [1, 2]
//   - Of the other writes, any sectors may survive, in any order, with the old or the new size. [4]
//   - The kernel may write a page or a size at any time (disk.EarlyPages, disk.EarlySize). So each can survive as
//     it was at some time since the last sync. A size can also end with a page, or with a range of fallocate. A
//     truncation that is lost may still have cleared the rest of its last page. [8]
//   - A rename survives as a whole or not at all, and also without the bytes of its file. Changes of one name
//     survive in their order. [4, 8]
//   - A failed sync drops the bytes that it covered. Processes still read them, and the next sync succeeds
//     without them, unless a later write has touched their page of 4096 bytes. [6]
//
// # POSIX
//
// POSIX promises little about a power loss. This model keeps only what the manual of fsync promises.
//
//   - A new name, a rename or a removal is durable after a sync of its own directory. A sync of the file, or of
//     another directory, does not keep it. A rename needs a sync of either of its directories. [1]
//   - A file is lost with its directory, if the name of that directory is not durable.
//   - Changes of different names survive in any order. [4]
//   - A sector may survive in part. Where a file grew, lost data may read as garbage or as another file. [4]
//   - On a full disk, any write can fail, as on file systems that never write in place.
//
// # Ext4
//
// This is ext4 with its default options: data=ordered, delalloc, auto_da_alloc, dioread_nolock, barriers, and
// no fast_commit.
//
//   - Changes of names are in one journal, and survive in their order, across all directories. [3, 4]
//   - fsync of a file or a directory commits the journal up to its last change. So it keeps the name of a new
//     file, and the directories above it. fdatasync commits the journal only up to the last change of the
//     file's size or blocks, or its creation. An overwrite counts for fsync only if it changes the time of the
//     file, which moves in steps of 10 ms. [5, 8]
//   - A rename that replaces a file starts to write the new one, and that can fail as a sync does. But since
//     Linux 5.6 the journal does not wait for these bytes, although [3] says so. The file then has zeros, or it
//     is empty if it was preallocated. [8]
//   - A sector survives as a whole or not at all. That is a promise of the device. Lost data reads as zeros or
//     as the old bytes, never as another file, nor as bytes that a surviving truncation removed. [3]
//   - On a full disk, a write below the size of a file succeeds. So preallocation protects a log. [7]
//
// The real ext4 often keeps more: it commits the journal every 5 seconds, writes old bytes by itself, and
// commits all changes of a transaction at once, sizes included. Here time alone makes nothing durable.
//
// # Limits
//
// All processes have one user, and no file changes its owner. A power loss does not undo a change of a mode or
// a time. A file has one time, that of its last change. It can have 16 TiB, of which 1 GiB may be written. There
// are no extended attributes, devices, named pipes, O_TMPFILE or RENAME_EXCHANGE. O_DIRECT changes nothing.
// A Notifier hears that a file or a directory is gone when it has no name and no open description. Linux can be
// earlier for a file with several links, and later for a directory in which a removed file is open.
//
// # Sources
//
//  1. fsync(2) of Linux.
//  2. open(2), msync(2) and sync(2) of Linux.
//  3. Documentation/admin-guide/ext4.rst of Linux: data=ordered, auto_da_alloc, commit.
//  4. Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014.
//  5. ext4_sync_file in fs/ext4/fsync.c of Linux.
//  6. Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020.
//  7. fallocate(2) of Linux.
//  8. Copies of a real ext4 on a loop device: TestAllowsWhatExt4Leaves, which .ci/nightly ext4 runs.
package files
