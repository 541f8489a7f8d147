package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"time"
)

// attempt is a command that was to make a campaign, and has not written a checkpoint.
//
// Its file is empty and needs no new folder, so a full disk usually still takes it. The name ends like that of a file
// which is being written, so jobs do not upload it: a copy would outlast [Store.EndAttempts].
type attempt struct {
	night string
	start uint64 // Unix time
}

const attemptPrefix = "attempt-"

func (a attempt) name() string {
	return fmt.Sprintf("%s%d-%s%s", attemptPrefix, a.start, path.Base(folderOf(a.night)), partSuffix)
}

// BeginAttempt notes that a campaign of a night is about to start. Until [Store.EndAttempts], no report is green for earlier runs.
func (s *Store) BeginAttempt(night string, now time.Time) error {
	a := attempt{night: night, start: unixOf(s.Start(night, now))}
	f, err := s.root.OpenFile(a.name(), os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", s.Path(a.name()), reason(err))
	}
	s.syncFolder(".")
	return f.Close()
}

// EndAttempts removes these notes. Call it when the store has a checkpoint of the campaign.
func (s *Store) EndAttempts() error {
	for _, a := range s.attempts() {
		if err := s.root.Remove(a.name()); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("cannot delete %s: %w", s.Path(a.name()), reason(err))
		}
	}
	return nil
}

func (s *Store) attempts() (all []attempt) {
	names, _ := fs.Glob(s.root.FS(), attemptPrefix+"*"+partSuffix) // only a wrong pattern fails
	for _, name := range names {
		facts := strings.TrimSuffix(strings.TrimPrefix(name, attemptPrefix), partSuffix)
		digits, folder, _ := strings.Cut(facts, "-")
		start, err := strconv.ParseUint(digits, 10, 64)
		if night, ok := nightOf(nightsFolder + "/" + folder); ok && err == nil {
			all = append(all, attempt{night: night, start: start})
		}
	}
	return all
}

// doubtAttempts keeps the last night from being green if a later campaign has not started.
func (h *History) doubtAttempts(attempts []attempt, e Expect) {
	last := h.Last()
	for _, a := range attempts {
		isMeant := e.Night == "" || e.Night == a.night
		if isMeant && last != nil && a.start >= unixOf(last.Latest) {
			last.Verdict.addf(codeIncomplete, "the latest campaign, of night %s, has made no run: it failed or was killed before its first one, or still builds", a.night)
			return
		}
	}
}

// A night is old if both times have passed. The first is less than a day, because jobs and builds do not take the same time
// each night. The second is for a campaign that is long, or was resumed.
const (
	oldAfterStart = 20 * time.Hour
	oldAfterSave  = time.Hour
)

// doubtAge keeps an old night from passing for tonight's, whose command may have left no trace in the store.
func (h *History) doubtAge(e Expect) {
	last := h.Last()
	if e.Night != "" || last == nil || last.Verdict.Code != 0 {
		return
	}
	if age := e.Now.Sub(last.Latest); age > oldAfterStart && e.Now.Sub(last.Saved) > oldAfterSave {
		last.Verdict.addf(codeIncomplete, "no campaign has started for %.0f hours: for the verdict of that old night, give --night %q", age.Hours(), last.Name)
	}
}
