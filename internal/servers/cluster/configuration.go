package cluster

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"

	"raftsim/internal/engine/cache"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/network"
	"raftsim/sim"
)

// Configuration returns a hash of the parsed file with its flags. It has every field of File.
func (s *System) Configuration() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %s", s.serverArgs, spell(reflect.ValueOf(s.file)))))
}

// entryOf returns where the cache keeps the result of a check of these programs with this configuration.
func entryOf[T any](s *System, check string) cache.Entry[T] {
	hashCoversNewCases := s.other != nil && !s.runtime1 && s.deferred == nil
	if !hashCoversNewCases || s.isObserved() {
		return cache.Entry[T]{}
	}
	return cache.EntryOf[T](check, s.build, s.Flags(), spellWithout(reflect.ValueOf(s.file), placeFields))
}

// Programs returns a hash of what a fix can change: the built programs, and what they start with.
func (s *System) Programs() string { return s.hashOfPrograms(s.serverArgs, s.file.Roles) }

// Servers is Programs without the clients.
func (s *System) Servers() string {
	return s.hashOfPrograms(s.serverArgs, slices.DeleteFunc(slices.Clone(s.file.Roles), func(r *clusterfile.Role) bool { return slices.Contains(s.file.Clients, r) }))
}

// These are stored names in the result of Checks.
const checksOfClients, checksOfServers = "the client's program", "CRASH/assertion-"

// Checks returns a store.Checks. It leaves out the client for HTTP and Redis, whose rules are in the scope.
func (s *System) Checks() (map[string]string, error) {
	own := slices.DeleteFunc(slices.Clone(s.file.Roles), func(r *clusterfile.Role) bool { return !slices.Contains(s.file.Clients, r) || r.Requests != nil })
	hash := ""
	if len(own) > 0 {
		hash = s.hashOfPrograms(nil, own)[:16]
	}
	checks := map[string]string{checksOfClients: hash}
	if s.serversAssert() {
		checks[checksOfServers] = s.Servers()[:16]
	}
	if s.file.Inspector() != nil {
		checks["SMS/replicas-differ"] = s.Servers()[:16]
	}
	return checks, nil
}

// serversAssert reports whether a server has assertions. One that holds sends no message, but the linker keeps only the
// names of functions that are called.
func (s *System) serversAssert() bool {
	return slices.ContainsFunc(s.file.Roles, func(r *clusterfile.Role) bool {
		return !slices.Contains(s.file.Clients, r) && slices.ContainsFunc(s.binaries[r], func(b *native.Binary) bool {
			program, err := os.ReadFile(b.Path)
			return err != nil || slices.ContainsFunc([]string{"simclient.Assert", "simclient.Agree", "antithesis-sdk-go/assert."}, func(name string) bool {
				return bytes.Contains(program, []byte(name))
			})
		})
	})
}

func (s *System) hashOfPrograms(serverArgs []string, roles []*clusterfile.Role) string {
	all := sha256.New()
	fmt.Fprintf(all, "%q", serverArgs)
	if slices.Contains(roles, s.file.Servers[0]) {
		s.hashCommands(all)
	}
	for _, r := range roles {
		fmt.Fprintf(all, "%q %q %q", r.Args, r.Env, r.Files)
		for _, b := range s.binaries[r] {
			fmt.Fprint(all, b.Hash)
		}
	}
	return fmt.Sprintf("%x", all.Sum(nil))
}

// Permits reports whether the file and its flags let seeds draw a fault.
func (s *System) Permits(p sim.Purpose) bool {
	switch p {
	case network.PurposeLost, network.PurposeDoubled, network.PurposeLate:
		return slices.Contains(s.file.Survives, "messages")
	case nemesis.PurposeUpgrade:
		return nemesis.Permits(s.file, p) && s.file.Upgrades()
	}
	return nemesis.Permits(s.file, p)
}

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

// spell returns a text that differs if the values differ. It follows pointers, so the value must have no cycle.
func spell(v reflect.Value) string { return spellWithout(v, slices.Concat(placeFields, reportFields)) }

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
