//go:build darwin || dragonfly || freebsd || illumos || linux || netbsd || openbsd

package cache

import (
	"os"
	"syscall"
)

// lock waits until no other process has the lock. The system takes it back when the process ends.
func lock(name string) (unlock func(), err error) { return flock(name, syscall.LOCK_EX) }

// share takes a lock that other processes can have too.
func share(name string) (unlock func(), err error) { return flock(name, syscall.LOCK_SH) }

// isShared reports whether a process has the lock of share.
func isShared(name string) bool {
	unlock, err := flock(name, syscall.LOCK_EX|syscall.LOCK_NB)
	if err == nil {
		unlock()
	}
	return err == syscall.EWOULDBLOCK
}

func flock(name string, how int) (unlock func(), err error) {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	for {
		if err = syscall.Flock(int(f.Fd()), how); err != syscall.EINTR {
			break
		}
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return func() { f.Close() }, nil
}
