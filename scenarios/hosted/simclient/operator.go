package simclient

// The functions of this file are the hands of an operator who changes the membership. A client calls them
// within an operation. They return at once: none waits until the server is ready, or has exited.

// Retire says that a server is no member from now on. Call it before you ask the cluster to remove the server.
// The server runs on. It may exit, but must not panic. Once it is down, for any reason, it stays down. After
// the faults it owes neither readiness nor answers, but the answers that it gives must be right.
func Retire(server string) { _, _ = ask(message{Is: "retire", Name: server}) }

// Reinstate undoes Retire, for a removal that did not happen. The server keeps its disk, and starts if it is down.
func Reinstate(server string) { _, _ = ask(message{Is: "reinstate", Name: server}) }

// Replace kills a server, gives it an empty disk with the files of cluster.toml, and starts it as a member.
// It gets args after its own arguments in all starts until the next Replace. They have no placeholders.
func Replace(server string, args ...string) {
	_, _ = ask(message{Is: "replace", Name: server, Args: args})
}

// Restart sends SIGTERM to a server that runs. The server starts again after its exit, unless it is retired.
func Restart(server string) { _, _ = ask(message{Is: "restart", Name: server}) }

// Retired returns the host names of the servers that are retired now. Servers has them, too.
func Retired() []string {
	r, _ := ask(message{Is: "retired"})
	return r.Servers
}
