package simclient

// RespondedBy names the server that has given the response or the error, if that may be another one than op.Server.
// It takes a host name or an address, with or without a port. The last call during the operation counts.
func RespondedBy(op Op, server string) {
	if op.notes != nil {
		_, _ = ask(message{Is: "responded", Name: server, Calls: []int64{int64(op.Number)}})
	}
}
