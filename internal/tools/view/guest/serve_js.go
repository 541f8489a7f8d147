package guest

import (
	"syscall/js"

	"raftsim/scenarios"
)

// Serve answers the requests of the page, and never returns. The worker of the page calls the global
// function simrunAsk, and gets each answer as a message.
func Serve(cat *scenarios.Catalogue) {
	requests := make(chan string, 16)
	js.Global().Set("simrunAsk", js.FuncOf(func(_ js.Value, arguments []js.Value) any {
		requests <- arguments[0].String()
		return nil
	}))
	g := New(cat, func(message string) { js.Global().Call("postMessage", message) })
	js.Global().Call("postMessage", `{"ready":true}`)
	for request := range requests {
		g.Answer(request)
	}
}
