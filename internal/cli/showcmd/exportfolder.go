//go:build !js

package showcmd

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/usage"
	"raftsim/internal/report/bugreport"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/tools/campaign"
)

// exportFolder writes a folder for each time of --at.
func (a *app) exportFolder(cmd *cobra.Command, name string, f *exportFlags) error {
	for _, flag := range [...]string{"out", "force", "package", "catalogue"} {
		if cmd.Flags().Changed(flag) {
			return fmt.Errorf("--folder only makes new folders: leave out --%s", flag)
		}
	}
	var moments []machinecopy.Moment
	for text := range strings.SplitSeq(strings.Join(f.at, ","), ",") {
		m, err := machinecopy.ParseMoment(text)
		if err != nil {
			return fmt.Errorf("--at %w", err)
		}
		moments = append(moments, m)
	}
	collector := machinecopy.NewCollector(moments...)
	collector.Report = bugreport.Files
	if err := cmp.Or(usage.CheckOutsideStores("--folder", f.folder), collector.Check(f.folder)); err != nil {
		return err
	}
	rec, err := a.namedRecord(cmd, name, f.seed, f.set, f.hang, collector.Events)
	if err != nil {
		return err
	}
	folders, err := collector.Write(f.folder, rec)
	if err != nil {
		return err
	}
	a.noteDropped(rec)
	if len(folders[0].Machines) == 0 {
		fmt.Fprintf(a.Err(), "%s: the folder has no files, goroutines and whole responses: only a seed file of real servers or Go tests gives those\n", a.Name())
	}
	_, err = io.WriteString(a.Out(), describeFolders(folders))
	return exit.Unwritten(err)
}

// describeFolders returns a line for each folder, and the commands that help next.
func describeFolders(folders []machinecopy.Folder) (text string) {
	for _, f := range folders {
		var parts []string
		for _, m := range f.Machines {
			parts = append(parts, m.Name+" "+m.Status)
		}
		line := f.Path
		if len(parts) > 0 {
			line += ": " + strings.Join(parts, ", ")
		}
		if f.HasNotes {
			line += "; the file notes says how the copy differs"
		}
		text += line + "\n"
	}
	first, last := folders[0], folders[len(folders)-1]
	if last.HasReport {
		text += fmt.Sprintf("\nthe bug report:     cat %s/%s", argumentFor(last), bugreport.FirstPage)
	}
	text += fmt.Sprintf("\nall lines in order: sort %s/events %[1]s/history", argumentFor(last))
	if last.HasLogs {
		text += fmt.Sprintf(" %s/*/log", argumentFor(last))
	}
	if len(last.Machines) > 0 {
		text += fmt.Sprintf("\nfiles and stacks:   ls -R %s/*/files %[1]s/*/goroutines", argumentFor(last))
	}
	if len(folders) > 1 {
		text += fmt.Sprintf("\nchanged files:      diff -rq %s %s", argumentFor(first), argumentFor(last))
	}
	return text + "\n"
}

func argumentFor(f machinecopy.Folder) string {
	if strings.HasPrefix(f.Path, "-") {
		return campaign.Quoted("./" + f.Path)
	}
	return campaign.Quoted(f.Path)
}
