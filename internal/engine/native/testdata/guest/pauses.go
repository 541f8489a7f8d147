package main

import (
	"bufio"
	"fmt"
	"os"
	"sync"
	"time"
)

// askForWork sleeps as long as a device says, until it has work. With a further argument, another goroutine needs its lock.
func askForWork() {
	device := must(os.OpenFile("/dev/work", os.O_RDWR, 0))
	replies := bufio.NewReader(device)
	var lock sync.Mutex
	if len(os.Args) > 2 {
		time.AfterFunc(must(time.ParseDuration(os.Args[2])), func() {
			lock.Lock()
			defer lock.Unlock()
			fmt.Println("lock", time.Now().UnixMicro())
		})
	}
	for {
		lock.Lock()
		must(device.WriteString("next"))
		reply := must(replies.ReadString('\n'))
		lock.Unlock()
		pause, err := time.ParseDuration(reply[:len(reply)-1])
		if err != nil {
			fmt.Print(time.Now().UnixMicro(), " ", reply)
			return
		}
		time.Sleep(pause)
	}
}
