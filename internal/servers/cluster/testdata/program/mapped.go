package main

import (
	"hash/crc32"
	"log"
	"os"
	"syscall"
	"time"
)

// With the argument mapped, a server also changes a file and says what a mapping of it shows.
func init() {
	if !has("mapped") {
		return
	}
	go func() {
		f, err := os.OpenFile("mapped", os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil || f.Truncate(8192) != nil {
			return
		}
		view, err := syscall.Mmap(int(f.Fd()), 0, 8192, syscall.PROT_READ, syscall.MAP_SHARED)
		for i := 0; err == nil; i++ {
			time.Sleep(20 * time.Millisecond)
			if _, err = f.WriteAt([]byte(time.Now().String()), int64(i*331%8000)); err == nil && i%5 == 0 {
				err = f.Sync()
			}
			log.Print("mapped ", crc32.ChecksumIEEE(view))
		}
	}()
}
