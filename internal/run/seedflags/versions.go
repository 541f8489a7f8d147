package seedflags

// These are the options run.behaviour, run.runtime and run.revision of a new case of real servers or Go tests. They change no run.
// They say which raftsim has chosen a stored case, so that tools know what its counts and hashes describe.
const (
	NewestBehaviour = 10
	LastRuntime     = 2
	LastRevision    = 2
)

// Overlay counts the changes of runtime 2 that gave unchanged programs another hash. Raise it with each release that has one.
const Overlay = 1

// IsImplied reports whether run.behaviour is this option, or a seed file implies its usual value. Tools that simplify a case must leave it alone.
func IsImplied(key string) bool {
	switch key {
	case "run.behaviour", "run.runtime", "run.revision", "run.fixed_clock", "run.outer_godebug", "run.steer_past":
		return true
	}
	return false
}
