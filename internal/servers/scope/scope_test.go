package scope

import (
	"testing"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/requests"
)

func TestTheSpellingOfACodeIsInTheScope(t *testing.T) {
	scopeWith := func(spelling string) *evidence.Tested {
		client, scope := &clusterfile.RequestClient{}, new(evidence.Tested)
		client.Operations = map[string]requests.Request{"get": {Enums: []requests.Rule{{Means: requests.Missing, Part: spelling}}}}
		addRequests(&clusterfile.Role{Requests: client}, scope)
		return scope
	}
	if scopeWith("NotFound").WeakerThan(scopeWith("NOT_FOUND")) == nil {
		t.Error("both spellings have one scope")
	}
}
