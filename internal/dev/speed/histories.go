//go:build linux

package main

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
)

// history writes so many operations of concurrent clients.
type history func(w io.Writer, operations int, r *rand.Rand)

const clients = 10

func writeHistory(path string, h history, operations int, seed uint64) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(file)
	h(w, operations, rand.New(rand.NewPCG(seed, 0)))
	return cmp.Or(w.Flush(), file.Close())
}

// writeLine writes operation i, which takes effect at the time 10 i. It can overlap the four operations before and after it.
func writeLine(w io.Writer, i, client int, r *rand.Rand, fields string) {
	fmt.Fprintf(w, "{\"client\": %d, %s, \"start\": %d, \"end\": %d}\n", client, fields, 100+10*i-r.IntN(40), 100+10*i+r.IntN(40))
}

// register has few values, as the tests of Jepsen, so the checker must search.
func register(w io.Writer, operations int, r *rand.Rand) {
	now := "null"
	for i := range operations {
		op := "read"
		if r.IntN(2) == 0 {
			op, now = "write", fmt.Sprint(r.IntN(5))
		}
		writeLine(w, i, i%clients, r, fmt.Sprintf(`"op": %q, "value": %s`, op, now))
	}
}

func kv(w io.Writer, operations int, r *rand.Rand) {
	var values [20]string
	for i := range operations {
		op, key := "get", r.IntN(len(values))
		if r.IntN(2) == 0 {
			op, values[key] = "put", fmt.Sprint(i)
		}
		writeLine(w, i, i%clients, r, fmt.Sprintf(`"op": %q, "key": "k%d", "value": %s`, op, key, cmp.Or(values[key], "null")))
	}
}

// lostWrites is kv with a last read that finds nothing.
func lostWrites(w io.Writer, operations int, r *rand.Rand) {
	kv(w, operations, r)
	writeLine(w, operations+clients, 0, r, `"op": "get", "key": "k0", "value": null`)
}

func lock(w io.Writer, operations int, r *rand.Rand) {
	for i := range operations / 2 {
		const line = "{\"client\": %d, \"op\": %q, \"start\": %d, \"end\": %d}\n"
		held := 100 + 10*i
		fmt.Fprintf(w, line, i%clients, "acquire", held-r.IntN(40), held+1)
		fmt.Fprintf(w, line, i%clients, "release", held+2, held+2+r.IntN(40))
	}
}

// transactions returns a history of Jepsen with four steps in each transaction. A key is replaced after 32 writes. verb is append or w.
func transactions(verb string) history {
	const keys, writes = 100, 32
	contents := [writes]string{"nil"} // by the number of writes
	list := ""
	for i := 1; i < writes; i++ {
		contents[i] = fmt.Sprint(i)
		list += " " + contents[i]
		if verb == "append" {
			contents[i] = "[" + list[1:] + "]"
		}
	}
	return func(w io.Writer, operations int, r *rand.Rand) {
		var written [keys]int
		var responses [clients]string
		for i := range operations {
			var request, response strings.Builder
			for range 4 {
				slot := r.IntN(keys)
				key, count := written[slot]/writes*keys+slot, written[slot]%writes
				if r.IntN(2) == 0 {
					fmt.Fprintf(&request, "[:r %d nil]", key)
					fmt.Fprintf(&response, "[:r %d %s]", key, contents[count])
					continue
				}
				written[slot]++
				fmt.Fprintf(io.MultiWriter(&request, &response), "[:%s %d %d]", verb, key, count+1)
			}
			const event = "{:process %d, :type :%s, :f :txn, :value [%s]}\n"
			client := i % clients
			fmt.Fprintf(w, "%s"+event, responses[client], client, "invoke", &request)
			responses[client] = fmt.Sprintf(event, client, "ok", &response)
		}
	}
}
