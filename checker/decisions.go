package checker

// A rule is most useful if it judges a decision at the moment at which a server takes it: the report
// then names the mistake, and not a consequence that needs more coincidences. The constants below are
// the decisions of servers, frontends and clients. In the table of rules, each rule has the decision
// that it judges. A rule with byEffect judges what follows from many decisions.
const (
	byEffect = ""

	toStand      = "a server stands for election"
	toVote       = "a server grants a vote"
	toWin        = "a server wins an election"
	toEnterTerm  = "a server enters a term"
	toFollow     = "a server follows a leader"
	toStepDown   = "a leader steps down"
	toTransfer   = "a leader transfers its leadership"
	toHoldLease  = "a leader holds a lease"
	toHeartbeat  = "a leader sends heartbeats"
	toPropose    = "a leader accepts or refuses a proposal"
	toAppend     = "a leader sends entries"
	toAccept     = "a server accepts entries"
	toCutEnd     = "a server removes entries from the end of its log"
	toCommit     = "a server commits an entry"
	toApply      = "a server applies an entry"
	toChange     = "a leader changes the configuration"
	toLeaveJoint = "a leader leaves a joint configuration"

	toTakeSnapshot = "a server takes a snapshot"
	toSendSnapshot = "a leader sends a snapshot"
	toInstall      = "a server installs a snapshot"
	toCutFront     = "a server removes entries from the front of its log"
	toStart        = "a server starts from its disk"
	toGiveUp       = "a server gives up"

	toConfirmRead = "a leader confirms a read"
	toAnswer      = "a server answers a client"
	toForward     = "a server or frontend forwards a request"
	toForget      = "a server forgets a session, or that its disk has lost entries"
	toSend        = "a process sends a message"
	toRetry       = "a client chooses a server or retries"
)

// Decision returns the decision that the rule judges. It returns "" if the rule
// judges the effect of many decisions, and if it is not in the table.
func (r Rule) Decision() string {
	for _, row := range rules {
		if row.property == r.Property && row.name == r.Name {
			return row.decision
		}
	}
	return ""
}
