package enginecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/gotest"
)

// fakeBuilds has the packages a to e. Each writes its name as a note.
func fakeBuilds(t *testing.T, workers int, compile func(ctx context.Context, name string) error) *testBuilds {
	original := compileSystem
	t.Cleanup(func() { compileSystem = original })
	compileSystem = func(s *gotest.System, ctx context.Context, notes io.Writer) error {
		defer fmt.Fprint(notes, s.Package.Name)
		return compile(ctx, s.Package.Name)
	}
	b := &testBuilds{testCommand: &testCommand{cmd: new(cobra.Command)}}
	b.cmd.Flags().Int("workers", workers, "")
	b.cmd.SetErr(new(strings.Builder))
	for _, name := range "abcde" {
		b.systems = append(b.systems, &gotest.System{Package: Package{Name: string(name)}})
	}
	return b
}

func TestBuildJobsReportInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := fakeBuilds(t, 5, func(ctx context.Context, name string) error {
			time.Sleep(time.Duration('e' - name[0])) // virtual time: later packages end first
			switch name {
			case "a", "b":
				return ctx.Err()
			case "e":
				<-ctx.Done()
			}
			return errors.New(name)
		})
		var ready []int
		err := b.all(t.Context(), func(i int) { ready = append(ready, i) })
		if notes := fmt.Sprint(b.cmd.ErrOrStderr()); fmt.Sprint(err) != "c" || notes != "abc" || !slices.Equal(ready, []int{0, 1}) {
			t.Errorf("error %v, notes %q, ready %v", err, notes, ready)
		}
	})
}

func TestBuildJobsMatchTheWorkersAndEndAtAnInterrupt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running atomic.Int32
		b := fakeBuilds(t, 3, func(ctx context.Context, name string) error {
			running.Add(1)
			defer running.Add(-1)
			<-ctx.Done()
			time.Sleep(time.Duration(name[0])) // virtual time: later packages end last
			return ctx.Err()
		})
		ctx, interrupt := context.WithCancel(t.Context())
		go func() {
			synctest.Wait()
			if n := running.Load(); n != 3 {
				t.Errorf("%d builds for 3 workers", n)
			}
			interrupt()
		}()
		err := b.all(ctx, func(int) {})
		if !errors.Is(err, context.Canceled) || running.Load() != 0 {
			t.Errorf("error %v, and %d builds go on", err, running.Load())
		}
	})
}
