package requests

import (
	"embed"
	"strings"
)

//go:embed extras.go multi.go note.go note_linux.go positions.go queues.go
//go:embed answer.go client.go grpc.go http.go operator.go placeholders.go redirect.go redis.go run.go step.go table.go usual.go versions.go
//go:embed advice.go bulk.go encodings.go framing.go sse.go streams.go transactions.go watches.go
var files embed.FS

const mainFile = `package main

import (
	"log"

	"client/requests"
)

func main() { log.Fatal(requests.Run(nil)) }
`

// BulkProgram is the folder of the program for bulk writes in that module, and the tag that its build needs.
const BulkProgram = "bulk"

// Source returns the files of a module whose main package is the client program, by their paths.
func Source() map[string]string {
	all := map[string]string{"go.mod": "module client\n\ngo 1.26\n", "main.go": mainFile}
	entries, _ := files.ReadDir(".") // embedded files give no error
	for _, e := range entries {
		text, _ := files.ReadFile(e.Name())
		all["requests/"+e.Name()] = string(text)
	}
	const tag = "//go:build " + BulkProgram + "\n\n"
	all["requests/bulk.go"] = tag + all["requests/bulk.go"]
	all[BulkProgram+"/main.go"] = tag + strings.Replace(mainFile, "Run(nil)", "RunBulk()", 1)
	return all
}
