package hosted

import (
	"raftsim/internal/engine/linux"
	"raftsim/scenarios/hosted/wasi"
)

// errnos has the numbers that WASI gives to the errors of Linux.
var errnos = [...]wasi.Errno{
	linux.EPERM: 63, linux.ENOENT: 44, linux.EIO: 29, linux.ENXIO: 60, linux.EBADF: 8, linux.EAGAIN: 6, linux.EACCES: 2,
	linux.EBUSY: 10, linux.EEXIST: 20, linux.ENOTDIR: 54, linux.EISDIR: 31, linux.EINVAL: 28, linux.EFBIG: 22,
	linux.ENOSPC: 51, linux.ESPIPE: 70, linux.EMLINK: 34, linux.EPIPE: 64, linux.ENAMETOOLONG: 37, linux.ENOTEMPTY: 55,
	linux.ELOOP: 32, linux.EDESTADDRREQ: 17, linux.EMSGSIZE: 35, linux.ENOPROTOOPT: 50, linux.EOPNOTSUPP: 58,
	linux.EAFNOSUPPORT: 5, linux.EADDRINUSE: 3, linux.EADDRNOTAVAIL: 4, linux.ENETUNREACH: 40, linux.ECONNABORTED: 13,
	linux.ECONNRESET: 15, linux.EISCONN: 30, linux.ENOTCONN: 53, linux.ETIMEDOUT: 73, linux.ECONNREFUSED: 14,
	linux.EHOSTUNREACH: 23, linux.EALREADY: 7, linux.EINPROGRESS: 26,
}

// errno returns an error of Linux as the program knows it.
func errno(e linux.Errno) wasi.Errno {
	if e != 0 && (int(e) >= len(errnos) || errnos[e] == 0) {
		return wasi.ErrIO
	}
	return errnos[e]
}

// counted is errno for a read or a write.
func counted(n int, e linux.Errno) (int, wasi.Errno) { return n, errno(e) }
