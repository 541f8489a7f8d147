package main

// This file serves kv.proto. Its messages are short, so each length is one byte.

import (
	"fmt"
	"io"
	"net/http"
)

func init() { http.HandleFunc("/KV/{method}", serveGRPC) }

func serveGRPC(w http.ResponseWriter, r *http.Request) {
	in, err := readRow(r.Body)
	if err != nil {
		return
	}
	w.Header().Set("Content-Type", "application/grpc")
	defer w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
	switch method := r.PathValue("method"); method {
	case "Get", "Put":
		mu.Lock()
		if method == "Put" {
			commit(map[string]string{in.Key: in.Value})
		}
		out := event{Value: values[in.Key], Revision: revision}
		mu.Unlock()
		writeRow(w, out)
		return
	case "Watch":
		io.Copy(io.Discard, r.Body) // the client must end its side
	}
	for r.Context().Err() == nil {
		for _, e := range awaitEvents(in.Key, in.Revision) {
			writeRow(w, e)
			in.Revision = e.Revision + 1
		}
	}
}

func readRow(body io.Reader) (e event, err error) {
	var head [5]byte
	if _, err := io.ReadFull(body, head[:]); err != nil {
		return e, err
	}
	rest, position := make([]byte, head[4]), ""
	_, err = io.ReadFull(body, rest)
	for ; err == nil && len(rest) > 0; rest = rest[2+rest[1]:] {
		*[]*string{&e.Key, &e.Value, &position}[rest[0]>>3-1] = string(rest[2 : 2+rest[1]])
	}
	fmt.Sscan(position, &e.Revision)
	return e, err
}

func writeRow(w http.ResponseWriter, e event) {
	const hasLength = 2
	var message []byte
	for at, text := range []string{e.Key, e.Value, fmt.Sprint(e.Revision)} {
		message = append(append(message, byte(at+1)<<3|hasLength, byte(len(text))), text...)
	}
	w.Write(append([]byte{0, 0, 0, 0, byte(len(message))}, message...))
	w.(http.Flusher).Flush()
}
