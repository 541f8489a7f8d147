package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/command/subject"
)

// writeHelp writes the help of a command. It replaces cobra's, which has examples after the description, and flags in no groups.
func (a *app) writeHelp(cmd *cobra.Command, _ []string) {
	w, help := cmd.OutOrStdout(), a.helpOf(cmd)
	wrap(w, "", "", cmd.Short+".")
	fmt.Fprintln(w, "\nExamples:")
	for _, example := range help.Examples {
		wrap(w, "  # ", "  # ", example.Purpose)
		fmt.Fprintln(w, foldCommand("  ", "      ", a.program()+" "+example.Line))
	}
	if cmd.HasParent() {
		fmt.Fprintln(w)
		wrap(w, "Usage: ", "         ", cmd.UseLine())
	}
	writeSubcommands(w, cmd)
	if cmd.Long != "" {
		fmt.Fprintln(w)
		writeDescription(w, cmd.Long)
	}
	writeFlags(w, cmd, help.Groups)
}

func writeSubcommands(w io.Writer, cmd *cobra.Command) {
	ungrouped := &cobra.Group{Title: "Commands:"}
	if len(cmd.Groups()) > 0 {
		ungrouped.Title = "Other commands:"
	}
	for _, group := range append(cmd.Groups(), ungrouped) {
		var rows []row
		for _, sub := range cmd.Commands() {
			if sub.GroupID == group.ID && !sub.Hidden {
				rows = append(rows, row{name: fmt.Sprintf("%-*s", sub.NamePadding()-1, sub.Name()), doc: sub.Short})
			}
		}
		if len(rows) > 0 {
			fmt.Fprintf(w, "\n%s\n", group.Title)
			writeTable(w, "  ", columns, rows)
		}
	}
}

// writeDescription fills the paragraphs of a text. Indented lines are tables and samples, and stay apart.
func writeDescription(w io.Writer, text string) {
	var paragraph []string
	flush := func() {
		if len(paragraph) > 0 {
			wrap(w, "", "", strings.Join(paragraph, " "))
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
		if width(line) <= columns {
			fmt.Fprintln(w, line)
			continue
		}
		if _, lastColumn, isTable := strings.Cut(words, "  "); isTable {
			words = strings.TrimLeft(lastColumn, " ")
		}
		first := strings.TrimSuffix(line, words)
		wrap(w, first, strings.Repeat(" ", width(first)), words)
	}
	flush()
}

// writeFlags lists the flags that the groups name, and then the command's own flags that they do not name.
func writeFlags(w io.Writer, cmd *cobra.Command, groups []subject.FlagGroup) {
	rest := subject.FlagGroup{Title: "Flags"}
	cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			rest.Names = append(rest.Names, f.Name)
		}
	})
	listed := map[string]bool{"help": true}
	for _, group := range append(groups, rest) {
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
				shown.Usage = "one of " + list(formatsOf(cmd))
			}
			set.AddFlag(&shown)
		}
		if set.HasFlags() {
			fmt.Fprintf(w, "\n%s:\n%s", group.Title, set.FlagUsagesWrapped(columns))
		}
	}
}
