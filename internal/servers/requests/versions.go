package requests

// Some servers compare a version, and not a value. No two writes have one value, so each value has one version, and the model
// can judge such a cas as one of values.

import (
	"strings"
	"time"
)

// noVersion is that of a key without a value.
const noVersion = "0"

// noteVersion remembers the version of the value that an operation has read or written. If no read has had one by the end,
// the file names the wrong field, and the final read fails.
func (c *client) noteVersion(r Request, op operation, end *report) {
	if c.versions == nil {
		c.versions = map[string]string{}
	}
	value := op.Value
	if r.Result == Value {
		value, _ = end.Answer.(string)
	}
	versions, _ := valuesAt(end.last.text, r.Version)
	switch {
	case end.Is != answered || end.Answer == false || value == "":
	case len(versions) == 1 && versions[0] != "":
		c.versions[value] = versions[0]
		if c.isSimulated {
			note(TopicVersion, 0, value+" "+versions[0])
		}
		c.readsVersions = c.readsVersions || r.Result == Value
	case r.Result == Value && r.hasField(end.last) && op.Final && !c.readsVersions:
		end.Is, end.Answer, end.Text = failed, nil, end.Server+" answers "+end.last.String()
		end.Advice = "Correct the key version: the answer has no field " + r.Version
	}
}

// swapByVersion does a cas. If the client does not know the version of the expected value, it reads the key first.
func (c *client) swapByVersion(op operation, deadline time.Time) report {
	op.version = c.versions[op.Old]
	if op.Old == "" {
		op.version = noVersion
	}
	if op.version != "" {
		return c.ask(c.Operations["cas"], op, deadline)
	}
	read := c.readVersion(op, deadline)
	switch value, _ := read.Answer.(string); {
	case read.Is != answered:
		return read
	case value != op.Old && !c.StaleReads: // that read is the moment at which the cas is refused
		return report{Is: answered, Server: read.Server, Answer: false, Response: read.Response}
	case c.versions[op.Old] == "":
		return report{Is: failed, Server: read.Server, Text: "the version of " + op.Old + " is not known"}
	}
	return c.swapByVersion(op, deadline)
}

// writeByVersion is a plain write for a server that takes only writes with a condition. If another client comes between its read
// and its write, it has no effect.
func (c *client) writeByVersion(op operation, deadline time.Time) report {
	read := c.readVersion(op, deadline)
	value, _ := read.Answer.(string)
	op.version = c.versions[value]
	switch {
	case read.Is != answered:
		return read
	case value == "" && c.Create != nil:
		end := c.ask(*c.Create, op, deadline)
		if end.Answer == false {
			end.Is, end.Text = failed, "the key has got a value meanwhile"
		}
		end.Answer = nil
		return end
	case value == "":
		op.version = noVersion
	case op.version == "":
		return report{Is: failed, Server: read.Server, Text: "the version of " + value + " is not known"}
	}
	return c.ask(c.Operations[op.Name], op, deadline)
}

// readVersion reads the key of a write. Without an answer, that write has no effect.
func (c *client) readVersion(op operation, deadline time.Time) report {
	get, has := c.Operations["get"]
	if !has {
		get = c.Operations["read"]
	}
	read := c.ask(get, op, deadline)
	if read.Is != answered {
		read.Is, read.Text = failed, "the read of the version: "+read.Text
	}
	return read
}

// HasVersion reports whether a request sends ${version}.
func (r Request) HasVersion() bool { return r.sends("${version}") }

func (r Request) sends(placeholder string) bool {
	text := strings.Join(r.Words, " ") + r.Body
	for _, value := range r.Headers {
		text += value
	}
	return strings.Contains(strings.ToLower(text), placeholder)
}
