package simclient

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"
)

// A program writes a message to the device as one line of JSON, and reads the reply as one line. The
// reply is there at once. version rises if a simulator could misread the messages.
const (
	devicePath = "/dev/raftsim"
	idlePath   = "/dev/raftsim-idle"
	version    = 2
)

// A new field of message or reply changes the digests of all programs that use this package, also of servers.
type message struct {
	Version    int
	Is         string
	Name       string          `json:",omitempty"`
	Text       string          `json:",omitempty"`
	Options    []string        `json:",omitempty"` // of an operation that has ended
	Requests   []string        `json:",omitempty"`
	Answer     json.RawMessage `json:",omitempty"`
	Operations []string        `json:",omitempty"`
	Judge      bool            `json:",omitempty"`
	Calls      []int64         `json:",omitempty"`
	More       bool            `json:",omitempty"` // the verdict goes on
	Args       []string        `json:",omitempty"`
	Positions  []position      `json:",omitempty"` // that the operation has involved
}

type reply struct {
	Servers   []string
	Faults    []string
	Op        *Op
	Timeout   time.Duration
	Wait      time.Duration
	Judge     bool
	History   []Record
	Positions []position // recent ones, for Op.Near
}

var device struct {
	sync.Mutex
	opened bool
	to     io.Writer // nil outside the simulator
	from   *bufio.Reader
}

var errOutside = errors.New("simclient: this program is a client for the simulator: name it in a cluster.toml, and start simrun with --cluster")

func ask(m message) (r reply, err error) {
	device.Lock()
	defer device.Unlock()
	if !device.opened {
		device.opened = true
		if f, err := os.OpenFile(devicePath, os.O_RDWR, 0); err == nil {
			device.to, device.from = f, bufio.NewReader(f)
		}
	}
	if device.to == nil {
		return r, errOutside
	}
	return exchange(device.to, device.from, m)
}

// askerOfWork returns what sends the message "next". Only Run uses idlePath, so it needs no lock, and the simulator can hold back
// its replies until there is work. Clients for bulk writes and inspections lack that device.
func askerOfWork() func(message) (reply, error) {
	idle, err := os.OpenFile(idlePath, os.O_RDWR, 0)
	if err != nil {
		return ask
	}
	from := bufio.NewReader(idle)
	return func(m message) (reply, error) { return exchange(idle, from, m) }
}

func exchange(to io.Writer, from *bufio.Reader, m message) (r reply, err error) {
	m.Version = version
	var line []byte
	if err = json.NewEncoder(to).Encode(m); err == nil {
		line, err = from.ReadBytes('\n')
	}
	if err == nil {
		err = json.Unmarshal(line, &r)
	}
	if err != nil {
		return r, fmt.Errorf("simclient: %s: %w", devicePath, err)
	}
	return r, nil
}
