package simclient

// Further inputs and results of an operation have messages of their own, so that programs without them keep their runs.
// They are functions, because a new method of Op moves the addresses in each program, and so its digests.

import "encoding/json"

// inputs fills a struct with what the simulator has chosen for the operation. It does nothing after the operation has ended.
func inputs(op Op, into any) {
	if op.notes == nil {
		return
	}
	device.Lock()
	defer device.Unlock()
	// Run has opened the device, and sees its errors.
	_ = json.NewEncoder(device.to).Encode(message{Version: version, Is: "inputs", Calls: []int64{int64(op.Number)}})
	line, _ := device.from.ReadBytes('\n')
	_ = json.Unmarshal(line, &struct{ Inputs any }{into})
}

// input returns the value that a placeholder would have in a request of cluster.toml, or "".
func input(op Op, placeholder string) string {
	var in struct{ Values map[string]string }
	inputs(op, &in)
	return in.Values[placeholder]
}

// report sets some results of the operation to the fields of a struct. It does nothing after the operation has ended.
func report(op Op, results any) {
	if op.notes == nil {
		return
	}
	text, _ := json.Marshal(results) // it has only plain values
	_, _ = ask(message{Is: "results", Answer: text, Calls: []int64{int64(op.Number)}})
}
