// This program is a server for HTTP. n1 leads after a while, and has all data. The others join it, and redirect to it.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

var (
	join    = flag.String("join", "", "the host of the leader")
	mistake = flag.String("mistake", "", "what goes wrong")
	tell    = flag.String("tell", "", "send a note to this host, and exit")
)

func main() {
	log.SetFlags(0)
	flag.Parse()
	if *tell != "" {
		if _, err := http.Get("http://" + *tell + ":8000/note?command-for-" + *tell); err != nil {
			log.Fatal(err)
		}
		return
	}
	http.HandleFunc("/note", func(_ http.ResponseWriter, r *http.Request) { log.Print("has got ", r.URL.RawQuery) })
	http.HandleFunc("/unseal", unseal(os.Mkdir("sealed", 0o700) != nil))
	conf, _ := os.ReadFile("/etc/conf")
	log.Printf("starts in %s with %q and %q", time.Now().Format(time.DateOnly), os.Args[1:], conf)
	if keys, _ := os.ReadDir("keys"); keys != nil {
		log.Print("has the keys ", keys)
	}
	if name, _ := os.Hostname(); name == "n1" {
		lead()
	} else {
		follow()
	}
	log.Fatal(http.ListenAndServe(":8000", nil))
}

func lead() {
	var leads atomic.Bool
	var values sync.Map
	time.AfterFunc(500*time.Millisecond, func() {
		leads.Store(true)
		log.Print("n1 has won")
	})
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		switch value, found := values.Load(r.URL.Path); {
		case !leads.Load():
			http.Error(w, "no leader", http.StatusServiceUnavailable)
		case r.Method == http.MethodPut:
			body, _ := io.ReadAll(r.Body)
			if *mistake != "forgets" || !found {
				values.Store(r.URL.Path, string(body))
			}
		case found:
			fmt.Fprint(w, value)
		case r.URL.Path != "/join":
			http.NotFound(w, r)
		}
	})
}

func follow() {
	switch *mistake {
	case "panics":
		panic("a bug")
	case "slow":
		time.Sleep(200 * time.Millisecond)
	case "never-joins":
		log.Fatal("cannot join: wrong token")
	case "joins-late":
		if os.Mkdir("tried", 0o700) == nil {
			time.AfterFunc(300*time.Millisecond, func() { log.Fatal("cannot join: no answer") })
		}
	case "answers-and-exits":
		time.AfterFunc(500*time.Millisecond, func() { log.Fatal("the log is damaged") })
		http.HandleFunc("GET /kv/{key}", http.NotFound)
	case "checks-its-file":
		if old, err := os.ReadFile("marker"); err != nil {
			f, _ := os.Create("marker")
			f.WriteString("a marker")
			f.Sync()
		} else if string(old) != "a marker" {
			log.Fatal("the marker is damaged")
		}
	case "hangs-again":
		if os.Mkdir("started", 0o700) != nil {
			time.Sleep(time.Hour)
		}
		time.AfterFunc(time.Millisecond, func() { log.Print("is up") })
	case "exits-later":
		time.AfterFunc(650*time.Millisecond, func() { log.Fatal("cannot join: too late") })
	}
	if *join != "" {
		if answer, err := http.Get("http://" + *join + ":8000/join"); err != nil || answer.StatusCode != http.StatusOK {
			log.Fatal("cannot join")
		}
	}
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "http://n1:8000"+r.URL.Path, http.StatusTemporaryRedirect)
	})
}

// unseal answers a step. After a restart, the query says what goes wrong.
func unseal(isRestart bool) http.HandlerFunc {
	var attempts atomic.Int32
	return func(w http.ResponseWriter, r *http.Request) {
		switch first := attempts.Add(1) == 1; {
		case r.URL.RawQuery == "only-once" && !first, isRestart && r.URL.RawQuery == "unclear" && !first:
			http.Error(w, "already done", http.StatusConflict)
		case r.URL.RawQuery == "joins" && isRestart:
			http.Error(w, "already a member", http.StatusConflict)
		case r.URL.RawQuery == "joins":
			<-r.Context().Done()
		case !isRestart:
			fmt.Fprint(w, `{"token": "t", "empty": null}`)
		case r.URL.RawQuery == "hangs":
			<-r.Context().Done()
		default:
			http.Error(w, fmt.Sprint("attempt ", attempts.Load(), " has failed"), http.StatusInternalServerError)
		}
	}
}
