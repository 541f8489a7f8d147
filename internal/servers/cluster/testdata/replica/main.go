// This program is a server whose position follows the clock, or its client. No client reads its state, which can go wrong.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"raftsim/scenarios/hosted/simclient"
)

var (
	client  = flag.Bool("client", false, "be the client")
	odd     = flag.String("odd", "", "the server whose state goes wrong")
	mistake = flag.String("mistake", "", "when it does")
)

func main() {
	log.SetFlags(0)
	if flag.Parse(); *client {
		nothing := func(context.Context, simclient.Op) (any, error) { return nil, nil }
		log.Fatal(simclient.Run(simclient.Client{Judge: judge, Operations: map[string]simclient.Func{"touch": nothing, "state": state, "number": number}}))
	}
	var wrong atomic.Bool
	if name, _ := os.Hostname(); name == *odd {
		switch *mistake {
		case "restart":
			wrong.Store(os.Mkdir("started", 0o700) != nil)
		case "silent":
			time.AfterFunc(730*time.Millisecond, func() { wrong.Store(true) })
		case "line":
			time.AfterFunc(730*time.Millisecond, func() {
				wrong.Store(true)
				log.Print("has installed a snapshot")
			})
		}
	}
	http.HandleFunc("/state", func(w http.ResponseWriter, _ *http.Request) {
		s := simclient.State{Position: uint64(time.Now().UnixMilli() / 300 % 1000), Digest: "right"}
		if wrong.Load() {
			s.Digest = "wrong"
		}
		json.NewEncoder(w).Encode(s)
	})
	http.HandleFunc("/touch", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServe(":8000", nil))
}

func state(ctx context.Context, op simclient.Op) (any, error) {
	request, _ := http.NewRequestWithContext(ctx, "GET", "http://"+op.Server+":8000/state", nil)
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	var s simclient.State
	err = json.NewDecoder(answer.Body).Decode(&s)
	return s, err
}

func number(context.Context, simclient.Op) (any, error) { return 7, nil }

// judge blames the first operation after 750 ms, if the state goes wrong.
func judge(history []simclient.Record) error {
	for _, r := range history {
		if r.Name != "touch" {
			return fmt.Errorf("the history has %s", r.Name)
		} else if *mistake != "" && r.Began > 750*time.Millisecond {
			return simclient.Broken("right-answer", "is wrong", r)
		}
	}
	return nil
}
