package programs

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"reflect"
	"slices"

	"raftsim/internal/engine/cache"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/clusterfile"
)

// Configuration returns a hash of the parsed file with its flags. It has every field of File, and the values of the variables.
func (s *Set) Configuration() string {
	text := fmt.Appendf(nil, "%q %s", s.ServerArgs, clusterfile.Spell(reflect.ValueOf(s.File)))
	for _, name := range s.Variables() {
		text = fmt.Appendf(text, " %q", variables.Value(name))
	}
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// EntryOf returns where the cache keeps the result of a check of these programs with this configuration.
func EntryOf[T any](s *Set, check string) cache.Entry[T] {
	hashCoversNewCases := s.others != nil && !s.outerGodebug && s.deferred == nil
	if !hashCoversNewCases || s.isObserved() {
		return cache.Entry[T]{}
	}
	return cache.EntryOf[T](check, s.build, s.Flags(), s.File.SpellWithReports())
}

// Programs returns a hash of what a fix can change: the built programs, and what they start with.
func (s *Set) Programs() string { return s.hashOfPrograms(s.ServerArgs, s.File.Roles) }

// Servers is Programs without the clients.
func (s *Set) Servers() string {
	return s.hashOfPrograms(s.ServerArgs, slices.DeleteFunc(slices.Clone(s.File.Roles), func(r *clusterfile.Role) bool { return slices.Contains(s.File.Clients, r) }))
}

// These are stored names in the result of Checks.
const ChecksOfClients, ChecksOfServers = "the client's program", "CRASH/assertion-"

// Checks returns a store.Checks. It leaves out the client for HTTP and Redis, whose rules are in the scope.
func (s *Set) Checks() (map[string]string, error) {
	own := slices.DeleteFunc(slices.Clone(s.File.Roles), func(r *clusterfile.Role) bool { return !slices.Contains(s.File.Clients, r) || r.Requests != nil })
	hash := ""
	if len(own) > 0 {
		hash = s.hashOfPrograms(nil, own)[:16]
	}
	checks := map[string]string{ChecksOfClients: hash}
	if s.serversAssert() {
		checks[ChecksOfServers] = s.Servers()[:16]
	}
	if s.File.Inspector() != nil {
		checks["SMS/replicas-differ"] = s.Servers()[:16]
	}
	return checks, nil
}

// serversAssert reports whether a server has assertions. One that holds sends no message, but the linker keeps only the
// names of functions that are called.
func (s *Set) serversAssert() bool {
	return slices.ContainsFunc(s.File.Roles, func(r *clusterfile.Role) bool {
		return !slices.Contains(s.File.Clients, r) && slices.ContainsFunc(s.binaries[r], func(b *native.Binary) bool {
			program, err := os.ReadFile(b.Path)
			return err != nil || slices.ContainsFunc([]string{"simclient.Assert", "simclient.Agree", "antithesis-sdk-go/assert."}, func(name string) bool {
				return bytes.Contains(program, []byte(name))
			})
		})
	})
}

func (s *Set) hashOfPrograms(serverArgs []string, roles []*clusterfile.Role) string {
	all := sha256.New()
	fmt.Fprintf(all, "%q", serverArgs)
	if slices.Contains(roles, s.File.Servers[0]) {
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
