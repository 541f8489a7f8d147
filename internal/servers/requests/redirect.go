package requests

import (
	"cmp"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// target is where a request goes.
type target struct {
	Server
	location *url.URL // of HTTP: it replaces the path, unless it is nil
	host     string   // with location: the header Host
	asking   bool     // of Redis: ASKING comes before the command
	guessed  bool     // if this server is down, another one may take the request
}

// maxHops is how many redirects of HTTP or of Redis Cluster an operation follows.
const maxHops = 10

// redirect is an answer after which the client has sent its request again.
type redirect struct {
	Server   string // that gave the answer
	Answer   string
	Location string `json:",omitempty"` // of HTTP
}

func redirectOf(from target, a answer) redirect {
	r := redirect{Server: from.Name, Answer: a.String()}
	if a.location != nil {
		r.Location = a.location.String()
	}
	return r
}

// follow returns where the protocol itself sends a request after an answer. found is false if it names no place.
func (c *client) follow(from target, a answer) (to target, found bool) {
	if a.location != nil {
		return c.locate(from, a), true
	}
	if !a.isOfCluster() {
		return target{}, false
	}
	server, found := namedIn(a.text, c.Servers)
	return target{Server: server, asking: strings.HasPrefix(a.text, "ASK "), guessed: true}, found
}

// isOfCluster reports whether an answer is a redirect of Redis Cluster.
func (a answer) isOfCluster() bool {
	return a.failed && a.status == 0 && (strings.HasPrefix(a.text, "MOVED ") || strings.HasPrefix(a.text, "ASK "))
}

// locate returns where a redirect of HTTP leads.
func (c *client) locate(from target, a answer) target {
	to := target{Server: from.Server, location: a.location, host: a.host}
	if a.location.Hostname() != from.Address {
		to.Server = c.server(a.location.Hostname())
	}
	to.Port = cmp.Or(a.location.Port(), "80")
	if c.usesTLS(to) {
		to.Port = cmp.Or(a.location.Port(), "443")
	}
	return to
}

func (c *client) usesTLS(to target) bool {
	return c.TLS || to.location != nil && to.location.Scheme == "https"
}

// moved reports whether HTTP itself says that a request had no effect, and names another place for it. Servers also answer
// with 302 and 303 after they have done the work. So a write follows 302 only to another server, and never 303.
func (r Request) moved(a answer, toAnother bool) bool {
	reads := r.Words[0] == http.MethodGet && r.Result == Value || r.Result == List || r.Extras.Events != nil
	switch a.status {
	case http.StatusMovedPermanently, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return true
	case http.StatusFound:
		return reads || toAnother
	}
	return reads && a.status == http.StatusSeeOther
}

var hostName = regexp.MustCompile(`\b(\d+\.\d+\.\d+\.\d+|n\d+)\b`)

// HostsIn returns the words of a text that can be the name or the address of a server.
func HostsIn(text string) []string { return hostName.FindAllString(text, -1) }

// namedIn returns the first of some servers that a text names, or else the first of them.
func namedIn(text string, servers []Server) (server Server, found bool) {
	for _, host := range HostsIn(text) {
		if at := slices.IndexFunc(servers, func(s Server) bool { return s.Name == host || s.Address == host }); at >= 0 {
			return servers[at], true
		}
	}
	return servers[0], false
}
