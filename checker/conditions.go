package checker

// Conditions returns sentences that say when the rule applies and how it counts, or "" if Doc says all.
// docs/raft/checkers.md#progress-during-faults defines when a server, a link or a majority "works".
func (r Rule) Conditions() string { return conditions()[r.Signature()] }

// Conditions that several rules share.
const (
	whileLeaderWorks = "Time counts only while the leader works and reaches a majority that works, and no write of these servers takes more than " +
		"half an election timeout. A server whose messages wait for it for more than a heartbeat interval (cluster.step_cost) does not work. " +
		"Unless the core declares Strict, a server in a later term does not count. " +
		"The rule does not apply after a clock has exceeded its bound, or with cluster.apply_cost."
	whileUndisturbed = "The checker counts over 8 election timeouts in which all members work and reach the leader without losses, and leaves out " +
		"parts of snapshots. The rule does not apply while the membership changes, after a clock has exceeded its bound, or with cluster.apply_cost."
	judgedLimits = "The limits are those that the process started with. For every core, they are the waiting operations and reads, the size of a " +
		"command, and the batch of entries to apply. For package raft, they are also the entries and bytes of an append and of the unanswered " +
		"appends, the size of a part of a snapshot, the uncommitted entries and bytes, the bytes of a write, the writes under way, the committed " +
		"entries and bytes that are handed out, and the retained entries."
	slowFollowers     = "Unless the core declares FastCatchUp, each step with which a follower catches up counts as progress."
	onlyIfStrict      = "Another core than the built-in one must declare Strict."
	onlyWithReforward = "The rule applies with cluster.reforward."
	onlyFirstEarly    = "A follower must keep only the first append that overtakes another one."
)

func conditions() map[string]string {
	return map[string]string{
		"LIVE/quorum-without-answer": "Time counts only while the client waits for a response to a command. It is enough if the command takes effect " +
			"after the client has given it up. A refusal by a busy leader is a response as long as commands of clients take effect. " +
			"The bound is a sum: a leader with a hung disk steps down after 4 timeouts, the others notice that within 2, three elections take up to " +
			"2 each, and the client asks 4 other servers for 1 timeout each. Clients may still ask removed servers, hence the 2 more. " +
			"A long attempt_timeout raises the bound. " +
			"The rule does not apply after a clock has exceeded its bound, or while servers have a new, joint or uncommitted set of voters. " +
			"An operator who only waits for a change does not switch it off. " +
			"If the options switch off pre-vote or check-quorum, one server can disturb the majority for ever. Then the rule applies only while each " +
			"other server works with the majority, is down, or is cut off from it, and without pre-vote the bound is 24 timeouts longer. " +
			"The same holds for a core that does not declare PreVote and CheckQuorum. " + slowFollowers,
		"LIVE/no-progress":          slowFollowers,
		"LIVE/no-convergence":       slowFollowers,
		"LIVE/member-left-behind":   slowFollowers,
		"LIVE/silent-leader":        "Unless the core declares AsyncWrites, the leader may be silent while it waits for its disk.",
		"LIVE/leads-without-quorum": "Another core must declare CheckQuorum, and has 4 election timeouts after the last message of a majority.",
		"LIVE/later-term-ignored":   "Unless the core declares Strict, it may ignore responses of servers outside its configuration.",
		"LIVE/transfer-not-begun":   onlyIfStrict,
		"LIVE/transfer-without-effect": "If the core declares AppliedConfigurations, the target may refuse until it has applied " +
			"the last change of the membership.",
		"LIVE/leader-without-effect": "All the time, one server leads, has committed an entry of its term, transfers nothing, and reaches a working " +
			"majority. The client reaches it. No member that works and reaches both of them stores, commits or applies anything, except new entries " +
			"of the leader. The bound has one attempt_timeout, and two more for each other server. The rule also applies without pre-vote and " +
			"check-quorum, and between the steps of a change of the membership. The exemption overload applies if, during the wait, a server dropped " +
			"a request and a server answered a read.",
		"LIVE/read-without-answer":     "The read comes from a client of the leader, or from a server that asks for a read index. " + whileLeaderWorks,
		"LIVE/proposal-without-commit": whileLeaderWorks + " " + slowFollowers,
		"LIVE/refused-without-need": "A leader that has applied its whole log has neither reason. In package raft, an earlier change is a reason only " +
			"until it is committed, and a leader accepts each change that its configuration allows.",
		"LIVE/reply-missing": "A server learns the outcome when it executes the command, finds its session ended, applies another entry in its place, " +
			"or loads a snapshot with its result. The reply names the latest attempt. A server whose places are all taken may drop a waiting " +
			"operation, so the checker demands no reply to those that it may have dropped.",
		"LIVE/message-without-answer": "The responses are due when no write is under way. Other cores have an election timeout more. Package raft also " +
			"answers parts of snapshots, requests for votes and requests of earlier terms, and its response to a heartbeat does not wait for entries. " + onlyIfStrict,
		"LIVE/vote-against-leader":       "The rule covers pre-votes too, and applies to a Raft with lease reads.",
		"LIVE/stepped-down-without-need": "The leader has reached a working majority for 6 election timeouts.",
		"LIVE/lease-missing":             "The rule applies to a Raft that says whether it has a lease (LeaseHeld).",
		"LIVE/joint-not-left":            "The leader has 2 election timeouts after the joint configuration is committed.",
		"LIVE/early-append-lost":         onlyFirstEarly,
		"LIVE/stopped-below-limit": judgedLimits + " The requests that a server keeps for the next leader count too. The checker does not see the size " +
			"of a refused proposal, and assumes the largest command so far.",

		"BOUND/limit-exceeded":         judgedLimits + " The size of a snapshot counts too.",
		"BOUND/needless-refusal":       onlyFirstEarly,
		"BOUND/messages-without-need":  "The bound is 6 messages for each follower and each heartbeat interval, entry and read. Each duplicate that the network makes allows one more, up to twice the bound. " + whileUndisturbed + " " + onlyIfStrict,
		"BOUND/entries-sent-again":     "The bound is twice the data of the entries that the follower lacks. " + whileUndisturbed + " " + onlyIfStrict,
		"BOUND/needless-snapshot":      onlyIfStrict,
		"BOUND/appends-without-answer": onlyIfStrict,
		"BOUND/repeated-too-often":     onlyIfStrict,

		"ROUTE/request-not-kept":       onlyWithReforward,
		"ROUTE/forwarded-after-answer": onlyWithReforward,
	}
}
