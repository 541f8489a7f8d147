package simclient

// Agree is an assertion across all processes and their restarts: each call with this name and subject must have the
// same value. The simulator remembers the first value, and reports a different one like a failed Assert.
//
//	simclient.Agree("a term has one leader", fmt.Sprint("term ", term), id)
//
// Any goroutine of a client or a server may call Agree. Pass a hash for a large value.
func Agree(name, subject, value string) {
	_, _ = ask(message{Is: "agree", Name: name, Args: []string{subject, value}})
}
