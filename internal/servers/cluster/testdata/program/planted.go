package main

import (
	"io"
	"log"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

// plant makes the mistakes of the arguments such as "later:nil-map" for a moment, in their order. "later" strikes only once.
func plant(moment string) {
	if moment == "later" && os.Mkdir("/tmp/once", 0o700) != nil {
		return
	}
	for _, argument := range os.Args {
		if mistake, ok := strings.CutPrefix(argument, moment+":"); ok {
			commit(mistake)
		}
	}
}

// lastError is that of the disk.
var lastError error

func plantAfter(err error) {
	lastError = err
	plant("at-error")
}

func commit(mistake string) {
	if inner, ok := strings.CutPrefix(mistake, "recover-"); ok {
		defer func() { log.Printf("a handler has crashed: %v\n%s", recover(), debug.Stack()) }()
		commit(inner)
	}
	switch name, text, _ := strings.Cut(strings.ReplaceAll(mistake, "_", " "), "="); name {
	case "nil-map":
		map[int]int(nil)[0]++
	case "unlock":
		new(sync.Mutex).Unlock()
	case "panic":
		panic(text)
	case "panic-with-error":
		panic(lastError)
	case "panic-again":
		defer func() {
			cause := recover()
			log.Printf("panic in a handler: %v", cause)
			panic(cause)
		}()
		panic(text)
	case "panic-elsewhere":
		go func() { panic(text) }()
		select {}
	case "setuid":
		lastError = syscall.Setuid(65534)
	case "swallow":
		defer func() { _ = recover() }()
		panic(text)
	case "answer":
		must(must(net.Dial("udp", "n2:7001")).Write([]byte("error")))
	case "panic-and-answer":
		defer commit("answer")
		defer func() { _ = recover() }()
		panic(text)
	case "log":
		log.Print(text)
	case "to-file":
		log.SetOutput(must(os.Create(text)))
	case "also-to-file":
		log.SetOutput(io.MultiWriter(os.Stderr, must(os.Create(text))))
	case "log-error":
		log.Print("will try again: ", lastError)
	case "read":
		_, lastError = os.ReadFile("log")
	case "leave":
		runtime.Goexit()
	case "exit":
		os.Exit(1)
	case "wait":
		time.Sleep(must(time.ParseDuration(text)))
	case "fatal-soon":
		time.AfterFunc(must(time.ParseDuration(text)), func() { log.Fatal("the log has a gap") })
		select {}
	case "assert":
		simclient.Assert(false, text)
	}
}
