package main

import (
	"fmt"
	"net"
	"os"
)

func init() { modes["unix"] = listenAtPath }

// listenAtPath leaves the file of a Unix socket behind. With a second argument it first removes an old one.
func listenAtPath() {
	if len(os.Args) > 2 {
		want(must(os.Lstat("admin.sock")).Mode().Type(), os.ModeSocket)
		check(os.Remove("admin.sock"))
	}
	l, err := net.Listen("unix", "admin.sock")
	if err == nil {
		check(os.Chmod("admin.sock", 0o600))
		must(net.Dial("unix", "/data/admin.sock"))
		must(l.Accept())
	}
	fmt.Println(err)
}
