package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"client/methods"
)

// call and mistake are those of package grpcclient.
type call struct {
	Method, Body string
	Paths        [][]string
	IsText       bool
	IsWatch      bool
}

type mistake struct {
	Call          int
	Problem, Word string
	Known         []string
}

// check returns the first mistake, or nil.
func check(files *protoregistry.Files, calls []call) *mistake {
	all := methods.All(files)
	for i, c := range calls {
		if m := checkCall(all, c, dynamicpb.NewTypes(files)); m != nil {
			m.Call = i
			return m
		}
	}
	return nil
}

func checkCall(all []protoreflect.MethodDescriptor, c call, types *dynamicpb.Types) *mistake {
	named := methods.Named(all, c.Method)
	if len(named) > 1 {
		return &mistake{Problem: c.Method + " fits several methods, so give its service", Known: namesOf(named, "./")}
	} else if len(named) == 0 {
		return &mistake{Problem: "the types have no method " + c.Method, Word: strings.TrimPrefix(c.Method, "/"), Known: namesOf(all, c.Method)}
	}
	method := named[0]
	if m := checkFields(method.Input(), []byte(c.Body)); m != nil {
		return m
	}
	if err := (protojson.UnmarshalOptions{Resolver: types}).Unmarshal([]byte(c.Body), dynamicpb.NewMessage(method.Input())); err != nil {
		problem := err.Error()
		if _, after, has := strings.Cut(problem, "): "); has {
			problem = after
		}
		return &mistake{Problem: fmt.Sprintf("the body does not fit %s: %s", method.Input().Name(), problem)}
	}
	for i, path := range c.Paths {
		if m := checkPath(method.Output(), method.IsStreamingServer() && !c.IsWatch, path, c.IsText && i == 0); m != nil {
			return m
		}
	}
	return nil
}

// namesOf returns the names of methods, with as many parts as a sample has.
func namesOf(all []protoreflect.MethodDescriptor, sample string) (names []string) {
	for _, m := range all {
		switch {
		case strings.Contains(sample, "."):
			names = append(names, methods.NameOf(m))
		case strings.Contains(sample, "/"):
			names = append(names, string(m.Parent().Name())+"/"+string(m.Name()))
		default:
			names = append(names, string(m.Name()))
		}
	}
	return names
}

// checkFields finds unknown fields of a body, and bytes without base64. The sample values of keys would pass for base64.
func checkFields(message protoreflect.MessageDescriptor, body json.RawMessage) *mistake {
	var object map[string]json.RawMessage
	if json.Unmarshal(body, &object) != nil || isWellKnown(message) {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(object)) {
		field := message.Fields().ByTextName(name)
		if field == nil {
			field = message.Fields().ByJSONName(name)
		}
		if field == nil {
			return lacksField(message, name)
		}
		var elements []json.RawMessage
		if json.Unmarshal(object[name], &elements) != nil {
			elements = []json.RawMessage{object[name]}
		}
		for _, element := range elements {
			if field.Kind() == protoreflect.BytesKind && slices.Contains([]string{`"k0"`, `"c1-1"`, `"c1-2"`}, string(element)) {
				return &mistake{Problem: fmt.Sprintf(`the field %s has bytes, which JSON gives in base64: write "${base64 ${key}}" or the like`, name)}
			} else if field.Message() == nil || field.IsMap() {
				continue
			} else if m := checkFields(field.Message(), element); m != nil {
				return m
			}
		}
	}
	return nil
}

// checkPath follows a path through an answer. With isText, it must not lead to bytes.
func checkPath(message protoreflect.MessageDescriptor, isList bool, path []string, isText bool) *mistake {
	for _, part := range path {
		name, _, isFilter := strings.Cut(part, "=")
		_, notNumber := strconv.Atoi(part)
		switch {
		case isList && !isFilter && notNumber != nil:
			return &mistake{Problem: fmt.Sprintf("%s is a field of the elements of a list or a stream: put a position before it, like 0.%[1]s", part)}
		case isList && isFilter:
			if m := checkPath(message, false, strings.Split(name, "."), false); m != nil {
				return m
			}
			isList = false
		case isList:
			isList = false
		case message == nil:
			return &mistake{Problem: "the field before " + part + " has no fields"}
		case isWellKnown(message):
			return nil
		default:
			field := message.Fields().ByTextName(part)
			if field == nil {
				return lacksField(message, part)
			} else if field.IsMap() {
				return nil
			} else if isText && field.Kind() == protoreflect.BytesKind {
				return &mistake{Problem: fmt.Sprintf("the field %s has bytes, which JSON gives in base64: add base64 = true", part)}
			}
			message, isList = field.Message(), field.IsList()
		}
	}
	return nil
}

// isWellKnown reports whether a message may have its own form in JSON.
func isWellKnown(message protoreflect.MessageDescriptor) bool {
	return message.ParentFile().Package() == "google.protobuf"
}

func lacksField(message protoreflect.MessageDescriptor, name string) *mistake {
	m := &mistake{Problem: fmt.Sprintf("%s has no field %s", message.Name(), name), Word: name}
	for i := range message.Fields().Len() {
		m.Known = append(m.Known, message.Fields().Get(i).TextName())
	}
	return m
}
