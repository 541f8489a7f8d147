package workplan

import (
	"errors"
	"strings"
	"testing"
)

func TestWrongSettings(t *testing.T) {
	one := func(name string) map[string]int { return map[string]int{name: 1} }
	for want, s := range map[string]Settings{
		"workload.model must be register":            {},
		"workload.reads must be linearizable":        {Model: "kv", Reads: "old"},
		"workload.reads is only for the models":      {Model: "lock", Reads: "stale"},
		"workload.reads is only":                     {Model: "own", Reads: "linearizable", Operations: one("a")},
		"workload.keys must be 1":                    {Model: "register", Keys: 2},
		"workload.keys must be from 1":               {Model: "kv", Keys: -1},
		"workload.pause must be":                     {Model: "kv", Pause: 100},
		"workload.timeout must be":                   {Model: "kv", Timeout: 5},
		"workload.operations has set, but the model": {Model: "kv", Operations: one("set")},
		"workload.operations lacks put":              {Model: "kv", Operations: one("get")},
		"workload.operations must name":              {Model: "own"},
		`workload.operations has "a b"`:              {Model: "own", Operations: one("a b")},
		"workload.operations gives get the weight 0": {Model: "kv", Operations: map[string]int{"get": 0}},
		"workload.unjudged has put":                  {Model: "kv", Unjudged: one("put")},
		"workload.final is only":                     {Model: "kv", Final: []string{"get"}},
		"workload.final has b":                       {Model: "own", Operations: one("a"), Final: []string{"b"}},
		`workload.milestones has "A"`:                {Model: "kv", Milestones: []string{"a", "A"}},
	} {
		if _, err := s.Plan(); !errors.As(err, new(*SettingError)) || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
