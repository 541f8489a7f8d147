package help

import (
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/cli/listcmd"
	"raftsim/internal/cli/subject"
	"raftsim/internal/cli/usage"
	"raftsim/internal/tools/measure"
)

// completions are the words that a shell offers. With files, it offers the files with these
// endings.
type completions struct {
	words []cobra.Completion
	how   cobra.ShellCompDirective
}

func (c completions) complete(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
	return c.words, c.how
}

func words(words ...cobra.Completion) completions {
	return completions{words, cobra.ShellCompDirectiveNoFileComp}
}

func files(endings ...cobra.Completion) completions {
	return completions{endings, cobra.ShellCompDirectiveFilterFileExt}
}

// AddCompletion tells shells what may follow the commands and flags. Shells offer all files for
// whatever is not named here.
func (h *Helper) AddCompletion(root *cobra.Command) {
	for _, cmd := range root.Commands() {
		if complete := h.argumentsOf(cmd); complete != nil {
			cmd.ValidArgsFunction = h.withSubject(complete)
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if complete := h.valuesOf(cmd, f.Name); complete != nil {
				_ = cmd.RegisterFlagCompletionFunc(f.Name, h.withSubject(complete)) // fails for flags that have one
			}
		})
	}
	_ = root.RegisterFlagCompletionFunc("format", func(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		return usage.FormatsOf(cmd), cobra.ShellCompDirectiveNoFileComp
	})
	root.InitDefaultCompletionCmd() // the command that writes the scripts of the shells
	for _, cmd := range root.Commands() {
		if cmd.Name() != "completion" {
			continue
		}
		cmd.Args = cobra.ArbitraryArgs
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return usage.UnknownCommand(cmd, args[0])
			}
			return cmd.Help()
		}
	}
}

// withSubject lets a completion offer the scenarios, rules and options of the subject that the typed flags select.
func (h *Helper) withSubject(complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
		h.target.Begin(cmd)
		if err := h.target.Open(subject.Request{}); err != nil {
			return nil, cobra.ShellCompDirectiveDefault // the command itself will report it
		}
		return complete(cmd, args, typed)
	}
}

func (h *Helper) argumentsOf(cmd *cobra.Command) cobra.CompletionFunc {
	switch cmd.Name() {
	case "run":
		return func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return h.scenarioWords(nil), cobra.ShellCompDirectiveNoFileComp
		}
	case "campaign":
		return func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return h.scenarioWords(args), cobra.ShellCompDirectiveNoFileComp
		}
	case "replay", "shrink", "explain", "likelihood", "bisect":
		return completeSeedFile
	case "view", "export":
		return func(cmd *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
			files, how := completeSeedFile(cmd, args, typed)
			if len(args) > 0 {
				return files, how
			}
			return append(h.scenarioWords(nil), files...), how
		}
	case "measure":
		var names []cobra.Completion
		for _, t := range measure.Tables() {
			names = append(names, cobra.CompletionWithDesc(t.Name, t.Doc))
		}
		return words(names...).complete
	case "merge", "prune":
		return completions{how: cobra.ShellCompDirectiveFilterDirs}.complete
	case "report":
		return completions{how: cobra.ShellCompDirectiveFilterDirs}.complete
	case "list":
		return words(listcmd.Names()...).complete
	case "version":
		return words().complete
	}
	return nil
}

// valuesOf returns the values of a flag. The commands use the same name for the same thing, except
// for --stop-at.
func (h *Helper) valuesOf(cmd *cobra.Command, flag string) cobra.CompletionFunc {
	switch flag {
	case "set":
		return h.completeOption
	case "ignore", "rule":
		return h.completeRule
	case "stop-at":
		if cmd.Name() == "replay" {
			return words(usage.AtViolation).complete
		}
		return h.completeRule
	case "sites":
		return files("csv", "tsv", "txt").complete
	case "known":
		return files("toml").complete
	case "out", "store":
		if cmd.Name() == "run" || cmd.Name() == "campaign" || cmd.Name() == "merge" {
			return completions{how: cobra.ShellCompDirectiveFilterDirs}.complete
		}
	case "seed", "seeds", "shard", "time", "hang", "workers", "runs", "shards":
		return words().complete
	}
	return nil
}

// Seed files are offered from folders up to seedDepth below the typed one, until seedVisits files
// and folders were looked at.
const (
	seedDepth  = 3
	seedVisits = 5000
)

// completeSeedFile completes the seed files below the folder that was typed. For replay, it also
// offers the folders that contain them. If there are none, the shell offers all files.
func completeSeedFile(cmd *cobra.Command, args []string, typed string) (all []cobra.Completion, _ cobra.ShellCompDirective) {
	if len(args) > 0 && cmd.Name() != "replay" {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	folder := typed[:strings.LastIndexAny(typed, "/"+string(filepath.Separator))+1]
	root, visits, last := filepath.Clean("./"+folder), 0, ""
	if filepath.IsAbs(folder) {
		root = filepath.Clean(folder)
	}
	_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		below, _ := filepath.Rel(root, path)
		depth := strings.Count(below, string(filepath.Separator))
		visits++
		switch {
		case visits > seedVisits:
			return filepath.SkipAll
		case err != nil, d.IsDir() && path != root && (depth >= seedDepth || strings.HasPrefix(d.Name(), ".")):
			return filepath.SkipDir
		case d.IsDir() || !strings.EqualFold(filepath.Ext(path), ".seed"):
			return nil
		}
		if in := filepath.Dir(below); cmd.Name() == "replay" && in != "." && in != last {
			last = in
			all = append(all, folder+in)
		}
		all = append(all, folder+below)
		return nil
	})
	if len(all) == 0 {
		return nil, cobra.ShellCompDirectiveDefault
	}
	return all, cobra.ShellCompDirectiveNoFileComp
}

// scenarioWords returns the scenarios that args do not name yet.
func (h *Helper) scenarioWords(args []string) (all []cobra.Completion) {
	named := make(map[string]bool)
	for _, arg := range args {
		named[arg] = true
	}
	for _, s := range h.target.Catalogue().Scenarios() {
		if !named[s.Name] {
			all = append(all, cobra.CompletionWithDesc(s.Name, s.Doc))
		}
	}
	return all
}

func (h *Helper) completeRule(cmd *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var all []cobra.Completion
	rules, _ := h.target.Described()
	for _, r := range rules {
		all = append(all, cobra.CompletionWithDesc(r.Signature(), r.Doc))
	}
	return words(all...).complete(cmd, args, typed)
}

// completeOption completes the KEY= of --set, and then the value: true and false where the option
// is one of them, else its default.
func (h *Helper) completeOption(_ *cobra.Command, _ []string, typed string) (all []cobra.Completion, _ cobra.ShellCompDirective) {
	key, _, valued := strings.Cut(typed, "=")
	_, options := h.target.Described()
	for _, o := range options {
		switch {
		case !valued:
			all = append(all, cobra.CompletionWithDesc(o.Key+"=", o.Doc))
		case o.Key == key && (o.Default == "true" || o.Default == "false"):
			all = append(all, key+"=true", key+"=false")
		case o.Key == key:
			all = append(all, key+"="+strings.Trim(o.Default, `"`))
		}
	}
	if valued {
		return all, cobra.ShellCompDirectiveNoFileComp
	}
	return all, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}
