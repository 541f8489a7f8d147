// Package help writes the help of the commands, and completes them in shells.
package help

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/subject"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/report/wrap"
)

// Helper explains the commands of one program.
type Helper struct{ target *target.Target }

// New returns the helper of a program that tests t.
func New(t *target.Target) *Helper { return &Helper{target: t} }

// WriteHelp serves the flag --help. For the program and for campaign, which new users read first, it writes one screen.
func (h *Helper) WriteHelp(cmd *cobra.Command, _ []string) {
	w := cmd.OutOrStdout()
	switch {
	case !cmd.HasParent():
		h.writeIntroduction(w, cmd)
		writeCommonCommands(w, cmd, "test", "init", "campaign", "run", "explain", "shrink", "replay", "report")
		fmt.Fprintln(w, "\nExit codes: 0 pass, 1 violation, 2 invalid input, 3 inconclusive.")
		fmt.Fprintf(w, "\nAll commands, flags and exit codes: %s help\n", h.target.Program())
	case cmd.Name() == "campaign":
		h.writeIntroduction(w, cmd)
		common := []string{"cluster", "program", "seeds", "time", "known", "store"}
		writeFlags(w, cmd, subject.FlagGroup{Title: "Common flags", Names: common})
		fmt.Fprintf(w, "\nAll flags and exit codes: %s help campaign\n", h.target.Program())
	default:
		h.WriteFullHelp(cmd)
	}
}

// WriteFullHelp serves the command help. It replaces cobra's text, which has examples after the description, and flags in no groups.
func (h *Helper) WriteFullHelp(cmd *cobra.Command) {
	w := cmd.OutOrStdout()
	h.writeIntroduction(w, cmd)
	writeSubcommands(w, cmd)
	if cmd.Long != "" {
		fmt.Fprintln(w)
		writeDescription(w, cmd.Long)
	}
	writeFlags(w, cmd, append(h.helpOf(cmd).Groups, ownFlags(cmd))...)
}

func (h *Helper) writeIntroduction(w io.Writer, cmd *cobra.Command) {
	layout.Wrap(w, "", "", cmd.Short+".")
	fmt.Fprintln(w, "\nExamples:")
	for _, example := range h.helpOf(cmd).Examples {
		layout.Wrap(w, "  # ", "  # ", example.Purpose)
		fmt.Fprintln(w, layout.FoldCommand("  ", "      ", h.target.Program()+" "+example.Line))
	}
	if cmd.HasParent() {
		fmt.Fprintln(w)
		layout.Wrap(w, "Usage: ", "         ", cmd.UseLine())
	}
}

// writeCommonCommands lists those of the named commands that the program has.
func writeCommonCommands(w io.Writer, root *cobra.Command, names ...string) {
	var rows []layout.Row
	for _, name := range names {
		for _, sub := range root.Commands() {
			if sub.Name() == name {
				rows = append(rows, layout.Row{Name: name, Doc: sub.Short})
			}
		}
	}
	fmt.Fprintln(w, "\nCommon commands:")
	layout.Table(w, "  ", layout.Columns, rows)
}

func writeSubcommands(w io.Writer, cmd *cobra.Command) {
	ungrouped := &cobra.Group{Title: "Commands:"}
	if len(cmd.Groups()) > 0 {
		ungrouped.Title = "Other commands:"
	}
	for _, group := range append(cmd.Groups(), ungrouped) {
		var rows []layout.Row
		for _, sub := range cmd.Commands() {
			if sub.GroupID == group.ID && !sub.Hidden {
				rows = append(rows, layout.Row{Name: fmt.Sprintf("%-*s", sub.NamePadding()-1, sub.Name()), Doc: sub.Short})
			}
		}
		if len(rows) > 0 {
			fmt.Fprintf(w, "\n%s\n", group.Title)
			layout.Table(w, "  ", layout.Columns, rows)
		}
	}
}

// writeDescription fills the paragraphs of a text. Indented lines are tables and samples, and stay apart.
func writeDescription(w io.Writer, text string) {
	var paragraph []string
	flush := func() {
		if len(paragraph) > 0 {
			layout.Wrap(w, "", "", strings.Join(paragraph, " "))
		}
		paragraph = nil
	}
	for line := range strings.SplitSeq(strings.ReplaceAll(strings.TrimSpace(text), "\t", "    "), "\n") {
		words := strings.TrimLeft(line, " ")
		if words != "" && words == line {
			paragraph = append(paragraph, line)
			continue
		}
		flush()
		if wrap.Width(line) <= layout.Columns {
			fmt.Fprintln(w, line)
			continue
		}
		if _, lastColumn, isTable := strings.Cut(words, "  "); isTable {
			words = strings.TrimLeft(lastColumn, " ")
		}
		first := strings.TrimSuffix(line, words)
		layout.Wrap(w, first, strings.Repeat(" ", wrap.Width(first)), words)
	}
	flush()
}

// ownFlags returns the visible flags that a command shares with no other.
func ownFlags(cmd *cobra.Command) subject.FlagGroup {
	own := subject.FlagGroup{Title: "Flags"}
	cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			own.Names = append(own.Names, f.Name)
		}
	})
	return own
}

// writeFlags lists each flag in the first group that names it.
func writeFlags(w io.Writer, cmd *cobra.Command, groups ...subject.FlagGroup) {
	listed := map[string]bool{"help": true}
	for _, group := range groups {
		set := pflag.NewFlagSet(group.Title, pflag.ContinueOnError)
		set.SortFlags = false
		for _, name := range group.Names {
			flag := cmd.Flag(name)
			if flag == nil || listed[name] {
				continue
			}
			listed[name] = true
			shown := *flag
			shown.Hidden = false                   // see extend
			if flag == cmd.Root().Flag("format") { // all commands share this flag, but not its values
				shown.Usage = "one of " + layout.List(usage.FormatsOf(cmd))
			}
			if flag.Value.Type() == "bool" { // without its method IsBoolFlag, it gets no "[=true|false]"
				shown.Value = struct{ pflag.Value }{flag.Value}
			}
			set.AddFlag(&shown)
		}
		if set.HasFlags() {
			fmt.Fprintf(w, "\n%s:\n%s", group.Title, set.FlagUsagesWrapped(layout.Columns))
		}
	}
}

// These are the groups of commands in the help.
const (
	GroupSearch   = "search"
	GroupSeedFile = "seed file"
	GroupStore    = "store"
	GroupBuiltin  = "built-in"
)
