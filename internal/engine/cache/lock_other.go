//go:build !(darwin || dragonfly || freebsd || illumos || linux || netbsd || openbsd)

package cache

import "errors"

// lock is not supported here, so Use deletes nothing.
func lock(string) (unlock func(), err error) { return nil, errors.ErrUnsupported }

func share(string) (unlock func(), err error) { return nil, errors.ErrUnsupported }

func isShared(string) bool { return false }
