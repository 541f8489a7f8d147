package image

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// needless has files that the C library tries and does well without, and folders with the state of a real machine.
var needless = strings.Fields(`/etc/ld.so.cache /etc/ld.so.preload /etc/localtime /etc/timezone /etc/nsswitch.conf
	/etc/resolv.conf /etc/host.conf /etc/gai.conf /usr/lib/locale /usr/share/locale /usr/lib/x86_64-linux-gnu/gconv
	/data /run /var/run /var/log`)

// Includable takes paths that a guest has not found. It returns those that this machine has, as Source.Include names them.
func Includable(dir string, missed []string) (names []string) {
	var found []fs.FileInfo
	for _, name := range missed {
		name = path.Clean(name)
		if isOfKernel(name) || within(name, needless...) || slices.Contains(standardFolders, name) {
			continue
		}
		from := name
		if below, ok := strings.CutPrefix(name, ownFolder+"/"); ok {
			name, from = below, filepath.Join(dir, below)
		}
		info, err := os.Stat(from)
		if err == nil && !slices.ContainsFunc(found, func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
			found = append(found, info)
			names = append(names, name)
		}
	}
	return names
}
