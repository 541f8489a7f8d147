package mutants

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/scenarios"
)

// fileDiff has the changes of one file in a unified diff.
type fileDiff struct {
	line     int    // of the patch file, where the diff of this file begins
	old, new string // as in the diff; "" if the file does not exist before or after
	moved    bool   // a rename or a copy: git writes its names without the prefixes a/ and b/
	keeps    bool   // a copy: the old file stays
	hunks    []hunk
}

// hunk is a run of lines that change together, with the unchanged lines around them.
type hunk struct {
	line     int // of its header in the patch file
	old, new int // first line in the old and in the new file, from 1
	lines    []hunkLine
}

// hunkLine is a line of a hunk. Its text ends with "\n", except at the end of a file without one.
type hunkLine struct {
	mark byte // ' ' in both files, '-' in the old one, '+' in the new one
	text string
}

var (
	hunkHeader = regexp.MustCompile(`^@@ -(\d+)(?:,(\d+))? \+(\d+)(?:,(\d+))? @@`)
	moveLine   = regexp.MustCompile(`^(rename|copy) (from|to) (.+)$`)
)

// cutMax is the largest number of empty lines at the end of a file that an editor may have removed.
const cutMax = 10

// beginsDiff reports whether the diff of a file begins at line i.
func beginsDiff(lines []string, i int) bool {
	return strings.HasPrefix(lines[i], "diff -") || strings.HasPrefix(lines[i], "@@ -") ||
		strings.HasPrefix(lines[i], "--- ") && i+1 < len(lines) && strings.HasPrefix(lines[i+1], "+++ ")
}

// parseDiffs reads the diffs from line start on, counted from 0. It skips text between them, such
// as the messages of commits, and diffs that change no line and no name: a new mode, an empty file.
// Errors are *scenarios.FileError.
func parseDiffs(file string, lines []string, start int) (all []fileDiff, err error) {
	fail := func(line int, format string, values ...any) ([]fileDiff, error) {
		return nil, &scenarios.FileError{File: file, Line: line, Problem: fmt.Sprintf(format, values...)}
	}
	var d *fileDiff // the one that is being read
	for i := start; i < len(lines); i++ {
		line := strings.TrimRight(lines[i], " \t")
		move := moveLine.FindStringSubmatch(line)
		switch {
		case strings.HasPrefix(line, "diff --cc "), strings.HasPrefix(line, "diff --combined "):
			return fail(i+1, "this is the combined diff of a merge: use one against a single commit, like that of git diff HEAD")
		case strings.HasPrefix(line, "diff -"):
			all = append(all, fileDiff{line: i + 1})
			d = &all[len(all)-1]
		case strings.HasPrefix(line, "--- ") && beginsDiff(lines, i):
			if d == nil || len(d.hunks) > 0 || d.old+d.new != "" && !d.moved {
				all = append(all, fileDiff{line: i + 1})
				d = &all[len(all)-1]
			}
			i++
			if !d.moved {
				d.old, d.new = diffName(line[len("--- "):]), diffName(lines[i][len("+++ "):])
			}
		case strings.HasPrefix(line, "@@ -"):
			if d == nil || d.old+d.new == "" {
				return fail(i+1, "a hunk without the name of its file: the lines --- a/FILE and +++ b/FILE must stand before it")
			}
			h, next, err := parseHunk(file, lines, i)
			if err != nil {
				return nil, err
			}
			d.hunks = append(d.hunks, h)
			i = next - 1
		case d == nil || len(d.hunks) > 0: // text between diffs
		case move != nil:
			d.moved, d.keeps = true, move[1] == "copy"
			if name := diffName(move[3]); move[2] == "from" {
				d.old = name
			} else {
				d.new = name
			}
		case strings.HasPrefix(line, "Binary files "), line == "GIT binary patch":
			return fail(i+1, "a binary file changes: leave it out, like with git diff -- '*.go'")
		}
	}
	all = slices.DeleteFunc(all, func(d fileDiff) bool { return !d.moved && len(d.hunks) == 0 })
	for i := range all {
		all[i].settle()
	}
	return all, nil
}

// settle sets the final names. A file whose content changes gets one name, and a new or removed
// file has only one. It handles the differences between programs: diff -N names a file that does
// not exist and says that it has no lines, and the name of a copy may have another ending, like
// x.go.orig.
func (d *fileDiff) settle() {
	if d.moved || d.old == "" || d.new == "" {
		return
	}
	first := &d.hunks[0]
	switch {
	case first.old == 0 && first.count('+') == 0:
		d.old = ""
	case first.new == 0 && first.count('-') == 0:
		d.new = ""
	case strings.HasPrefix(below(d.new), below(d.old)):
		d.new = d.old
	default:
		d.old = d.new
	}
}

// below returns a name without its first folder.
func below(name string) string { return name[strings.IndexByte(name, '/')+1:] }

// count returns the number of lines in the old or new file: all lines except those with the mark of
// the other one.
func (h *hunk) count(without byte) (n int) {
	for _, l := range h.lines {
		if l.mark != without {
			n++
		}
	}
	return n
}

// diffName reads the name of a file from a line of a diff. git quotes unusual names, and diff adds
// a tab and the time. It returns "" for /dev/null.
func diffName(s string) string {
	s, _, _ = strings.Cut(s, "\t")
	s = strings.TrimSpace(s)
	if unquoted, err := strconv.Unquote(s); err == nil {
		s = unquoted
	}
	if s == "/dev/null" {
		return ""
	}
	return s
}

// parseHunk reads the hunk whose header is line i, counted from 0. It also returns the line after
// the hunk.
func parseHunk(file string, lines []string, i int) (h hunk, next int, err error) {
	fail := func(line int, format string, values ...any) (hunk, int, error) {
		return h, 0, &scenarios.FileError{File: file, Line: line, Problem: fmt.Sprintf(format, values...)}
	}
	m := hunkHeader.FindStringSubmatch(lines[i])
	if m == nil {
		return fail(i+1, "a hunk begins with @@ -LINE,COUNT +LINE,COUNT @@, not %q", lines[i])
	}
	var numbers [4]int
	for k, digits := range m[1:] {
		numbers[k] = 1 // a count of 1 may be left out
		if digits == "" {
			continue
		}
		if numbers[k], err = strconv.Atoi(digits); err != nil {
			return fail(i+1, "%s is more than a file has lines", digits)
		}
	}
	h = hunk{line: i + 1, old: numbers[0], new: numbers[2]}
	oldLeft, newLeft := numbers[1], numbers[3]
	miscounted := func() (hunk, int, error) {
		return fail(h.line, "the header of the hunk announces %d old and %d new lines, but %d and %d follow", numbers[1], numbers[3], numbers[1]-oldLeft, numbers[3]-newLeft)
	}
	for next = i + 1; oldLeft > 0 || newLeft > 0; next++ {
		line := " " // an empty line at the end of the file that an editor has removed
		if next < len(lines) {
			line = lines[next]
		} else if oldLeft != newLeft || oldLeft > cutMax {
			return miscounted()
		}
		if line == "" {
			line = " " // mail programs and editors remove spaces at the ends of lines
		}
		switch line[0] {
		case ' ':
			oldLeft--
			newLeft--
		case '-':
			oldLeft--
		case '+':
			newLeft--
		case '\\':
			h.cutNewline()
			continue
		default:
			if beginsDiff(lines, next) {
				return miscounted()
			}
			return fail(next+1, "a line of a hunk begins with a space, - or +, not %q (a mail program may have broken the line before)", line[:1])
		}
		if oldLeft < 0 || newLeft < 0 {
			return miscounted()
		}
		h.lines = append(h.lines, hunkLine{line[0], line[1:] + "\n"})
	}
	if next < len(lines) && strings.HasPrefix(lines[next], `\ `) {
		h.cutNewline()
		next++
	}
	if h.count(' ') == 0 {
		return fail(h.line, "the hunk changes nothing")
	}
	return h, min(next, len(lines)), nil
}

// cutNewline handles "\ No newline at end of file", which refers to the line before it.
func (h *hunk) cutNewline() {
	if n := len(h.lines); n > 0 {
		h.lines[n-1].text = strings.TrimSuffix(h.lines[n-1].text, "\n")
	}
}
