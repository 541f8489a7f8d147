// Package redact removes the user's credentials from the errors of builds, which go into stores, reports and bundles.
package redact

import "regexp"

var userOfURL = regexp.MustCompile(`://[^/\s]+@`)

// URLs removes the user and the password from each URL. The go command prints the user of GOPROXY, which is often a token.
func URLs(text string) string { return userOfURL.ReplaceAllString(text, "://") }
