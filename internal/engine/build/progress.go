package build

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Progress says how far a build is. All is 0 before the go command compiles.
type Progress struct {
	Downloads int // modules
	Done, All int // packages
}

func (p Progress) String() string {
	if p == (Progress{}) {
		return "the go command is still at work"
	}
	if p.All == 0 {
		return fmt.Sprintf("downloading modules, %d so far", p.Downloads)
	}
	return fmt.Sprintf("%d of %d packages are compiled", p.Done, p.All)
}

// The time between two reports doubles from the first to the longest one.
const (
	firstProgress   = 5 * time.Second
	longestProgress = time.Minute
)

// remarks takes the standard error of a go command.
type remarks struct {
	mutex sync.Mutex
	text  strings.Builder
}

func (r *remarks) Write(b []byte) (int, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.text.Write(b)
}

func (r *remarks) lines() []string {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return strings.Split(r.text.String(), "\n")
}

// complaint returns the text without the lines of -v.
func (r *remarks) complaint() string {
	return strings.TrimSpace(strings.Join(slices.DeleteFunc(r.lines(), namesPackage), "\n"))
}

// namesPackage reports whether a line is from -v, which names each package that is not in the cache.
func namesPackage(line string) bool { return line != "" && !strings.ContainsAny(line, " \t:") }

// watch reports the progress of a go command until stop is called.
func (b *builder) watch(said *remarks, pause time.Duration) (stop func()) {
	if b.source.Progress == nil {
		return func() {}
	}
	ended := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for ; ; pause = min(2*pause, longestProgress) {
			select {
			case <-ended:
				return
			case <-time.After(pause):
			}
			if p := b.progress(said.lines()); p != (Progress{}) || pause > firstProgress {
				b.source.Progress(p)
			}
		}
	})
	return func() {
		close(ended)
		watcher.Wait()
	}
}

// progress returns the zero value if the go command has found nothing new.
func (b *builder) progress(lines []string) (p Progress) {
	for _, line := range lines {
		if strings.HasPrefix(line, "go: downloading ") {
			p.Downloads++
		}
	}
	if !b.compilesTests && !slices.ContainsFunc(lines, namesPackage) {
		return p // a second go command could still disturb the first one, which may change its go.mod
	}
	quiet := *b
	quiet.source.Progress = nil
	list := []string{"list", "-deps", fmt.Sprint("-test=", b.source.Test), "-f", "{{.Stale}}"}
	stale, err := quiet.run(slices.Concat(list, b.flags, []string{b.source.Package})...)
	if err == nil {
		p.Done = strings.Count(stale, "false")
		p.All = p.Done + strings.Count(stale, "true")
	}
	return p
}
