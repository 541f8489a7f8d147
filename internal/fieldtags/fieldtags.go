// Package fieldtags reads the documentation of options from the tags of their fields. It is the
// only deterministic package that may use reflection, because its results depend on types alone.
package fieldtags

import (
	"reflect"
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

// Copy copies the field with a key from one struct of structs to another one of the same type. Both are pointers. It reports whether
// there is such a field.
func Copy(to, from any, key string) bool {
	target, source := reflect.ValueOf(to).Elem(), reflect.ValueOf(from).Elem()
	for i := range target.NumField() {
		section := target.Type().Field(i)
		for j := range section.Type.NumField() {
			if section.Tag.Get("toml")+"."+section.Type.Field(j).Tag.Get("toml") == key {
				target.Field(i).Field(j).Set(source.Field(i).Field(j))
				return true
			}
		}
	}
	return false
}

// Changed returns the keys of the fields that a function changes in a struct of structs, in order. It
// calls the function once, with a struct in which no field is zero.
func Changed[T any](change func(*T)) (keys []string) {
	var before, after T
	old, changed := reflect.ValueOf(&before).Elem(), reflect.ValueOf(&after).Elem()
	fill(old)
	fill(changed)
	change(&after)
	fields := Sections(before)
	for i := range old.NumField() {
		for j := range old.Field(i).NumField() {
			if !reflect.DeepEqual(old.Field(i).Field(j).Interface(), changed.Field(i).Field(j).Interface()) {
				keys = append(keys, fields[0].Key)
			}
			fields = fields[1:]
		}
	}
	return keys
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
