package simclient

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"sync"
)

// Choose returns a number from 0 to n-1 for an option of the operation, like op.Choose("limit", 4). It depends
// only on Draw, Only and the word, and different words give independent numbers. Let 0 stand for the plainest choice:
// shrink sets each option to 0 that a failure does not need, and explain shows the others, like "limit=2". A word has
// neither ',' nor '='. Take all options from Choose, Pick, OneIn, Size or Near: other random numbers change when shrink removes operations.
func (op Op) Choose(word string, n int) int {
	at := op.draw(word, n)
	if at != 0 {
		op.notes.add(word + "=" + strconv.Itoa(at))
	}
	return at
}

// Pick is Choose among values, of which the first is the plainest. explain shows a number, bool or string
// itself, like "timeout=100ms", and the position of any other value.
func Pick[T any](op Op, word string, values ...T) T {
	at := op.draw(word, len(values))
	switch kind := reflect.ValueOf(values[at]).Kind(); {
	case at == 0, kind != reflect.Pointer && reflect.DeepEqual(values[at], values[0]):
	case kind <= reflect.Float64, kind == reflect.String:
		op.notes.add(fmt.Sprint(word, "=", values[at]))
	default:
		op.notes.add(fmt.Sprint(word, "=", at))
	}
	return values[at]
}

// OneIn reports whether Choose(word, n) is n-1. If so, explain shows the word.
func (op Op) OneIn(word string, n int) bool {
	yes := op.draw(word, n) == n-1
	if yes {
		op.notes.add(word)
	}
	return yes
}

// Describe tells explain about a request that the operation sends, like "get k0 of revision 5".
func (op Op) Describe(request string) {
	if n := op.notes; n != nil {
		n.Lock()
		defer n.Unlock()
		n.requests = append(n.requests, request)
	}
}

func (op Op) draw(word string, n int) int {
	if n < 2 || op.isPlain(word) {
		return 0
	}
	return int(op.hash(word) % uint64(n))
}

func (op Op) isPlain(word string) bool {
	return op.Draw == 0 || op.Only != "" && !strings.Contains(", "+op.Only+", ", ", "+word+", ")
}

func (op Op) hash(word string) uint64 {
	sum := sha256.Sum256([]byte(strconv.FormatUint(uint64(op.Draw), 10) + " " + word))
	return binary.BigEndian.Uint64(sum[:])
}

// notes go to the simulator with the outcome of their operation. A message of their own would move the run.
type notes struct {
	sync.Mutex
	options, requests []string
	involved          []position
	recent            []position // from the simulator; see Near
}

func (n *notes) add(option string) {
	if n != nil {
		n.Lock()
		defer n.Unlock()
		n.options = append(n.options, option)
	}
}

func (n *notes) addTo(m *message) {
	n.Lock()
	defer n.Unlock()
	m.Options, m.Requests = n.options, n.requests
	m.Positions = append([]position(nil), n.involved...) // a goroutine of the operation may still change them
}
