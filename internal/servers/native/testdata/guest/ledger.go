package main

import (
	"fmt"
	"hash/crc32"
	"net"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// ledger has state in each place that an image could miss: its heap, a mapped file that grows and shrinks, and the
// unread bytes of a socket. All of them go into a sum that it prints. So does the wall clock.
func ledger() {
	f := must(os.Create("ledger"))
	check(f.Truncate(8192))
	view := must(syscall.Mmap(int(f.Fd()), 0, 8192, syscall.PROT_READ, syscall.MAP_SHARED))
	l := must(net.Listen("tcp", ":80"))
	out, in := must(net.Dial("tcp", "localhost:80")), must(l.Accept())
	udp := must(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 53}))
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	var mu sync.Mutex
	var sum uint32
	add := func(b []byte) {
		mu.Lock()
		defer mu.Unlock()
		sum = crc32.Update(sum, crc32.IEEETable, b)
	}
	var edit []byte
	for i := range 100 {
		line := fmt.Appendln(nil, sum, time.Now().Unix(), len(signals))
		must(f.WriteAt(line, int64(i*331%8000)))
		if i%30 == 29 {
			check(f.Truncate(2000))
			check(f.Truncate(8192))
		}
		if i == 70 && len(os.Args) > 2 {
			edit = must(syscall.Mmap(int(f.Fd()), 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
		}
		if edit != nil {
			edit[i]++
		}
		if i%10 == 0 {
			must(out.Write(append(make([]byte, 100), line...)))
			udp.WriteMsgUDP(line, nil, udp.LocalAddr().(*net.UDPAddr)) // the host fetches these bytes
			add(line[:must(udp.Read(line))])
		}
		add(line[:must(in.Read(line[:7]))])
		add(view)
		add(must(os.ReadFile("ledger")))
		time.Sleep(10 * time.Millisecond)
	}
	fmt.Println(sum)
}

func ticks() uint64

// unsteady is not deterministic.
func unsteady() {
	fmt.Println(strconv.FormatUint(ticks(), 10))
	time.Sleep(time.Second)
	fmt.Println(time.Now().Unix())
}
