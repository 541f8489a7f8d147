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
	"File.captures", "File.Operator", "RequestClient.file", "RequestClient.ofServer", "RequestClient.Types", "Step.Line",
	"File.Path", "File.Choices", "File.faults", "Role.Line", "Role.Builds", "Step.Binary",
	"RequestClient.optional", "RequestClient.unjudged", // the plan has them
	"Request.Enums", // only the spelling of some of Request.Rules
}

// reportFields change what raftsim says about a run, and not the run.
var reportFields = []string{"Role.LeadsUntil", "verb.notJudged", "File.Named", "Role.InheritsVersion"}

// laterFields count only if they are set, so that a file without their keys has the hash that earlier releases gave it.
var laterFields = []string{
	"File.Steps", "File.Certifies", "Role.NewMemberArgs", "Request.Version", "Table.GRPC", "Table.StaleReads", "Table.Values", "Table.Certificate",
	"Role.Memory", "Table.PrivateKey", "Table.Step", "Table.Operator",
	"Role.Inspection", "File.LaterPOSIX", "File.Progress", "Role.Formed", "clientKind.formed",
	"File.Snapshots", "Plan.TTL", "Plan.alwaysExpires",
	"Plan.isolation", "Plan.watchesSkip", "Role.LeadsTerm", "Role.LeadsWith",
	"Table.Extended", "Request.Extras", "verb.optional", "Plan.positions", "clientKind.positions", "clientKind.scanned",
	"File.MaxDown", "Plan.watchesRepeat", "Plan.currentReads", "Plan.writes", "Role.Except", "Role.User", "verb.sorts",
	"Role.NoFailover", "Role.NoLeader", "File.LeaderOnlyByLog",
}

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
