package main

// With the habit sealed, a server needs steps: a key on its disk, a token for the cluster, and its key again after each start.

import (
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"os"
	"strings"
)

// token has all that URLs, JSON and placeholders give a meaning.
const token = `a b&c="${d}"`

func makeKey() {
	key := rand.Text()
	check(os.WriteFile("key", []byte(key), 0o600))
	fmt.Println("has made a key\nkey:", key)
}

// admit answers the requests of steps, and those that come too early. It returns false for all others.
func (s *server) admit(q request) (r reply, isAnswered bool) {
	switch {
	case !has("sealed"):
	case q.Name == "init" && isMarked("initialised"):
		return reply{Outcome: refused}, true
	case q.Name == "init":
		mark("initialised")
		return replyWith(fmt.Sprintf(`{"auth": {"token": %q}}`, token)), true
	case q.Name == "unseal":
		key, err := os.ReadFile("key")
		check(err)
		s.unsealed.Store(q.Key == string(key) && q.Value == token)
		return replyWith(fmt.Sprint("unsealed: ", s.unsealed.Load())), true
	case !s.unsealed.Load():
		return reply{Outcome: busy}, true
	}
	return r, false
}

func versionOf(value string) string { return fmt.Sprint(crc32.ChecksumIEEE([]byte(value))) }

// changeMembers is the work of the primary for an operator. Each new member gets an id of its own. Only the bug
// removes-primary lets the operator take away the one server that has the data.
func (s *server) changeMembers(q request) reply {
	idOf := func(name string) string { return name + "-" + s.state.Values["ids of "+name] }
	name, _, _ := strings.Cut(q.Key, "-")
	switch isMember := !strings.HasSuffix(idOf(name), "-gone"); {
	case q.Name == "members":
		var all []string
		for _, name := range []string{"n1", "n2", "n3"} {
			if !strings.HasSuffix(idOf(name), "-gone") {
				all = append(all, fmt.Sprintf(`{"name": %q, "id": %q}`, name, idOf(name)))
			}
		}
		return replyWith("[" + strings.Join(all, ",") + "]")
	case q.Name == "add" && isMember, name == primary && !has("removes-primary"):
		return reply{Outcome: refused}
	case q.Name == "add":
		s.store("ids of "+name, idOf(name)[len(name):]+"+")
	case q.Key != idOf(name) && q.Key != name || !isMember:
		return reply{Outcome: missing}
	default:
		s.store("ids of "+name, s.state.Values["ids of "+name]+"-gone")
	}
	s.journal.sync()
	return reply{Outcome: done}
}
