package requests

import (
	"fmt"
	"strings"
)

// WholeResponse returns a response that the program has reported, with its status of HTTP or gRPC.
func WholeResponse(status int, body string) string {
	switch code := (answer{status: status}).code(); {
	case code != "":
		return code + ": " + body
	case status == 0:
		return body
	}
	return strings.TrimSpace(fmt.Sprint(status, " ", body))
}
