package clusterfile

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/servers/requests"
)

const firstStatus, lastStatus = 200, 599

// These keys are the requests.Meanings, in their order. readRules reads each by its meaning.
var (
	ruleKeys = new(keySet)

	keyRedirect = declare(ruleKeys, string(requests.Redirect), aRule(), about{
		doc: "After such a response, the request had no effect. The client asks the server that the response names, or " +
			"else the next one.",
		example: `["not the leader"]`, otherwise: "redirects of HTTP, `MOVED`, `ASK`",
	})
	keyNoEffect = declare(ruleKeys, string(requests.NoEffect), aRule(), about{
		doc:     "After such a response, the request had no effect.",
		example: "[429]",
	})
	keyError = declare(ruleKeys, string(requests.Failure), aRule(), about{
		doc:     "After such a response, the outcome is unknown, even with the status 200.",
		example: `['"Error"']`,
	})
	keyMissing = declare(ruleKeys, string(requests.Missing), aRule(), about{
		doc:     "Such a response says that the key has no value. For a `delete`, that is a success.",
		example: "[404]", otherwise: "nil of Redis",
	})
	_ = declare(ruleKeys, string(requests.Refused), aRule(), about{
		doc: "Such a response says that the condition of a `cas` or a lock does not hold. If you put this key into a request that " +
			"has no condition, it means the same as `no_effect`.",
		example: "[409]", otherwise: "nil of Redis",
	})
	_ = declare(ruleKeys, string(requests.Success), aRule(), about{
		doc:     "Such a response is a success.",
		example: "[200, 204]", otherwise: "2xx except 202, or no error of Redis",
	})
)

func aRule() valueType[[]any] {
	return oneOrMore(syntax{words: "status or text", schema: anyOf(integers(firstStatus, lastStatus), aText().schema)})
}

var statusInQuotes = regexp.MustCompile(`^[2-5](\d\d|xx|XX)$`)

// readRules reads a key such as missing = [404, "no such key"].
func (c *RequestClient) readRules(t table, means requests.Meaning) (rules []requests.Rule) {
	for _, value := range elementsOf(t.value(string(means))) {
		part, _ := value.(string)
		status, _ := value.(int64)
		switch code := codeOf(part); {
		case c.GRPC && code >= 0:
			part, status = "", int64(requests.FirstCode+code)
		case c.GRPC && strings.TrimSpace(part) == "":
			t.fail(string(means), `must list codes of gRPC, or parts of responses, like ["NotFound", "not the leader"]`)
		case c.GRPC && codeLike(part) != "":
			t.fail(string(means), "%q is not a code of gRPC, so it would be a part of a message: did you mean %s? For an enum, write '%[1]q'", part, codeLike(part))
		case c.GRPC:
		case !c.Redis && statusInQuotes.MatchString(part):
			t.fail(string(means), "%q would be a part of the body: write each status without quotes, like [200, 204]", part)
		case strings.TrimSpace(part) != "":
		case c.Redis:
			t.fail(string(means), `must list parts of responses, like ["not the leader"]`)
		case status < firstStatus || status > lastStatus:
			t.fail(string(means), `must list statuses from %d to %d, or parts of responses, like [503, "not the leader"]`, firstStatus, lastStatus)
		}
		rules = append(rules, requests.Rule{Means: means, Status: int(status), Part: part})
	}
	return rules
}

// readEnums returns requests.Request.Enums for such a key. It leaves out OK, the code of each reply.
func (c *RequestClient) readEnums(t table, means requests.Meaning) (rules []requests.Rule) {
	for _, value := range elementsOf(t.value(string(means))) {
		if name, _ := value.(string); c.GRPC && codeOf(name) > 0 {
			rules = append(rules, requests.Rule{Means: means, Part: name})
		}
	}
	return rules
}

// codeOf returns the number of a code of gRPC, like NotFound or NOT_FOUND, or -1.
func codeOf(name string) int {
	isCapital := name == strings.ToUpper(name)
	return slices.IndexFunc(requests.Codes(), func(code string) bool {
		return name == code || isCapital && strings.EqualFold(strings.NewReplacer("_", "", "CANCELLED", "CANCELED").Replace(name), code)
	})
}

// codeLike returns the code that a word misspells, or "". A word in small letters can be a part of a message.
func codeLike(word string) string {
	const mostMistakes = 1
	plain := strings.ToLower(strings.ReplaceAll(word, "_", ""))
	if word == plain || strings.Contains(word, " ") {
		return ""
	}
	for _, code := range requests.Codes() {
		if len(code) > len("OK") && differences(plain, strings.ToLower(code)) <= mostMistakes {
			return code
		}
	}
	return ""
}

// differences returns the length of the longer word, less the letters at the start and at the end that both have.
func differences(a, b string) int {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return max(len(a), len(b))
}
