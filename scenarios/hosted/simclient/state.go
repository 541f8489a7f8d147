package simclient

// State is the answer of the operation that the key inspect of cluster.toml names. That operation asks only Op.Server,
// changes nothing, and runs in a process of its own. It may also return a []State, or an error.
//
// All servers must have the same Digest at the same Position of the same Part, at all times. So read both in one step.
type State struct {
	Part     string // "", unless the server has several logs, such as shards
	Position uint64 // how far the server is, such as its applied index
	Digest   string // a hash of its state there, or better a short text that a person can compare
}
