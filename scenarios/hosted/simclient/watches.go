package simclient

import (
	"context"
	"encoding/json"
	"errors"
	"time"
)

// Watch is one stream of events.
type Watch struct {
	Op
	From uint64 // the first position that it wants

	oneKey  bool
	next    uint64
	outcome chan error // of its operation; only the first one counts
}

// WatchFunc asks w.Server for the events from w.From on, and calls w.Event for each. It runs in a goroutine beside the next
// operations, until its context ends. If it returns nil, as a long poll does, it is called again from the next position.
type WatchFunc func(ctx context.Context, w *Watch) error

// WatchAll returns the operation watch, for a function that watches all keys.
func WatchAll(f WatchFunc) Func { return watchWith(f, false) }

// WatchKey returns the operation watch, for a function that watches w.Key.
func WatchKey(f WatchFunc) Func { return watchWith(f, true) }

// Event reports a change of a key. The value "" is a delete.
func (w *Watch) Event(key, value string, position uint64) {
	w.tell(watched{Events: []event{{Key: key, Value: value, Position: position}}})
	if position >= w.next {
		w.next = position + 1
	}
	w.Accepted()
}

// Progress reports a progress notification: the server says that it has sent all events up to a position.
func (w *Watch) Progress(position uint64) { w.tell(watched{Progress: position}) }

// KeepsAlive says that the function notices a dead connection within a second, for example by TCP keep-alive.
// Its stream must then catch up after a fault, or end with an error.
func (w *Watch) KeepsAlive() { w.tell(watched{KeepsAlive: true}) }

// Accepted lets the client begin its next operation before the first event.
func (w *Watch) Accepted() { w.endOperation(nil) }

// Compacted marks the error of a WatchFunc whose server no longer has the position.
func Compacted(err error) error {
	if err == nil {
		return nil
	}
	return compacted{err}
}

type compacted struct{ error }

type event struct {
	Key, Value string
	Position   uint64
}

type watched struct {
	OneKey, Compacted bool
	KeepsAlive        bool
	Progress          uint64
	Events            []event
	End               string
}

func watchWith(f WatchFunc, oneKey bool) Func {
	var closeSlot [2]context.CancelFunc
	return func(ctx context.Context, op Op) (any, error) {
		var in struct{ Watch struct{ From, Slot uint64 } }
		inputs(op, &in)
		if closeEarlier := closeSlot[in.Watch.Slot]; closeEarlier != nil {
			closeEarlier()
		}
		var open context.Context
		open, closeSlot[in.Watch.Slot] = context.WithCancel(context.Background())
		w := &Watch{Op: op, oneKey: oneKey, next: in.Watch.From, outcome: make(chan error, 1)}
		w.tell(watched{})
		deadline, _ := ctx.Deadline()
		go w.poll(open, f, time.Until(deadline))
		select {
		case err := <-w.outcome:
			return nil, err
		case <-ctx.Done():
			return nil, errors.New("the watch has no response yet")
		}
	}
}

func (w *Watch) poll(ctx context.Context, f WatchFunc, timeout time.Duration) {
	const emptyPollsInTimeout = 4
	var err error
	for err == nil && ctx.Err() == nil {
		if w.next == w.From {
			time.Sleep(timeout / emptyPollsInTimeout)
		}
		w.From = w.next
		err = f(ctx, w)
		if err == nil {
			w.Accepted()
		}
	}
	if ctx.Err() != nil {
		return
	}
	isCompacted := errors.As(err, new(compacted))
	w.tell(watched{End: "error: " + err.Error(), Compacted: isCompacted})
	if isCompacted {
		err = nil
	}
	w.endOperation(err)
}

func (w *Watch) endOperation(err error) {
	select {
	case w.outcome <- err:
	default:
	}
}

func (w *Watch) tell(got watched) {
	got.OneKey = w.oneKey
	text, _ := json.Marshal(got) // it has only plain values
	_, _ = ask(message{Is: "watched", Answer: text, Calls: []int64{int64(w.Number)}})
}
