// This program is a second command of the module of the server.
package main

import (
	"crypto/rand"
	"fmt"
	"log"
	"os"
)

func main() {
	log.Print("starts")
	switch os.Args[1] {
	case "write":
		os.Mkdir("/data/keys", 0o700)
		os.WriteFile("/data/keys/new", nil, 0o600)
	case "rename":
		os.Rename("/data/keys/new", "/data/keys/key-"+rand.Text())
	case "link":
		os.Symlink("new", "/data/link")
	case "fail":
		log.Fatal("it exists")
	default:
		fmt.Println("tool-" + os.Args[1])
	}
}
