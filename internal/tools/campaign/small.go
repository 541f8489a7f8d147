package campaign

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/sim"
)

// ErrNotReplayed reports that a search has found cases with a violation, and that a replay of their
// files does not show it.
var ErrNotReplayed = errors.New("the cases that the search found do not show the violation when they are replayed from scratch, " +
	"so no file was written: " + stateOutlives)

const stateOutlives = "look for state that one run leaves to the next"

// WriteSmallest writes the seed file of the last case in found whose file shows its violation. found
// has the results of a search, from the largest case to the smallest. A search makes many runs in
// one world, so each file is parsed and replayed in a new world before it is written.
//
// WriteSmallest returns the name of the file, the case in it, and its recorded run. If path has
// another case and force is not set, the name gets a number. The case is also returned with an error
// of writing. The error is ErrNotReplayed if no file shows the violation.
func WriteSmallest(cat *scenarios.Catalogue, found []*shrink.Result, path string, force bool, h Hints, hang time.Duration) (string, *shrink.Result, *scenarios.Result, error) {
	var failed error
	var refuted []*scenarios.Case
	for _, r := range slices.Backward(found) {
		if slices.Contains(refuted, r.Case) {
			continue // a search ends with a case that it has reported before
		}
		f := smallFile{cat: cat, hints: h, small: *r}
		if len(refuted) > 0 {
			f.small.Whole, f.small.Refuted, f.small.Runs = false, len(refuted), found[len(found)-1].Runs
		}
		switch shows, err := f.replay(path, hang); {
		case errors.As(err, new(*HangError)): // each further one could take as long
			return "", nil, nil, err
		case shows:
			f.small.Recorded = f.recorded
			path, err = f.write(path, force)
			return path, &f.small, f.recorded, err
		case err != nil:
			failed = err
		}
		refuted = append(refuted, r.Case)
	}
	if failed != nil {
		return "", nil, nil, fmt.Errorf("%w (a replay failed: %v)", ErrNotReplayed, failed)
	}
	return "", nil, nil, ErrNotReplayed
}

// smallFile is the seed file of a case that a search has found.
type smallFile struct {
	cat      *scenarios.Catalogue
	hints    Hints
	small    shrink.Result
	recorded *scenarios.Result
}

// replay records the run of the case, and reports whether the text of the file repeats the
// violation.
func (f *smallFile) replay(path string, hang time.Duration) (shows bool, err error) {
	if f.recorded, err = Record(f.cat, f.small.Case, hang); err != nil || !broke(f.recorded, sim.Printable(f.small.Signature)) || !has(f.recorded, sim.Printable(f.small.Identity)) {
		return false, err
	}
	text, err := f.text(path)
	if err != nil {
		return false, err
	}
	file, err := f.cat.ParseSeedFile(path, text)
	if err != nil {
		return false, err
	}
	r, err := Replay(f.cat, file, scenarios.RunOptions{NoRemarks: true}, hang)
	return err == nil && r.Outcome == Reproduced, err
}

func (f *smallFile) text(path string) ([]byte, error) {
	text, err := Written{Case: f.small.Case, Result: namedAfter(f.recorded, cmp.Or(f.small.Identity, f.small.Signature)), Similar: f.small.Similar}.Text(f.cat, path, f.hints)
	if err != nil || f.small.Whole {
		return text, err
	}
	title := []byte(scenarios.SeedFileTitle + "\n\n")
	return bytes.Replace(text, title, append(title, cutShortLine+"\n"...), 1), nil
}

func (f *smallFile) write(path string, force bool) (string, error) {
	text, err := f.text(path)
	if err != nil {
		return "", err
	}
	if err = WriteFile(path, text, force); errors.Is(err, ErrDiffers) {
		path, err = WriteNew(filepath.Dir(path), strings.TrimSuffix(filepath.Base(path), ".seed"), f.text)
	}
	if err != nil {
		return "", err
	}
	if f.small.Whole {
		err = unmark(path)
	}
	return path, err
}

// cutShortLine marks the file of a search that did not finish. It is in the part for people, because
// older programs refuse a file with a new key, and bisect gives files to older programs.
const cutShortLine = "Not fully shrunk: the search for a smaller case was cut short."

// CutShort reports whether a seed file comes from a search for a smaller case that did not finish.
func CutShort(f *scenarios.SeedFile) bool { return strings.Contains(f.Human, cutShortLine) }

// IsSearched reports whether a file has the name of the result of a search for a smaller case.
func IsSearched(path string) bool { return strings.Contains(filepath.Base(path), SmallSuffix) }

// unmark removes the mark that an earlier search has left in a file with the same case.
func unmark(path string) error {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return err
	}
	text, err := recordfile.ReadSeedFile(path)
	before, after, marked := bytes.Cut(text, []byte(cutShortLine))
	if err != nil || !marked {
		return err
	}
	return WriteFile(path, append(before, bytes.TrimLeft(after, "\r\n")...), true)
}

// RefutedSentence says that the result of a search is not the smallest case that the search has
// found, and why. It returns "" if r is that case, or nil.
func RefutedSentence(r *shrink.Result) string {
	if r == nil || r.Refuted == 0 {
		return ""
	}
	return fmt.Sprintf("%s showed the violation in the search, but not in a replay from scratch: %s", evidence.Counted(r.Refuted, "smaller case"), stateOutlives)
}
