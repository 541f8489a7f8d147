package listcmd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/report/faultname"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// ListedScenario is a scenario in the report of list.
type ListedScenario struct {
	Name   string `json:"name"`
	Doc    string `json:"doc"`
	Unsafe bool   `json:"unsafe"` // its runs are violations on purpose
	Story  bool   `json:"story"`  // one case, whatever the seed
}

// ListedDisturbance is a kind of disturbance: a line of a seed file.
type ListedDisturbance struct {
	Name  string   `json:"name"`
	Form  string   `json:"form"`
	Doc   string   `json:"doc"`
	Kinds []string `json:"kinds,omitempty"`
	Fault bool     `json:"fault"`
	// Scenario is the first one whose runs have it in this form, with these kinds.
	Scenario string `json:"scenario"`
}

// ListedOption is an option and its default.
type ListedOption struct {
	Key     string `json:"key"`
	Default string `json:"default"` // as TOML
	Doc     string `json:"doc"`
}

// ListedRule is a rule that a judge checks. Its fields have the names that they have in violations.
type ListedRule struct {
	Property  string `json:"property"`  // "election safety"
	Rule      string `json:"rule"`      // "two-leaders-in-term"; "panic-*" stands for all names that begin so
	Signature string `json:"signature"` // "ES/two-leaders-in-term"
	Doc       string `json:"doc"`
	Decision  string `json:"decision,omitempty"` // that the rule judges: "a server grants a vote"
	// Conditions say when the rule applies and how it counts, if Doc does not say all.
	Conditions string `json:"conditions,omitempty"`
}

// ListedCounter is a counter of reports.
type ListedCounter struct {
	Name  string `json:"name"` // as in "counts"
	Group string `json:"group"`
	Doc   string `json:"doc"`
}

// NewList returns the command list.
func NewList(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var disturbances, options, counters, rules, exemptions bool
	cmd := &cobra.Command{
		Use:   "list [" + strings.Join(lists, "|") + "]",
		Short: "List scenarios, faults, options, counters, rules or exemptions",
		Args:  listArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			only, args := "", withListNames(args)
			if n := len(args); n > 0 && !slices.Contains(lists, args[n-1]) {
				only, args = args[n-1], args[:n-1]
			}
			if len(args) > 0 && args[0] != "scenarios" { // "list rules" is "list --rules"
				if err := cmd.Flags().Set(args[0], "true"); err != nil {
					return err
				}
			}
			lists := 0
			for _, named := range [...]bool{disturbances, options, counters, rules, exemptions} {
				if named {
					lists++
				}
			}
			switch {
			case lists > 1:
				return errors.New("list: use only one of --disturbances, --options, --counters, --rules and --exemptions")
			case disturbances:
				return a.listDisturbances()
			case options:
				return a.listOptions()
			case counters:
				return a.listCounters()
			case rules:
				return a.listRules(only)
			case exemptions:
				return a.listExemptions()
			}
			return a.listScenarios()
		},
	}
	cmd.Flags().BoolVar(&disturbances, "disturbances", false, "the kinds of faults and of the other lines of a seed file")
	cmd.Flags().BoolVar(&options, "options", false, "the options of --set and of seed files, with their defaults")
	cmd.Flags().BoolVar(&counters, "counters", false, "the counters of reports and what they count")
	cmd.Flags().BoolVar(&rules, "rules", false, "the rules that runs must keep: what each promises, what a violation means, and its conditions; ES, a rule or words of a decision after it select some")
	cmd.Flags().BoolVar(&exemptions, "exemptions", false, "the reasons for which checkers leave something out; reports name those that runs used")
	return cmd
}

// Names returns the arguments of list.
func Names() []string { return slices.Clone(lists) }

var lists = []string{"scenarios", "disturbances", "options", "counters", "rules", "exemptions"}

// withListNames takes "faults" for the name of the flag --disturbances.
func withListNames(args []string) []string {
	if slices.Equal(args, []string{"faults"}) {
		return []string{"disturbances"}
	}
	return args
}

func listArgs(cmd *cobra.Command, args []string) error {
	args = withListNames(args)
	rules, _ := cmd.Flags().GetBool("rules")
	if len(args) == 1 && rules || len(args) == 2 && args[0] == "rules" && !slices.Contains(lists, args[1]) {
		return nil // the last argument selects rules
	}
	if len(args) > 1 || len(args) == 1 && !slices.Contains(lists, args[0]) {
		return fmt.Errorf("%s shows %s or %s, not %q", cmd.CommandPath(), strings.Join(lists[:len(lists)-1], ", "), lists[len(lists)-1], strings.Join(args, " "))
	}
	return nil
}

func (a *app) listScenarios() error {
	var all []ListedScenario
	for _, s := range a.Catalogue().Scenarios() {
		all = append(all, ListedScenario{Name: s.Name, Doc: s.Doc, Unsafe: s.Unsafe, Story: s.Story})
	}
	return a.writeList("scenarios", len(all), all, func(w io.Writer) {
		var rows []layout.Row
		for _, s := range all {
			rows = append(rows, layout.Row{Name: s.Name, Doc: s.Doc})
		}
		layout.Table(w, "", longestName, rows)
	})
}

func (a *app) listDisturbances() error {
	var all []ListedDisturbance
	seen := make(map[string]bool)
	users, epochs := make(formUsers), ""
	for _, s := range a.Catalogue().Scenarios() {
		system, _ := a.Catalogue().Describe(s.Name) // the scenario exists
		epochs = cmp.Or(epochs, system.Epochs)
		v, err := a.Catalogue().Vocabulary(s.Name)
		if err != nil {
			return err
		}
		for _, spec := range v.Specs() {
			if spec.Unlisted {
				continue
			}
			d := ListedDisturbance{Name: spec.Name, Form: form(spec), Doc: spec.Doc, Kinds: spec.Kinds, Fault: spec.Fault, Scenario: s.Name}
			users.add(d.Name, d.Form, s.Name)
			if what := d.Name + d.Form + layout.List(d.Kinds); !seen[what] {
				seen[what] = true
				all = append(all, d)
			}
		}
	}
	return a.writeList("disturbances", len(all), all, func(w io.Writer) { writeDisturbances(w, all, users, a.Labels(), epochs) })
}

// formUsers is which scenarios use each form of a disturbance, by the name of the disturbance.
type formUsers map[string]map[string][]string

func (u formUsers) add(name, form, scenario string) {
	if u[name] == nil {
		u[name] = make(map[string][]string)
	}
	u[name][form] = append(u[name][form], scenario)
}

// where says which scenarios use a form, "" if it is the only one of the disturbance.
func (u formUsers) where(name, form string) string {
	if len(u[name]) < 2 {
		return ""
	}
	here := u[name][form]
	var others []string
	for other, users := range u[name] {
		if other != form {
			others = append(others, users...)
		}
	}
	if len(others) < len(here) {
		slices.Sort(others)
		return " (in all scenarios but " + layout.List(others) + ")"
	}
	return " (in " + layout.List(here) + ")"
}

// writeDisturbances writes the kinds once per set of names, at the end.
func writeDisturbances(w io.Writer, all []ListedDisturbance, forms formUsers, labels faultname.Labels, epochs string) {
	var sets []string
	users, shown, where := make(map[string][]string), make(map[string]bool), make(map[string]string)
	for _, d := range all {
		if !shown[d.Form] {
			shown[d.Form] = true
			layout.Wrap(w, "", "      ", strings.ReplaceAll(d.Form, "|", " | "))
			layout.Wrap(w, "    ", "    ", labelled(labels[faultname.Counter(d.Name)], d.Doc)+forms.where(d.Name, d.Form))
		}
		if set := layout.List(d.Kinds); set != "" {
			if users[set] == nil {
				sets = append(sets, set)
				if d.Scenario != all[0].Scenario {
					where[set] = " in " + d.Scenario
				}
			}
			users[set] = append(users[set], d.Name)
		}
	}
	fmt.Fprintln(w)
	for _, text := range [...]string{
		"A and B are servers (n1, n2, ...) or clients (c1, c2, ...). N counts from 0.",
		cmp.Or(epochs, "EPOCH is a term. In messages between clients and servers it is an operation: t1.171 is operation 171 of c1. In op it is the number of the "+
			"operation, from 0. In torn, names and landed it is the number of the power loss of this server, from 1. In rot, unreadable, freeze, options and version it "+
			"is the number of the start of this server, from 1."),
		"leader, winner and reader are roles: the leader, the server that is about to win an election, and a leader with an unanswered read.",
		"Thousandths are parts of the data, or places in them: 250 is the first quarter, or the place after it. \"hole 250\" loses only what is at that place, and \"survivor 250\" keeps only that. \"bytes 250\" can end inside a sector. A number like 417 after a word selects one of the servers to which the fault can apply.",
		"The numbers after mask, random, garbage and stale are hexadecimal. They select the sectors that survive, and the bytes that replace lost ones.",
		"In corrupt, the value is the number of the bit, from 1. The count begins again after the last bit.",
		"A seed file that lists all faults of a run has cut lines instead of partition, crash-at lines instead of crash-loop, and lines of other faults instead of pair.",
		"In damage and read-errors, the first number selects one of the files on the disk: 3 is the fourth file, and the count begins again after the last one.",
		"In aim-members, replace means that another server takes the place of a voter, swap that others take the places of half of the voters, and bounce that a voter leaves and comes back as a new member.",
		"In aim-transfer, voter is a server that votes, and other is one that does not.",
		"In aim-members, aim-transfer and aim-snapshot, the time after \"for\" is the longest time to wait for a server in the role.",
		"Recorded lines may have a word like ~1 before the \"=\": a number for the content of the message. You can leave it out.",
	} {
		if !strings.HasPrefix(text, "In aim-") || forms["aim-members"] != nil {
			layout.Wrap(w, "", "  ", text)
		}
	}
	for _, set := range sets {
		layout.Wrap(w, "", "  ", fmt.Sprintf("KIND of %s%s: %s", layout.List(users[set]), where[set], set))
	}
}

// labelled begins the description of a fault with its label, if it has one.
func labelled(label, doc string) string {
	if label == "" {
		return doc
	}
	return label + ": " + doc
}

// form shows what a line of this purpose looks like.
func form(s *sim.Spec) string {
	text := s.Name
	for _, part := range []struct {
		field sim.Fields
		text  string
	}{
		{sim.FieldA, " A"}, {sim.FieldB, ">B"}, {sim.FieldKind, " KIND"}, {sim.FieldEpoch, " tEPOCH"}, {sim.FieldOrdinal, " #N"},
	} {
		if s.Fields&part.field != 0 {
			text += part.text
		}
	}
	return text + " = " + s.Value.Form()
}

func (a *app) listOptions() error {
	var all []ListedOption
	_, options := a.Described()
	for _, o := range options {
		all = append(all, ListedOption(o))
	}
	return a.writeList("options", len(all), all, func(w io.Writer) {
		var rows []layout.Row
		for _, o := range all {
			rows = append(rows, layout.Row{Name: o.Key + "=" + o.Default, Doc: o.Doc})
		}
		layout.Table(w, "", longestName, rows)
		layout.Wrap(w, "\n", "", "COUNT x CHANCE, like \"4 x 1/2\": up to 4 times, each time with a probability of 1/2. Fractions are ratios, like \"1/100\".")
	})
}

func (a *app) listCounters() error {
	counters, err := campaign.ListCounters(a.Catalogue())
	if err != nil {
		return err
	}
	var all []ListedCounter
	for _, c := range counters {
		all = append(all, ListedCounter{Name: c.Name, Group: c.Group, Doc: c.Doc})
	}
	labels := a.Labels()
	return a.writeList("counters", len(all), all, func(w io.Writer) {
		for len(all) > 0 {
			group := all[0].Group
			var rows []layout.Row
			for ; len(all) > 0 && all[0].Group == group; all = all[1:] {
				rows = append(rows, layout.Row{Name: all[0].Name, Doc: labelled(labels[all[0].Name], all[0].Doc)})
			}
			fmt.Fprintf(w, "%s:\n", group)
			layout.Table(w, "  ", longestName, rows)
			fmt.Fprintln(w)
		}
		layout.Wrap(w, "", "", "Names in brackets after a situation (case_...) are rows of scenarios/REQUIREMENTS.md.")
	})
}

// listRules lists all rules, or only those of a property, a rule or a decision.
func (a *app) listRules(only string) error {
	var all []ListedRule
	rules, _ := a.Described()
	if only != "" {
		rules = slices.DeleteFunc(rules, func(r checker.Rule) bool {
			return !strings.EqualFold(only, r.Property.String()) && only != r.Property.Name() && only != r.Signature() && !strings.Contains(r.Decision(), only)
		})
		if len(rules) == 0 {
			if err := campaign.CheckRule(a.Catalogue(), only); err != nil {
				return fmt.Errorf("list --rules: %w", err)
			}
			return fmt.Errorf("list --rules: no rule for %q: %s list --rules shows all rules", only, a.Name())
		}
	}
	for _, r := range rules {
		all = append(all, ListedRule{Property: r.Property.Name(), Rule: r.Name, Signature: r.Signature(), Doc: r.Doc, Decision: r.Decision(), Conditions: r.Conditions()})
	}
	return a.writeList("rules", len(all), all, func(w io.Writer) {
		for i, r := range all {
			if i > 0 && r.Property != all[i-1].Property {
				fmt.Fprintln(w)
			}
			if i == 0 || r.Property != all[i-1].Property {
				fmt.Fprintf(w, "%s: %s\n", rules[i].Property, r.Property)
			}
			fmt.Fprintf(w, "  %s\n", r.Signature)
			layout.Wrap(w, "      ", "      ", r.Doc)
			if r.Decision != "" {
				layout.Wrap(w, "      ", "      ", "Checked when "+r.Decision+".")
			}
			if r.Conditions != "" {
				layout.Wrap(w, "      ", "      ", r.Conditions)
			}
		}
		layout.Wrap(w, "\n", "", "A rule without \"Checked when\" checks the effect of many decisions, such as the responses to clients.")
		if !slices.ContainsFunc(all, func(r ListedRule) bool { return strings.Contains(r.Doc+r.Conditions, "§") }) {
			return
		}
		layout.Wrap(w, "\n", "", "The paper is \"In Search of an Understandable Consensus Algorithm (Extended Version)\" by Diego Ongaro and "+
			"John Ousterhout, 2014. The thesis is \"Consensus: Bridging Theory and Practice\" by Diego Ongaro, 2014.")
	})
}

// longestName is the length of names that share a line with their explanation.
const longestName = 32

// writeList writes a list for people, or as JSON with its length among the counts.
func (a *app) writeList(what string, n int, all any, text func(io.Writer)) error {
	if a.IsJSON() {
		return a.WriteJSON("list", &document.Report{Counts: map[string]uint64{what: uint64(n)}, List: all})
	}
	w := bufio.NewWriter(a.Out())
	text(w)
	return exit.Unwritten(w.Flush())
}

func (a *app) listExemptions() error {
	var all []document.ExemptionReport
	var rows []layout.Row
	for e := range checker.AllExemptions.All() {
		all = append(all, document.ExemptionOf(e, 0))
		rows = append(rows, layout.Row{Name: e.String(), Doc: e.Subject() + " not checked: " + e.Reason()})
	}
	return a.writeList("exemptions", len(all), all, func(w io.Writer) { layout.Table(w, "", longestName, rows) })
}
