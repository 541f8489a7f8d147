package status

import "time"

// FirstSilence is how long work may take before a line says what it is.
const FirstSilence = 5 * time.Second

// Remind calls say with the time so far, until stop is called. The pauses begin with pause, and grow to half a minute.
func Remind(pause time.Duration, say func(passed time.Duration)) (stop func()) {
	const longest = 30 * time.Second
	began, stopped := time.Now(), make(chan struct{})
	go func() {
		for ; ; pause = min(2*pause, longest) {
			select {
			case <-stopped:
				return
			case <-time.After(pause):
				say(time.Since(began).Round(time.Second))
			}
		}
	}()
	return func() { stopped <- struct{}{} }
}
