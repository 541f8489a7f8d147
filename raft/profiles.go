package raft

import "time"

// Profile is a named set of timings and limits. Its Config has no ID.
type Profile struct {
	Name   string
	Config Config
}

// ProfileFast is for servers in one data center. Election timeouts are random between 150 and 300
// ms (paper §9.3), and heartbeats are 50 ms apart.
func ProfileFast() Profile {
	return Profile{Name: "fast", Config: Config{ElectionTimeout: 150 * time.Millisecond, HeartbeatInterval: 50 * time.Millisecond}}
}

// ProfileWide is for servers in distant data centers. Election timeouts are random between 1 and 2
// s, and heartbeats are 100 ms apart.
func ProfileWide() Profile {
	return Profile{Name: "wide", Config: Config{ElectionTimeout: time.Second, HeartbeatInterval: 100 * time.Millisecond}}
}

// ProfileConversation sends one append at a time to each follower, with at most 50 entries. The
// leader sends the next one after the answer. Heartbeats are a third of the election timeout apart.
func ProfileConversation(electionTimeout time.Duration) Profile {
	return Profile{Name: "conversation", Config: Config{
		ElectionTimeout:      electionTimeout,
		HeartbeatInterval:    electionTimeout / 3,
		MaxEntriesPerMessage: 50,
		DisablePipeline:      true,
	}}
}

// conversationTimeout is the election timeout of that profile in Profiles.
const conversationTimeout = 300 * time.Millisecond

// Profiles returns all named profiles.
func Profiles() []Profile {
	return []Profile{ProfileFast(), ProfileWide(), ProfileConversation(conversationTimeout)}
}
