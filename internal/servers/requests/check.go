package requests

// Only the simulator calls these functions, so Source lacks this file.

import "strings"

// Check returns why a client could not send a request, or nil. values is as Table.Values.
func (t *Table) Check(r Request, values map[string]string) error {
	op := t.sample(values)
	_, err := op.fill(r.Field, asItIs)
	switch {
	case err != nil:
	case t.Redis:
		_, err = command(r, op)
	case t.GRPC:
		_, err = callOf(r, op)
	default:
		_, err = httpRequest(r, op, "n1")
	}
	return err
}

// SampleCall returns a request of gRPC that has passed Check, with sample values.
func (t *Table) SampleCall(r Request, values map[string]string) Call {
	call, _ := callOf(r, t.sample(values))
	return call
}

func (t *Table) sample(values map[string]string) operation {
	return operation{Client: "c1", Number: 1, Key: "k0", Value: "c1-2", Old: "c1-1", version: "1", settings: t.Settings, values: values}
}

// Placeholders returns those of a request, as the keys of Table.Values.
func (r Request) Placeholders() (all []string) {
	var walk func(text string)
	walk = func(text string) {
		_, _ = Expand(text, func(word, rest string) (string, error) { // Check sees the errors
			if word == "base64" {
				walk(rest)
			} else {
				all = append(all, strings.TrimSpace(word+" "+rest))
			}
			return "", nil
		})
	}
	for _, text := range append([]string{r.Body, r.Field}, r.Words...) {
		walk(text)
	}
	for _, text := range r.Headers {
		walk(text)
	}
	return all
}
