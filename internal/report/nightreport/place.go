package nightreport

import (
	"io/fs"
	"net/url"
	"path"
	"path/filepath"
	"strings"

	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// Place says where the store and the report are, and how the reader starts the program.
type Place struct {
	Store string // the folder of the store, as commands name it
	Files fs.FS  // its content. Links in it must not lead outside, as in os.Root.
	From  string // the folder of the report, where its links start
	// Linked returns the file to which a link from that folder leads in place of one of the store. It may be nil.
	Linked func(from, file string) string
	// Call begins each command to paste. A report does not print the command lines that a store has,
	// because they could start any program.
	Call string
	// Program is Call without the flags that select the system under test.
	Program string
	// Bundle is the folder that the command has from --bundle, or "".
	Bundle string
	// Next is the place of a further store of the same report, or nil.
	Next *Place
}

// locate returns the path of a file of the store, and a relative link to it. Both are "" if the store
// does not have the file.
func (p Place) locate(name string) (file, link string) {
	if !fs.ValidPath(name) || strings.ContainsAny(name, `\:`) || sim.Printable(name) != name {
		return "", ""
	}
	if info, err := fs.Stat(p.Files, name); err != nil || !info.Mode().IsRegular() {
		if p.Next != nil {
			return p.Next.locate(name)
		}
		return "", ""
	}
	file = filepath.Join(p.Store, filepath.FromSlash(name))
	if strings.HasPrefix(file, "-") {
		file = "." + string(filepath.Separator) + file // not a flag
	}
	linked := file
	if p.Linked != nil {
		linked = p.Linked(p.From, file)
	}
	return file, relativeLink(p.From, linked)
}

// relativeLink returns the URL of a file for a page in a folder. It returns "" if no relative path
// leads there, as between two drives of Windows.
func relativeLink(folder, file string) string {
	from, err := filepath.Abs(folder)
	if err != nil {
		return ""
	}
	to, err := filepath.Abs(file)
	if err != nil {
		return ""
	}
	relative, err := filepath.Rel(from, to)
	if err != nil {
		return ""
	}
	parts := strings.Split(filepath.ToSlash(relative), "/")
	for i, part := range parts {
		// This also escapes the colon of a scheme, and the brackets that end a link in Markdown.
		parts[i] = strings.ReplaceAll(url.QueryEscape(part), "+", "%20")
	}
	return path.Join(parts...)
}

func (p Place) command(what, verb string, c *Case) campaign.Command {
	return campaign.Command{What: what, Line: p.Call + " " + verb + " " + campaign.Quoted(c.File)}
}

func (p Place) caseCommands(c *Case) []campaign.Command {
	all := []campaign.Command{p.command("reproduce", "replay", c)}
	if c.IsCutShort { // a replay makes all experiments
		all[0].What = "finish"
	}
	if !c.Shrunk {
		all = append(all, p.command("shrink", "shrink", c))
	}
	all = append(all, p.command("explain", "explain", c))
	if c.Page == "" {
		all = append(all, p.command("view", "view", c))
	}
	return all
}

// seedCommands returns the commands for a finding without a seed file.
func (p Place) seedCommands(scenario string, seed uint64, set []string) []campaign.Command {
	all := []campaign.Command{}
	if strings.HasPrefix(scenario, "-") { // the program would read it as a flag
		return all
	}
	for _, c := range (campaign.Hints{Program: p.Call, Call: p.Call}).Seed(scenario, seed, set) {
		if c.What != "trace" {
			all = append(all, c)
		}
	}
	return all
}
