package clusterfile

import (
	"maps"
	"reflect"
	"slices"
	"testing"
)

// A renamed field would count in each file, and give all released files another hash.
func TestTheListsNameRealFields(t *testing.T) {
	fields, isSeen := map[string]bool{}, map[reflect.Type]bool{}
	var visit func(reflect.Type)
	visit = func(typ reflect.Type) {
		if isSeen[typ] {
			return
		}
		isSeen[typ] = true
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			visit(typ.Elem())
		case reflect.Struct:
			for field := range typ.Fields() {
				fields[typ.Name()+"."+field.Name] = true
				visit(field.Type)
			}
		}
	}
	visit(reflect.TypeFor[File]())
	for _, name := range slices.Concat(placeFields, reportFields, laterFields, slices.Collect(maps.Keys(formerFields))) {
		if !fields[name] {
			t.Errorf("a file has no field %s", name)
		}
	}
}
