package clusterfile

import (
	"encoding/json"
	"maps"
	"slices"

	"raftsim/internal/servers/workplan"
)

// SchemaName is the name of the file with the Schema, beside a cluster.toml. Only editors read it.
const SchemaName = "cluster.schema.json"

// Schema returns the JSON Schema of a cluster.toml that may name these faults. It has keys and words only in lower case.
func Schema(faults []string) []byte {
	root := fileForm.schema()
	root.Dialect = "http://json-schema.org/draft-07/schema#"
	root.Description = "The cluster.toml of raftsim. This schema is generated: simrun init cluster writes it."
	root.Definitions = map[string]schema{
		faultDefinition:   {Type: "string", Enum: faults},
		scalarDefinition:  anyOf(schema{Type: "string"}, schema{Type: "integer"}, schema{Type: "boolean"}),
		requestDefinition: tableOr(requestForm, keyRequest.schema),
	}
	define(fileForm, root.Definitions)
	root.If, root.Then = onlyBuiltInOperations()
	text, _ := json.MarshalIndent(root, "", "  ") // the defaults are valid JSON, and no other field can fail
	return append(text, '\n')
}

// These definitions of the schema are not those of a form.
const (
	faultDefinition   = "fault"
	scalarDefinition  = "scalar"
	requestDefinition = "request"
)

// schema has the keywords of JSON Schema that the keys need.
type schema struct {
	Dialect     string            `json:"$schema,omitempty"`
	Ref         string            `json:"$ref,omitempty"`
	Description string            `json:"description,omitempty"`
	Type        string            `json:"type,omitempty"`
	Default     json.RawMessage   `json:"default,omitempty"`
	Enum        []string          `json:"enum,omitempty"`
	Pattern     string            `json:"pattern,omitempty"`
	Minimum     *int64            `json:"minimum,omitempty"`
	Maximum     *int64            `json:"maximum,omitempty"`
	Items       *schema           `json:"items,omitempty"`
	Required    []string          `json:"required,omitempty"`
	Properties  map[string]schema `json:"properties,omitempty"`
	Others      *schema           `json:"additionalProperties,omitempty"`
	Names       *schema           `json:"propertyNames,omitempty"`
	AnyOf       []schema          `json:"anyOf,omitempty"`
	AllOf       []schema          `json:"allOf,omitempty"`
	If          *schema           `json:"if,omitempty"`
	Then        *schema           `json:"then,omitempty"`
	Else        *schema           `json:"else,omitempty"`
	Definitions map[string]schema `json:"definitions,omitempty"`

	refusesAll bool
}

// MarshalJSON implements json.Marshaler.
func (s schema) MarshalJSON() ([]byte, error) {
	if s.refusesAll {
		return []byte("false"), nil
	}
	type keywords schema
	return json.Marshal(keywords(s))
}

func definition(name string) schema { return schema{Ref: "#/definitions/" + name} }
func scalars() schema               { return definition(scalarDefinition) }
func anyOf(all ...schema) schema    { return schema{AnyOf: all} }
func listOf(item schema) schema     { return schema{Type: "array", Items: &item} }
func oneOrList(item schema) schema  { return anyOf(listOf(item), item) }

// described wraps a definition, because this dialect ignores a description beside $ref.
func described(name string) schema { return schema{AllOf: []schema{definition(name)}} }

// choice is like anyOf, but a validator then names the wrong key, and not only its table. Editors look for completions
// under anyOf, so it also has one that always holds.
func choice(condition, then, otherwise schema) schema {
	return schema{If: &condition, Then: &then, Else: &otherwise, AnyOf: []schema{then, otherwise, {}}}
}

func tableOr(f *form, otherwise schema) schema {
	return choice(schema{Type: "object"}, definition(f.name), otherwise)
}

// eachTable applies a schema to a table, or to each table of a list.
func eachTable(s schema) schema { return schema{Items: &s, If: &schema{Type: "array"}, Else: &s} }

func havingOneOf(keys ...*declaration) (s schema) {
	for _, d := range keys {
		s.AnyOf = append(s.AnyOf, schema{Required: []string{d.name}})
	}
	return s
}

func integers(least, most int64) schema {
	return schema{Type: "integer", Minimum: &least, Maximum: &most}
}

// define adds the forms of all tables below a form.
func define(outer *form, definitions map[string]schema) {
	for _, d := range outer.keys() {
		for _, f := range d.forms {
			definitions[f.name] = f.schema()
			define(f, definitions)
		}
	}
}

func (f *form) schema() schema {
	s := schema{Type: "object", Properties: map[string]schema{}, Others: &schema{refusesAll: true}}
	for _, d := range f.keys() {
		property := d.schema
		property.Description = d.doc
		if d.otherwise != "" {
			property.Description += " Default: " + d.otherwise + "."
		}
		s.Properties[d.name] = property
	}
	if len(f.needsOneOf) == 1 {
		s.Required = namesOf(f.needsOneOf)
	} else {
		s.AnyOf = havingOneOf(f.needsOneOf...).AnyOf
	}
	if f.operations {
		s.Others = new(definition(requestDefinition))
		for _, model := range builtInModels {
			for name := range workplan.OperationsOf(model) {
				s.Properties[name] = *s.Others
			}
		}
	}
	return s
}

// onlyBuiltInOperations returns the rule that finds a mistyped operation of a client, like gett. A schema cannot compare
// a key with the names in another table, so the rule applies only if the file names no operations of its own.
func onlyBuiltInOperations() (condition, demand *schema) {
	load := schema{Properties: map[string]schema{keyUnjudged.name: {refusesAll: true}, keyModel.name: {Enum: builtInModels}}}
	known := schema{Enum: slices.Sorted(maps.Keys(requestClientForm.schema().Properties))}
	exempt := havingOneOf(keyPackage.declaration, keyBinary.declaration, keyReserved.declaration, keyClientFinal.declaration)
	client := schema{If: &exempt, Else: &schema{Names: &known}}
	condition = &schema{Properties: map[string]schema{keyWorkload.name: load}}
	demand = &schema{Properties: map[string]schema{keyClients.name: eachTable(client)}}
	return condition, demand
}
