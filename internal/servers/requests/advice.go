package requests

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"strings"
)

// This file names the key of cluster.toml that would cover a response. Runs depend on whether there is advice, but not on its words.

var (
	saysNotLeader = regexp.MustCompile(`(?i)\b(not?\W?(the |a |known )?|wrong\W?)(leader|master|primary)\b|\bleader (is )?(not found|unknown)`)
	saysCluster   = regexp.MustCompile(`(?i)\b(node|server|member|peer|cluster|shard|leader)\b`)
	saysMissing   = regexp.MustCompile(`(?i)not\W?(found|exists?)|no such \w+|no\W?key`)
)

// AdviceOnLogin is the advice for a response that asks for credentials.
const AdviceOnLogin = "The server does not let this client in. Give [[client]] the credentials: with the key headers, or as a request of the key setup"

const mayFollowWrite = ". Such an answer can follow a write, so the outcome stays unknown. But if followers give it, and have written nothing, list it under redirect"

// CodeOf returns the first word of a response: the status of HTTP, the code of gRPC, or the kind of an error of Redis.
func CodeOf(response string) string { return response[:strings.IndexAny(response+" ", " :")] }

// errorName returns the code of gRPC or the kind of an error of Redis, or "" for HTTP.
func (a answer) errorName() string {
	if a.status == 0 {
		return CodeOf(a.text)
	}
	return a.code()
}

func (a answer) asksForLogin() bool {
	switch a.errorName() {
	case "Unauthenticated", "PermissionDenied", "NOAUTH", "WRONGPASS", "NOPERM":
		return true
	}
	return a.status == http.StatusUnauthorized || a.status == http.StatusForbidden
}

// comesBeforeWrite reports whether servers send an error before they write. Any other one can follow a write: etcd sends 503
// or Unavailable after a timeout.
func (a answer) comesBeforeWrite() bool {
	switch a.errorName() {
	case "InvalidArgument", "FailedPrecondition", "NotFound", "AlreadyExists", "Unimplemented",
		"LOADING", "READONLY", "BUSY", "CLUSTERDOWN", "MASTERDOWN", "NOREPLICAS", "WRONGTYPE":
		return true
	}
	const firstOfProxies = 460
	return a.status >= http.StatusBadRequest && a.status < firstOfProxies && a.status != http.StatusRequestTimeout
}

// advice names the key that would cover an answer without a meaning.
func (r Request) advice(a answer) string {
	means, words, part := NoEffect, "the request had no effect", ""
	leader, missing := saysNotLeader.FindString(a.text), saysMissing.FindString(a.text)
	if saysCluster.MatchString(a.text) {
		missing = ""
	}
	switch {
	case strings.Contains(a.text, "HTTP request to an HTTPS server"):
		return "The server wants TLS: write https in place of http"
	case a.status == http.StatusAccepted:
		return "The status 202 says that the request may take effect later, or never. If your server has always done it by then, " +
			"list 202 under ok in [[client]], beside its other statuses of a success"
	case a.notOK:
		return "An enum of this response is not OK. List its value under the key for its meaning, such as error"
	case leader != "":
		means, words, part = Redirect, "another server must be asked", leader
	case a.asksForLogin():
		return AdviceOnLogin
	case r.Result == Nothing && a.status == http.StatusNotFound, a.status == http.StatusMethodNotAllowed:
		return "No rule covers this answer. The method or the path of the request is probably wrong"
	case r.Result != Nothing && (missing != "" || a.status == http.StatusNotFound || a.code() == "NotFound"):
		means, words, part = Missing, "the key has no value", missing
	case !a.failed:
		means, words = Success, "the operation took effect"
	case r.Result == Truth && (a.status == http.StatusConflict || a.status == http.StatusPreconditionFailed):
		means, words = Refused, "the operation was refused"
	case a.status == http.StatusInternalServerError: // it covers all kinds of errors
		part = strings.TrimSpace(a.text)
	}
	caution := ""
	if means == NoEffect && !a.comesBeforeWrite() {
		means, words, caution = Failure, "the request has failed", mayFollowWrite
	}
	return fmt.Sprintf("No rule covers this answer. If it always means that %s, add %s to [[client]]", words, a.asRule(means, part)) + caution
}

// asRule returns a line of cluster.toml that covers an answer. part may be "".
func (a answer) asRule(means Meaning, part string) string {
	if part == "" && a.code() != "" {
		return fmt.Sprintf("%s = [%q]", means, a.code())
	} else if part == "" && a.status != 0 {
		return fmt.Sprintf("%s = [%d]", means, a.status)
	}
	return fmt.Sprintf("%s = [%.40q]", means, cmp.Or(part, a.text))
}
