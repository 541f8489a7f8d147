package clusterfile

import (
	"slices"
	"strings"
	"testing"
)

const withVariables = `version = 1
[[server]]
package = "./server"
args = ["$${env:Plain}"] # not ${env:Comment}
[[client]]
http = 8000
headers = { Authorization = "Basic ${base64 user:${env:Made_Up}}" }
get = "GET /${key}"
put = { request = "PUT /${key}", body = "${value}" }
[[step]]
when = "once"
request = "POST /join?token=${env:Made_Up}"
`

func TestRequestsAndStepsGetVariables(t *testing.T) {
	f, err := Parse("cluster.toml", []byte(withVariables), Faults{})
	if err != nil {
		t.Fatal(err)
	}
	if got := f.Variables(); !slices.Equal(got, []string{"Made_Up"}) {
		t.Errorf("the variables are %q", got)
	}
	if err := f.CheckVariables(); err == nil || !strings.HasPrefix(err.Error(), "cluster.toml:7: ") || !strings.Contains(err.Error(), `"Made_Up"`) {
		t.Errorf("without the variable: %v", err)
	}
	t.Setenv("Made_Up", "made ${up}")
	client, step, place := f.Clients[0].Requests, f.Steps[0], Place{Proc: 1, Servers: f.Servers}
	ofClient, _ := client.ValuesWithSetup(place, client.Requests()...)
	ofStep, _ := step.Client.ValuesWithSetup(place, step.Request)
	if ofClient["env:Made_Up"] != "made ${up}" || ofStep["env:Made_Up"] != "made ${up}" || f.CheckVariables() != nil {
		t.Errorf("the client gets %q, and the step %q", ofClient, ofStep)
	}
	for _, wrong := range []string{"${env Made_Up}", "${env:}", "${env:a-b}"} {
		_, err := Parse("cluster.toml", []byte(strings.Replace(withVariables, "$${env:Plain}", wrong, 1)), Faults{})
		if err == nil || !strings.Contains(err.Error(), ":4: ") || !strings.Contains(err.Error(), "like ${env:") {
			t.Errorf("%s: %v", wrong, err)
		}
	}
}
