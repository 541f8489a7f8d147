package gotest

import (
	"path"
	"strings"
	"testing"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/engine/symbols"
)

// A comment names the packages for whose tests its line is test code.
func TestTestCodeIsWhatOnlyTestsUse(t *testing.T) {
	module := map[string]string{
		"a/a.go": `package a
import ("m/testbed"; "other.org/queue")
type Server struct{ cluster int }
func (s *Server) Run() { s.tick(); retry(s.cluster) } // none
func (s *Server) tick() {} // none
func (s *Server) settle() {} // a e2e`,
		"a/testing.go": `package a
import ("testing"; "m/internal/backoff")
var _ = register(hook)
func hook() {} // none
func Log() { logger.Helper() } // none
type cluster struct{ t *testing.T }
func MakeCluster(t *testing.T) *cluster { poll(); retry() } // a e2e
func (c *cluster) Wait() {} // a e2e
func (s *Server) MustRun(t testing.TB) {} // a e2e
func poll() {} // a e2e
func retry() {} // none
func Put(log any) { log.(testing.TB).Helper() } // none
func Open(t testing.TB) {} // none
func Serve() { testing.Testing(); backoff.Wait() } // none`,
		"a/drivers.go": `package a
import ("testing"; _ "m/internal/blank"; "m/internal/named"; "m/internal/plain"; _ "other.org/driver")
func Fill(t testing.TB) { for _, k := range named.Keys { plain.Wait(k) } } // a e2e`,
		"a/stop.go": `package a
func (s *Server) Stop() { s.jobs.Join(); s.drain(); s.Flush() } // none
func (s *Server) Join(t testing.TB) {} // a e2e
func (s *Server) Flush(t ...testing.TB) {} // none
func (s *Server) drain() {} // none`,
		"internal/blank/b.go": "package blank\nfunc Save() {} // none",
		"internal/named/n.go": "package named\nfunc init() { register(save) }\nfunc save() {} // none",
		"internal/plain/p.go": "package plain\nvar Err = errors.New(\"\")\nfunc Wait() {} // a",
		"cmd/main.go":         "package main; import \"m/a\"; func main() { a.Open(nil) }",
		"api/api.go":          "package api; import (db \"m/go-db\"; . \"m/dot\"); func Save() { db.Commit(nil); db.New().Flush(nil); Dotted(nil) }",
		"go-db/db.go": `package store
import ("testing"; e "m/internal/engine")
type DB struct{}
func New() *DB {} // none
func Commit(t testing.TB) { e.Commit(t) } // none
func (*DB) Flush(t testing.TB) {} // none
func (*DB) Fill(t testing.TB) {} // a`,
		"internal/engine/e.go":  "package engine; import \"testing\"\nfunc Commit(t testing.TB) { wait() } // none\nfunc wait() {} // none",
		"dot/dot.go":            "package dot; import \"testing\"\nfunc Dotted(t testing.TB) {} // none",
		"e2e/key.go":            "package e2e; func key() {}",
		"internal/store/s.go":   "package store\nfunc Put() {} // a",
		"lib/lib.go":            "package lib\nfunc Wait() {} // none",
		"a/a_test.go":           `package a; import ("m/api"; "m/internal/rig"; "m/internal/store"; "m/lib"; "m/client"; "m/sdk"; "m/must"; "m/internal/be"; "other.org/eventually")`,
		"e2e/e2e_test.go":       `package e2e; import ("m/a"; "m/internal/rig"; "m/internal/store"; "m/must"; "m/internal/be"; "other.org/eventually")`,
		"testbed/bed.go":        "package testbed\nfunc Start() {} // none",
		"internal/rig/rig.go":   "package rig\nfunc Wait() {} // a",
		"must/must.go":          "package must; import \"testing\"\nfunc Wait() {} // none\nfunc Be(t *testing.T) {} // a e2e",
		"internal/be/be.go":     "package be; import \"testing\"\nfunc Wait() {} // a e2e\nfunc Be(t *testing.T) {} // a e2e",
		"e2e/sizes.go":          "package e2e; const Size = 4",
		"sdk/sdk.go":            "package sdk\nfunc Get() {} // none",
		"sdk/sdk_test.go":       "package sdk",
		"internal/backoff/b.go": "package backoff\nfunc Wait() {} // none",
		"internal/other/o.go":   `package other; import "m/internal/rig"`,
		"vendor/x/x.go":         `package x; import "other.org/eventually"`,
		"client/c.go":           "package client\nfunc Get() {} // none",
		"proxy/p.go":            `package proxy; import "m/client"`,
	}
	released := build.Dependency{Dir: "absent", Module: build.Module{Path: "other.org", Version: "v1.0.0"}}
	for _, tested := range []string{"a", "e2e"} {
		s := &System{Package: Package{Name: "m/" + tested}, module: moduleCopy{tested: "/src/" + tested}}
		for name, text := range module {
			s.module.files = append(s.module.files, native.File{Name: "/src/" + name, Content: []byte(text)})
		}
		code := s.testCodeWith(otherPackages{"/modules/other.org/queue": released, "/modules/other.org/driver": released, "/modules/other.org/eventually": released})
		s.testCode = func() testCode { return code }
		if code.Packages["other.org/queue"] || code.Packages["other.org/driver"] || !code.Packages["other.org/eventually"] {
			t.Errorf("for %s: %v", tested, code.Packages)
		}
		for name, text := range module {
			folder := path.Dir(name)
			for i, line := range strings.Split(text, "\n") {
				_, packages, isLabelled := strings.Cut(line, "// ")
				isTested := s.isTested(native.Call{Package: "m/" + folder, Frame: symbols.Frame{File: "m/" + name, Line: i + 1}})
				if isLabelled && isTested == strings.Contains(packages, tested) {
					t.Errorf("for %s, this is tested: %v: %s", tested, isTested, line)
				}
			}
		}
	}
}
