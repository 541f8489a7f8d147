package image

import (
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/linux"
)

const mostLinks = 40 // in one path, as on Linux

// Lookup returns the type of the file at a path that leads through no link, or 0. A link also has a target.
type Lookup func(name string) (kind uint32, target string)

// Resolve follows the links in an absolute path, and the last one only with follow. No link and no ".." leads above
// the root. With ENOENT, it returns the path as far as it is resolved, and then the rest.
func Resolve(name string, follow bool, look Lookup) (string, linux.Errno) {
	done := "/"
	for links := 0; ; {
		part, rest, hasSlash := strings.Cut(strings.TrimLeft(name, "/"), "/")
		if part == "" {
			return done, 0
		}
		if hasSlash {
			rest = "/" + rest
		}
		next := path.Join(done, part)
		switch kind, target := look(next); {
		case kind == 0:
			return next + rest, linux.ENOENT
		case kind == linux.ModeLink && (follow || hasSlash):
			links++
			if links > mostLinks {
				return next, linux.ELOOP
			}
			if path.IsAbs(target) {
				done = "/"
			}
			name = target + rest
		case kind != linux.ModeDirectory && hasSlash:
			return next, linux.ENOTDIR
		default:
			done, name = next, rest
		}
	}
}

// within reports whether a clean path is one of some folders, or lies below one.
func within(name string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(name+"/", strings.TrimSuffix(folder, "/")+"/") })
}

func isOfKernel(name string) bool { return within(name, "/proc", "/sys", "/dev") }
