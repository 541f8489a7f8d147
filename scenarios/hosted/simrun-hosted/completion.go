package main

import (
	"flag"
	"fmt"
	"io"
	"strings"
)

// The last line of an answer tells the shell what to offer besides the words.
const (
	offerFiles   = ":0"
	offerNothing = ":4"
)

// complete answers a shell that asks what may follow these words. The last one is unfinished. It prints the
// commands and flags that simrun lacks, and reports whether the answer is whole. If not, simrun adds the rest.
func complete(words []string, described bool, out io.Writer) (whole bool) {
	if len(words) == 0 {
		return false
	}
	typed, before := words[len(words)-1], words[:len(words)-1]
	offer := func(word, doc string) {
		if !described {
			doc = ""
		}
		if strings.HasPrefix(word, typed) {
			fmt.Fprintln(out, strings.TrimSpace(word+"\t"+doc))
		}
	}
	isFlag, end := strings.HasPrefix(typed, "-"), offerFiles
	switch {
	case len(before) == 0 && !isFlag:
		offer("test", "Run Go tests in virtual time")
		return false
	case len(before) == 1 && before[0] == "init":
		offer("ci", "Write the jobs for a CI engine")
		offer("cluster", "Write a cluster.toml with a small server and a client")
		end = offerNothing
	case len(before) > 0 && before[0] == "test" && isFlag:
		newTestFlags(new(tester)).VisitAll(func(f *flag.Flag) { offer("--"+f.Name, f.Usage) })
		end = offerNothing
	case len(before) > 0 && (before[0] == "test" || before[0] == "init" && before[1] == "cluster" || wantedAfter(before[len(before)-1]) != ""):
	case isFlag && wantedAfter(strings.Split(typed, "=")[0]) != "" && strings.Contains(typed, "="):
	default:
		for _, f := range subjectFlags {
			if isFlag {
				offer(f.name, f.wants)
			}
		}
		return false
	}
	fmt.Fprintln(out, end)
	return true
}
