package linux

// Limitation is something that the simulated kernel has ignored or refused, and that a user's real machine may have done.
// It can explain a failure. It never changes a run.
type Limitation struct {
	Kind    LimitationKind
	Subject string
}

// LimitationKind says what has happened to the subject of a Limitation.
type LimitationKind uint8

// The comments name the subjects.
const (
	IgnoredOption  LimitationKind = iota // a socket option
	RefusedOption                        // its numbers
	RefusedSocket                        // the family and the type
	RefusedCall                          // the same
	NoMulticast                          // an address or an option
	NoDNS                                // a host name
	NoNetwork                            // an address
	NoService                            // the path of a Unix socket
	NoProgram                            // its name
	NoFile                               // a path
	RootPermission                       // a file, a port or an option that an ordinary user could not have used
	LimitationKinds
)

// LimitationListener hears of each limitation. It may be nil.
type LimitationListener func(Limitation)

// Note calls the listener, if there is one.
func (l LimitationListener) Note(kind LimitationKind, subject string) {
	if l != nil {
		l(Limitation{Kind: kind, Subject: subject})
	}
}
