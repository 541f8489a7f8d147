package requests

// Topic says what a note to the simulator contains. Unlike a message to the device, a note takes no virtual time and
// allocates nothing, so it moves no run.
type Topic int

const (
	TopicVersion   Topic = iota // a value, a space, and its version
	TopicResponder              // the server of the next response
	TopicResponse               // its number is the status
	TopicCuts                   // the reply is the number of connections with this machine that the stop of a server has closed
)

// Wanted is the reply to a note whose like the simulator wants again.
const Wanted = 1

// reportWhole notes a response, as long as the simulator wants them.
func (c *client) reportWhole(server string, a *answer, err error) {
	if err != nil || !c.reportsWhole {
		return
	}
	text := a.text
	if a.null {
		text = "nil"
	}
	c.reportsWhole = note(TopicResponder, 0, server) == Wanted && note(TopicResponse, a.status, text) == Wanted
}
