package enginecmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/engine/native"
)

// addListCalls adds the flag --calls to the command list.
func addListCalls(list *cobra.Command) {
	wanted := list.Flags().Bool("calls", false, "the system calls of the simulated Linux")
	others := list.RunE
	list.RunE = func(cmd *cobra.Command, args []string) error {
		if !*wanted {
			return others(cmd, args)
		}
		if len(args) > 0 {
			return errors.New("list --calls takes no arguments")
		}
		return listCalls(cmd)
	}
}

// namesPerLine keeps the lines of the list within 80 columns.
const namesPerLine = 5

func listCalls(cmd *cobra.Command) error {
	if cmd.Flags().Lookup("format").Value.String() == "json" {
		return json.NewEncoder(cmd.OutOrStdout()).Encode(cli.Report{Command: "list", Counts: map[string]uint64{}, List: native.Calls()})
	}
	var text strings.Builder
	for _, calls := range native.Calls() {
		fmt.Fprintln(&text, strings.TrimSpace(string(calls.Support)+": "+calls.Note))
		for names := range slices.Chunk(calls.Names, namesPerLine) {
			fmt.Fprintln(&text, "   ", strings.Join(names, " "))
		}
	}
	text.WriteString("\nA fixed call succeeds, and has no effect. Each other call ends the command\nwith exit code 2. A binary can start other programs; a server in Go cannot.\n")
	_, err := fmt.Fprint(cmd.OutOrStdout(), text.String())
	return err
}
