// This program is a server with a log of writes, or its client. The server says what happens to it. Its
// arguments are the names of mistakes to make.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"maps"
	"net"
	"os"
	"os/signal"
	"os/user"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

func has(mistake string) bool { return slices.Contains(os.Args[1:], mistake) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func main() {
	log.SetFlags(0)
	if has("logs-to-file") {
		log.SetOutput(must(os.Create("node.log")))
	}
	if has("logs-twice") {
		log.SetOutput(io.MultiWriter(must(os.Create("node.log")), os.Stderr))
	}
	if has("tells-time") {
		log.Print("the time is ", time.Now().UnixNano())
	}
	if has("client") {
		c := simclient.Client{Operations: map[string]simclient.Func{"get": ask, "put": ask}}
		if has("peek") {
			c.Operations["peek"] = func(context.Context, simclient.Op) (any, error) { return nil, nil }
		}
		if has("operator") {
			maps.Copy(c.Operations, operatorActions())
		}
		if has("judge-promises") {
			c.Judge = judgePromises
		}
		if has("judge-panics") {
			c.Judge = func([]simclient.Record) error { panic("the judge gives up") }
		}
		if has("judge-hoards") {
			c.Judge = func([]simclient.Record) error {
				for {
					hoard = append(hoard, make([]byte, 1<<30))
				}
			}
		}
		if has("judge-spins") {
			c.Judge = func([]simclient.Record) error {
				for {
				}
			}
		}
		if has("judge-names-last") {
			c.Judge = func(h []simclient.Record) error { return simclient.Contradiction("is wrong", h[len(h)-1]) }
		}
		if has("judge-names-two") {
			c.Judge = func(h []simclient.Record) error {
				return errors.Join(simclient.Broken("late", "is wrong", h[0], h[len(h)-1]), simclient.Broken("early", "is wrong", h[2]))
			}
		}
		if has("judge-rejects") {
			c.Judge = func(h []simclient.Record) error { return fmt.Errorf("dislikes %s", h[0].Name) }
		}
		log.Fatal(simclient.Run(c))
	}
	conf, _ := os.ReadFile("/etc/conf")
	log.Printf("%s build, arguments %q, ID=%s, conf %q", build, os.Args[1:], os.Getenv("ID"), conf)
	log.Print("runs as ", must(user.Current()).Username)
	if has("log-id") {
		log.Print("has the id ", os.Getpid())
		_, err := os.ReadFile("/proc/self/limits")
		log.Print("reads /proc: ", err == nil)
	}
	if has("log-boot") {
		_, err := os.Stat("/dev/shm/mark")
		log.Printf("has a mark: %v, and has been up for %s", err == nil, must(os.ReadFile("/proc/uptime")))
		must(0, os.WriteFile("/dev/shm/mark", nil, 0o600))
		syscall.Sync()
	}
	if !has("quiet") {
		go watchClock()
	}
	if has("locks") {
		go watchLocks()
	}
	if name, _ := os.Hostname(); name == "n1" && strings.Contains(strings.Join(os.Args, " "), "later:") {
		time.AfterFunc(750*time.Millisecond, func() { plant("later") })
	}
	if has("gossip") {
		go gossip()
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	if has("marker") {
		checkMarker()
	}
	if name, _ := os.Hostname(); name == "n2" && has("n2-leaves") {
		time.AfterFunc(time.Second, func() {
			plant("at-leaving")
			log.Fatal("was removed")
		})
	}
	if has("hang-as-new") && has("joins") {
		time.Sleep(time.Hour)
	}
	s := recoverStore()
	if has("slow-start") {
		time.Sleep(300 * time.Millisecond)
	}
	listener := must(net.Listen("tcp", ":7000"))
	go s.serve(listener)
	log.Print("serves")
	if how, ok := strings.CutPrefix(os.Args[len(os.Args)-1], "stop:"); ok {
		s.stopAtSignal(how, signals, listener)
		return
	}
	for range signals {
		if log.Print("has got SIGTERM"); has("panic-at-term") {
			panic("cannot stop")
		} else if !has("ignore-term") {
			plant("at-term")
			return
		}
	}
}

// checkMarker writes a file at the first start, and refuses to start if its text has changed.
func checkMarker() {
	const text = "this folder belongs to the server"
	if old, err := os.ReadFile("marker"); os.IsNotExist(err) {
		f := must(os.Create("marker"))
		must(f.WriteString(text))
		must(0, f.Sync())
	} else if string(old) != text {
		plant("at-damage")
		log.Fatal("the marker is damaged")
	}
}

// watchClock says when a sleep takes much longer than it should.
func watchClock() {
	for tick := 1; ; tick++ {
		before := time.Now()
		time.Sleep(100 * time.Millisecond)
		if log.Print("tick ", tick); time.Since(before) > 150*time.Millisecond {
			log.Print("has overslept")
		} else if time.Now().UnixNano() < before.UnixNano() {
			log.Print("has a wall clock that went back")
		}
	}
}

// watchLocks says when locks and channels that nothing else uses take time.
func watchLocks() {
	var a, b sync.Mutex
	c := make(chan int, 1)
	for range time.Tick(20 * time.Millisecond) {
		before := time.Now()
		for range 100 {
			a.Lock()
			b.Lock()
			c <- 1
			c <- <-c
			<-c
			b.Unlock()
			a.Unlock()
		}
		if time.Since(before) > 5*time.Millisecond {
			log.Print("was held up")
			simclient.Milestone("held up")
		}
	}
}

// gossip sends numbers from n2 to n1, which writes them.
func gossip() {
	if name, _ := os.Hostname(); name == "n2" {
		for to, i := must(net.Dial("udp", "n1:7001")), 100; ; i++ {
			time.Sleep(20 * time.Millisecond)
			fmt.Fprint(to, i)
		}
	}
	for from, b := must(net.ListenPacket("udp", ":7001")), make([]byte, 9); ; {
		n, _, _ := from.ReadFrom(b)
		log.Printf("heard %s", b[:n])
	}
}

type store struct {
	sync.Mutex
	file   *os.File
	values map[string]string
}

func record(key, value string) string {
	return fmt.Sprintln(key, value, crc32.ChecksumIEEE([]byte(key+value)))
}

// recoverStore reads the log and writes it anew, because a failed sync may have left a gap.
func recoverStore() *store {
	old, err := os.ReadFile("log")
	if !os.IsNotExist(err) {
		must(0, err)
		afterRestart()
	}
	s := &store{file: must(os.Create("new")), values: map[string]string{}}
	// A torn record at the end may hold any bytes, newlines included. So only a whole record behind a bad line shows damage.
	hasBadLine := false
	for line := range strings.Lines(string(old)) {
		words := strings.Fields(line)
		switch {
		case len(words) != 3 || line != record(words[0], words[1]):
			hasBadLine = true
		case hasBadLine:
			panic("the log is damaged")
		default:
			s.values[words[0]] = words[1]
			must(s.file.WriteString(line))
		}
	}
	must(0, s.file.Sync())
	must(0, os.Rename("new", "log"))
	if !has("no-folder-sync") {
		must(0, must(os.Open(".")).Sync())
	}
	return s
}

var hoard [][]byte

func afterRestart() {
	if has("complain") {
		log.Print("cannot read the limits")
	}
	switch {
	case has("panic"):
		panic("cannot start again")
	case has("panic-in-file"):
		must(0, syscall.Dup3(int(must(os.Create("/tmp/log")).Fd()), 2, 0))
		panic("cannot start again")
	case has("panic-in-line"):
		fmt.Print("loading... ")
		panic("cannot start again")
	case has("panic-in-crowd"):
		for range 6000 {
			go func() { select {} }()
		}
		debug.SetTraceback("all")
		panic("cannot start again")
	case has("exit"):
		log.Fatal("will not start again")
	case has("exit-once"):
		if os.Mkdir("once", 0o700) == nil {
			log.Fatal("asks for a restart")
		}
	case has("hang"):
		time.Sleep(time.Hour)
	case has("spin"):
		for {
		}
	case has("churn"):
		for {
			runtime.Gosched()
		}
	case has("sync-old"):
		must(0, must(os.Open("log")).Sync())
	case has("hoard"):
		for {
			hoard = append(hoard, make([]byte, 1<<30))
		}
	case has("exec"):
		_, err := os.StartProcess("/bin/true", []string{"true"}, new(os.ProcAttr))
		log.Fatal(err)
	}
}

func (s *store) serve(l net.Listener) {
	for {
		c, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		go s.answer(must(c, err))
	}
}

func (s *store) answer(c net.Conn) {
	defer c.Close()
	line, err := bufio.NewReader(c).ReadString('\n')
	if err != nil {
		return
	}
	words := strings.Fields(line)
	showOneOfTwoBugs()
	began := time.Now()
	s.Lock()
	defer s.Unlock()
	if words[0] == "put" {
		if _, err = s.file.WriteString(record(words[1], words[2])); err == nil && !has("no-sync") {
			err = s.file.Sync()
		}
		if err != nil {
			plantAfter(err)
		}
		if err != nil && has("panic-at-error") {
			time.Sleep(10 * time.Millisecond) // so the error does not explain it
			panic("something else")
		} else if err != nil && has("stop-at-error") {
			log.Print("stops its work")
			select {}
		}
		s.values[words[1]] = must(words[2], err)
	}
	if time.Since(began) > 150*time.Millisecond {
		log.Print("has answered slowly")
	}
	fmt.Fprintf(c, "=%s\n", s.values[words[1]])
}

func ask(ctx context.Context, op simclient.Op) (any, error) {
	if has("panic") {
		panic("the client gives up")
	}
	c, err := new(net.Dialer).DialContext(ctx, "tcp", "n1:7000")
	if err != nil {
		return nil, simclient.NoEffect(err)
	}
	defer c.Close()
	deadline, _ := ctx.Deadline()
	c.SetDeadline(deadline)
	fmt.Fprintln(c, op.Name, op.Key, op.Value)
	line, err := bufio.NewReader(c).ReadString('\n')
	return strings.Trim(line, "=\n"), err
}
