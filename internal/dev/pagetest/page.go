// Package pagetest runs the commands of a Markdown page, and checks that they print what the page
// says. Only tests import it.
//
// A command is a line of an indented block that begins with "$ ". A backslash continues it on the next
// line. The lines after it, up to the next command or the end of the block, are its stated result:
//
//	$ cd scenarios/etcdraft
//	$ go run ./simrun campaign mixed \
//	    --seeds 1-20
//	found in mixed seed 3: LIVE/no-leader
//	... no leader 10s after all faults ended
//
// "cd" names the folder of all later commands, from the root of the repository; one that begins with ".." goes up from
// the last folder. The command must print the words of the result in this order. Spaces and line ends do not count.
// The word "..." stands for any words, and the output may have more words before and after the result.
// Lines of progress do not count.
//
// A fence for go, toml or txtar is a listing, which has no commands.
package pagetest

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// command is a command of a page.
type command struct {
	line   int    // of the page, from 1
	folder string // from the root of the repository
	text   string
	result string
}

// page has the commands of a page.
type page struct {
	commands []command
	listings map[string][]string // by language
	stray    []string            // says where the page has code that may be a command, but is not written as one
}

// inline matches a command within a sentence.
var inline = regexp.MustCompile("`(\\$ |go\\s+(run|test|build|tool)\\s|simrun\\S*\\s)[^`]*`")

// bare matches a command that lacks its "$ ".
var bare = regexp.MustCompile(`^    (go (run|test|build|tool|install)|simrun) `)

// listing matches a fence with its language and its text.
var listing = regexp.MustCompile("(?ms)^```(go|toml|txtar)\r?\n(.*?)^```")

// parse finds the commands in the text of a page.
func parse(text string) (p page) {
	folder, open, continued := ".", false, false // open: the next line of the block belongs to the last command
	p.listings = map[string][]string{}
	for _, m := range listing.FindAllStringSubmatch(text, -1) {
		p.listings[m[1]] = append(p.listings[m[1]], m[2])
		text = strings.Replace(text, m[0], strings.Repeat("\n", strings.Count(m[0], "\n")), 1)
	}
	for i, line := range strings.Split(text, "\n") {
		code, indented := strings.CutPrefix(line, "    ")
		code = strings.TrimSpace(code)
		typed, isCommand := strings.CutPrefix(code, "$ ")
		to, isCd := strings.CutPrefix(typed, "cd ")
		switch {
		case strings.HasPrefix(code, "```"):
			p.stray = append(p.stray, fmt.Sprintf("%d: a fence: indent commands by four spaces instead", i+1))
		case code == "": // a result can have empty lines
			continued = false
		case !indented:
			open, continued = false, false
		case continued:
			last := &p.commands[len(p.commands)-1]
			code, continued = strings.CutSuffix(code, `\`)
			last.text += code
		case isCommand && isCd && strings.HasPrefix(to, ".."):
			folder, open = path.Join(folder, to), false
		case isCommand && isCd:
			folder, open = path.Clean(to), false
		case isCommand:
			typed, continued = strings.CutSuffix(typed, `\`)
			p.commands, open = append(p.commands, command{line: i + 1, folder: folder, text: typed}), true
		case open && !bare.MatchString(line):
			p.commands[len(p.commands)-1].result += code + "\n"
		default:
			p.stray = append(p.stray, fmt.Sprintf("%d: %q: begin a command with \"$ \"", i+1, code))
		}
	}
	for _, at := range inline.FindAllStringIndex(text, -1) {
		line := 1 + strings.Count(text[:at[0]], "\n")
		p.stray = append(p.stray, fmt.Sprintf("%d: %s: put a command into a block of its own", line, text[at[0]:at[1]]))
	}
	return p
}

// progress matches the lines that depend on the speed of the machine. The first worker to see a failure announces it.
var progress = regexp.MustCompile(`(?m)^(([\d.]+[hms]+/?)+: |found \S+  seed \d|\S+( seed \d+)? fails: |.*, for \w+ now$).*\n`)

func withoutProgress(text string) string { return progress.ReplaceAllString(text, "") }

// compare returns an error if the command has no stated result, or if output does not have it.
func (c command) compare(output string) error {
	rest, stated := strings.Fields(withoutProgress(output)), false
	for part := range strings.SplitSeq(" "+strings.Join(strings.Fields(withoutProgress(c.result)), "  ")+" ", " ... ") {
		words := strings.Fields(part)
		stated = stated || len(words) > 0
		for len(rest) >= len(words) && !slices.Equal(rest[:len(words)], words) {
			rest = rest[1:]
		}
		if len(rest) < len(words) {
			return fmt.Errorf("the page says\n\t%s\nand the command prints\n%s", strings.Join(words, " "), output)
		}
		rest = rest[len(words):]
	}
	if !stated {
		return fmt.Errorf("the page states no result; the command prints\n%s", output)
	}
	return nil
}
