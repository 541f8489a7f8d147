package bugreport

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// losses names the calls that the power loss at a position has undone, except those that further runs have shown to be harmless.
func (r *report) losses(i int) string {
	var causes, lines, lostFolders []string
	otherwise := " Its disk loses nothing."
	for _, e := range r.Events[i:] {
		if e.At > r.Events[i].At {
			break
		}
		file := e.Str("file")
		isInLostFolder := slices.ContainsFunc(lostFolders, func(folder string) bool { return strings.HasPrefix(file, folder) })
		if e.Kind != kind.DiskLoss || e.Cause != r.Events[i].Number || isInLostFolder {
			continue
		}
		if slices.Contains(r.harmless, file) {
			otherwise = " The failure also shows if its disk keeps all changes."
			continue
		}
		if strings.HasSuffix(file, "/") && e.Int("has") < 0 {
			lostFolders = append(lostFolders, file)
		}
		cause, result := loss(&e)
		at := slices.Index(causes, cause) // a rename changes two names
		if at < 0 {
			at = len(causes)
			causes, lines = append(causes, cause), append(lines, "\n- "+cause)
		}
		lines[at] += " " + result
	}
	return cmp.Or(strings.Join(lines, ""), otherwise)
}

func loss(e *record.Event) (cause, result string) {
	file, undone := code(e.Str("file")), e.Strs("undone")
	result = fmt.Sprintf("%s has %d bytes afterwards.", file, e.Int("has"))
	if e.Int("has") < 0 {
		result = file + " is gone."
	} else if len(undone) > 0 {
		result = fmt.Sprintf("%s names the same file as before that call, which has %d bytes.", file, e.Int("has"))
	}
	if len(undone) > 0 {
		call := code(undone[0] + "(" + strings.Join(undone[1:], ", ") + ")")
		if undone[0] == "name" {
			call = "call that made the name " + file + " (`open`, `mkdir`, `link` or `rename`)"
		}
		return fmt.Sprintf("The %s was not synced by an `fsync` of the directory %s.", call, code(path.Dir(path.Clean(e.Str("file"))))), result
	}
	call := "call that changed the size of " + file + " (`ftruncate`, `fallocate`, or `open` with `O_TRUNC`)"
	switch {
	case e.Value("written") != nil:
		call = fmt.Sprintf("`write` to %s at %s", code(cmp.Or(e.Str("written-as"), e.Str("file"))), seconds(sim.Time(e.Int("written"))))
	case e.Int("mapped") != 0:
		call = "store to the `mmap` of " + file
	}
	why := "no `fsync` followed"
	switch {
	case e.Value("sync-failed") != nil:
		why = "its `fsync` failed"
	case e.Int("syncing") != 0:
		why = "an `fsync` had not returned yet"
	}
	if e.Int("to") > 0 {
		result = fmt.Sprintf("Bytes between the offsets %d and %d are lost. %s", e.Int("from"), e.Int("to"), result)
	}
	if e.Str("written-as") != "" {
		result = "The file was then renamed. " + result
	}
	if e.Int("damaged") > 0 {
		result += fmt.Sprintf(" Of these, %d hold old data, zeros or garbage.", e.Int("damaged"))
	}
	return fmt.Sprintf("The %s was not synced: %s.", call, why), result
}
