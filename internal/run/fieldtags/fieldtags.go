// Package fieldtags reads the documentation of options from the tags of their fields. It is the
// only deterministic package that may use reflection, because its results depend on types alone.
package fieldtags

import (
	"iter"
	"reflect"
	"strings"
	"time"
)

// Field is a field of a section: the names of both in files, and the doc tag.
type Field struct {
	Key, Doc string
	Duration bool // its type is time.Duration
}

// Sections returns the fields of the structs that are fields of v, in order: "cluster.nodes" for the field tagged toml:"nodes" in the
// struct tagged toml:"cluster". It panics if v is not a struct of structs.
func Sections(v any) (all []Field) {
	sections := reflect.TypeOf(v)
	for i := range sections.NumField() {
		section := sections.Field(i)
		for j := range section.Type.NumField() {
			field := section.Type.Field(j)
			tag, duration := field.Tag, field.Type == reflect.TypeFor[time.Duration]()
			all = append(all, Field{Key: section.Tag.Get("toml") + "." + tag.Get("toml"), Doc: tag.Get("doc"), Duration: duration})
		}
	}
	return all
}

// Switches yields the name and the value of each field of a struct that is a bool, in order.
func Switches[T any](v T) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		for field, value := range reflect.ValueOf(v).Fields() {
			if value.Kind() == reflect.Bool && !yield(field.Name, value.Bool()) {
				return
			}
		}
	}
}

// Copy copies the field with a key from one struct of structs to another one of the same type. Both are pointers. It reports whether
// there is such a field.
func Copy(to, from any, key string) bool {
	source := fieldOf(reflect.ValueOf(from).Elem(), key)
	if source.IsValid() {
		fieldOf(reflect.ValueOf(to).Elem(), key).Set(source)
	}
	return source.IsValid()
}

// Value returns the field with a key of a struct of structs, or nil for an unknown key.
func Value(v any, key string) any {
	if field := fieldOf(reflect.ValueOf(v), key); field.IsValid() {
		return field.Interface()
	}
	return nil
}

// fieldOf returns the zero Value for an unknown key.
func fieldOf(v reflect.Value, key string) reflect.Value {
	section, name, _ := strings.Cut(key, ".")
	return fieldNamed(fieldNamed(v, section), name)
}

func fieldNamed(v reflect.Value, name string) reflect.Value {
	for i := 0; v.Kind() == reflect.Struct && i < v.NumField(); i++ {
		if v.Type().Field(i).Tag.Get("toml") == name {
			return v.Field(i)
		}
	}
	return reflect.Value{}
}

// Differing returns the keys of the fields in which two structs of structs differ, in order.
func Differing[T any](a, b T) (keys []string) {
	first, second := reflect.ValueOf(a), reflect.ValueOf(b)
	for i := range first.NumField() {
		section := first.Type().Field(i)
		for j := range section.Type.NumField() {
			if !reflect.DeepEqual(first.Field(i).Field(j).Interface(), second.Field(i).Field(j).Interface()) {
				keys = append(keys, section.Tag.Get("toml")+"."+section.Type.Field(j).Tag.Get("toml"))
			}
		}
	}
	return keys
}

// Changed returns the keys of the fields that a function changes in a struct of structs, in order. It
// calls the function once, with a struct in which no field is zero.
func Changed[T any](change func(*T)) (keys []string) {
	var before, after T
	fill(reflect.ValueOf(&before).Elem())
	fill(reflect.ValueOf(&after).Elem())
	change(&after)
	return Differing(before, after)
}

// fill sets all exported parts of v to something other than zero.
func fill(v reflect.Value) {
	switch {
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("1")
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i))
		}
	}
}
