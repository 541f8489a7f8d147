// This server of kv.proto gets "always" or "sometimes", and fields in hex. It adds them to each reply, or refuses some calls with them.
package main

import (
	"encoding/hex"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

func main() {
	const head, key, value, tagOfValue, period = 5, 1, 2, 0x0a, 5
	var mu sync.Mutex
	data, calls := map[string]string{}, 0
	fields, _ := hex.DecodeString(os.Args[2])
	http.HandleFunc("/kv.KV/{method}", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		in := map[byte]string{}
		for rest := body[head:]; len(rest) > 0; rest = rest[2+rest[1]:] {
			in[rest[0]>>3] = string(rest[2 : 2+rest[1]])
		}
		mu.Lock()
		defer mu.Unlock()
		calls++
		var out []byte
		switch {
		case os.Args[1] == "sometimes" && calls%period == 0:
			out = fields
		case r.PathValue("method") == "Get":
			out = append([]byte{tagOfValue, byte(len(data[in[key]]))}, data[in[key]]...)
		default:
			data[in[key]] = in[value]
		}
		if os.Args[1] == "always" {
			out = append(out, fields...)
		}
		w.Header().Set("Content-Type", "application/grpc")
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
		w.Write(append([]byte{0, 0, 0, 0, byte(len(out))}, out...))
	})
	s := http.Server{Addr: ":8000", Protocols: new(http.Protocols)}
	s.Protocols.SetUnencryptedHTTP2(true)
	log.Fatal(s.ListenAndServe())
}
