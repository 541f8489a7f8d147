package clusterfile

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Seed files and stores have hashes of these texts, so a file without a new key must keep its text.

// placeFields say where something is, and not what it is. The hashes of the programs stand for builds, and the other fields
// have the effects of choices.
var placeFields = []string{
	"File.captures", "File.variables", "File.Operator", "RequestClient.file", "RequestClient.ofServer", "RequestClient.Types", "Step.Line",
	"File.Path", "File.Paths", "File.Choices", "File.faults", "Role.Line", "Role.Builds", "Step.Binary",
	"RequestClient.optional", "RequestClient.unjudged", // the plan has them
	"Request.Enums",       // only the spelling of some of Request.Rules
	"Request.mayEndLater", // only the client sets it
}

// reportFields change what raftsim says about a run, and not the run.
var reportFields = []string{"Role.LeadsUntil", "Verb.NotJudged", "File.Named", "Role.InheritsVersion"}

// laterFields count only if they are set, so that a file without their keys has the hash that earlier releases gave it.
var laterFields = []string{
	"File.Steps", "File.Certifies", "Role.NewMemberArgs", "Request.Version", "Table.GRPC", "Table.StaleReads", "Table.Values", "Table.Certificate",
	"Role.Memory", "Table.PrivateKey", "Table.Step", "Table.Operator",
	"Role.Inspection", "File.LaterPOSIX", "File.Progress", "Role.Formed", "ClientKind.Formed",
	"File.Snapshots", "Plan.TTL", "Plan.AlwaysExpires",
	"Plan.Isolation", "Plan.WatchesSkip", "Role.LeadsTerm", "Role.LeadsWith",
	"Table.Extended", "Request.Extras", "Verb.Optional", "Plan.Positions", "ClientKind.Positions", "ClientKind.Scanned",
	"File.MaxDown", "Plan.WatchesRepeat", "Plan.currentReads", "Plan.writes", "Role.Except", "Role.User", "Verb.Sorts",
	"Role.NoFailover", "Role.NoLeader", "Plan.Queue",
}

// formerFields has the texts of deleted fields, by the field that followed them.
var formerFields = map[string][]string{"Table.Extended": {"false", "false"}}

// Spell returns a text that differs if the values differ. It follows pointers, so the value must have no cycle.
func Spell(v reflect.Value) string { return spellWithout(v, slices.Concat(placeFields, reportFields)) }

// SpellWithReports is Spell for a file, with the keys that only change reports.
func (f *File) SpellWithReports() string { return spellWithout(reflect.ValueOf(f), placeFields) }

func spellWithout(v reflect.Value, skipped []string) string {
	var parts []string
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return spellWithout(v.Elem(), skipped)
	case reflect.Struct:
		for field, value := range v.Fields() {
			name := v.Type().Name() + "." + field.Name
			parts = append(parts, formerFields[name]...)
			if !slices.Contains(skipped, name) && !(slices.Contains(laterFields, name) && value.IsZero()) {
				parts = append(parts, spellWithout(value, skipped))
			}
		}
	case reflect.Slice, reflect.Array:
		for _, element := range v.Seq2() {
			parts = append(parts, spellWithout(element, skipped))
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			parts = append(parts, spellWithout(key, skipped)+":"+spellWithout(value, skipped))
		}
		slices.Sort(parts)
	case reflect.Func, reflect.Chan: // only an address
	default:
		return fmt.Sprintf("%#v", v)
	}
	return "{" + strings.Join(parts, ",") + "}"
}
