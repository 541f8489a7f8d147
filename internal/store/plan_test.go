package store

import "testing"

func TestBuildsOfOneCommitHaveDifferentNames(t *testing.T) {
	const commit = "48b0cd9de43d0123456789"
	for want, b := range map[string]Build{
		"48b0cd9de43d 11111111": {Version: "v1", Commit: commit, Hash: "1111111100000000"},
		"48b0cd9de43d 22222222": {Version: "v1", Commit: commit, Hash: "2222222200000000"},
		"v1 22222222":           {Version: "v1", Hash: "2222222200000000"},
		"48b0cd9de43d":          {Commit: commit},
		"unknown":               {},
	} {
		same(t, "name", want, b.String())
	}
}
