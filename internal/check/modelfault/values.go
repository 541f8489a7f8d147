package modelfault

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"github.com/cespare/xxhash/v2"
)

// Digest returns a hash of a value, its type, and all that it points to. Addresses and the order of maps do not count.
func Digest(value any) uint64 { return digest(reflect.ValueOf(value), map[address]uint64{}) }

type address struct {
	pointer any // only compared
	of      reflect.Type
}

func digest(v reflect.Value, seen map[address]uint64) (sum uint64) {
	if !v.IsValid() {
		return 0
	}
	if v.Kind() == reflect.Pointer || v.Kind() == reflect.Map {
		at := address{v.UnsafePointer(), v.Type()}
		if known, ok := seen[at]; ok {
			return known
		}
		seen[at] = 0 // this ends a cycle
		defer func() { seen[at] = sum }()
	}
	sum = xxhash.Sum64String(v.Type().String())
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return mix(sum, digest(v.Elem(), seen))
	case reflect.Struct:
		for i := range v.NumField() {
			sum = mix(sum, digest(v.Field(i), seen))
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			sum = mix(sum, digest(v.Index(i), seen))
		}
	case reflect.Map:
		for entry := v.MapRange(); entry.Next(); {
			sum += mix(digest(entry.Key(), seen), digest(entry.Value(), seen))
		}
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
	case reflect.String:
		return mix(sum, xxhash.Sum64String(v.String()))
	default:
		return mix(sum, xxhash.Sum64String(fmt.Sprintf("%#v", v)))
	}
	return sum
}

func mix(a, b uint64) uint64 {
	a = (a*0x9e3779b97f4a7c15 + b + 1) * 0xd1b54a32d192ed03
	return a ^ a>>29
}

// Parts returns the digest of each field of a struct, or of any other value as a whole.
func Parts(value any) (parts []uint64) {
	v := reflect.Indirect(reflect.ValueOf(value))
	if v.Kind() != reflect.Struct {
		return []uint64{Digest(value)}
	}
	for i := range v.NumField() {
		parts = append(parts, digest(v.Field(i), map[address]uint64{}))
	}
	return parts
}

// Near returns some values of the same type that differ a little. It cannot change fields that are not exported.
func Near(value any) (all []any) {
	for _, other := range near(reflect.ValueOf(value), nearDepth) {
		all = append(all, other.Interface())
	}
	return all
}

const nearDepth = 4

func near(v reflect.Value, depth int) (all []reflect.Value) {
	if !v.IsValid() || depth == 0 {
		return nil
	}
	add := func() reflect.Value {
		other := reflect.New(v.Type()).Elem()
		other.Set(v)
		all = append(all, other)
		return other
	}
	switch kind := v.Kind(); {
	case v.CanInt():
		add().SetInt(v.Int() + 1)
		add().SetInt(v.Int() - 1)
	case v.CanUint():
		add().SetUint(v.Uint() + 1)
		add().SetUint(v.Uint() - 1)
	case v.CanFloat():
		add().SetZero()
	case kind == reflect.Bool:
		add().SetBool(!v.Bool())
	case kind == reflect.String:
		add().SetString(v.String() + "1")
	case kind == reflect.Slice:
		add().Set(reflect.Append(v.Slice3(0, v.Len(), v.Len()), reflect.Zero(v.Type().Elem())))
	case kind == reflect.Pointer:
		for _, other := range near(v.Elem(), depth-1) {
			add().Set(other.Addr())
		}
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if !v.Type().Field(i).IsExported() {
				continue
			}
			for _, other := range near(v.Field(i), depth-1) {
				add().Field(i).Set(other)
			}
		}
		if !v.IsZero() {
			add().SetZero()
		}
	}
	return all
}

// otherTypes returns the types that a model may expect in place of another one: the basic ones, and those in the samples.
func otherTypes(samples ...any) (types []reflect.Type) {
	var add func(t reflect.Type)
	add = func(t reflect.Type) {
		if t == nil || slices.Contains(types, t) {
			return
		}
		types = append(types, t)
		switch t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			add(t.Elem())
		case reflect.Struct:
			for i := range t.NumField() {
				add(t.Field(i).Type)
			}
		}
	}
	for _, sample := range append(samples, 0, int8(0), int16(0), int32(0), int64(0), uint(0), uint16(0), uint32(0), uint64(0), "", []byte(nil)) {
		add(reflect.TypeOf(sample))
	}
	return types
}

// forms returns the same value in other types.
func forms(value any, types []reflect.Type) (all []any) {
	v := reflect.ValueOf(value)
	if !v.IsValid() {
		return nil
	}
	pointer := reflect.New(v.Type())
	pointer.Elem().Set(v)
	all = append(all, pointer.Interface())
	if v.Kind() == reflect.Pointer && !v.IsNil() {
		all = append(all, v.Elem().Interface())
	}
	for _, t := range types {
		if other, ok := convert(v, t); ok && t != v.Type() {
			all = append(all, other.Interface())
		}
	}
	return all
}

// convert loses nothing. The text of a number is its decimal digits.
func convert(v reflect.Value, t reflect.Type) (other reflect.Value, ok bool) {
	isInteger := func(v reflect.Value) bool { return v.CanInt() || v.CanUint() }
	switch {
	case v.CanInt() && t.Kind() == reflect.String:
		return reflect.ValueOf(strconv.FormatInt(v.Int(), 10)).Convert(t), true
	case v.CanUint() && t.Kind() == reflect.String:
		return reflect.ValueOf(strconv.FormatUint(v.Uint(), 10)).Convert(t), true
	case v.Kind() == reflect.String && isInteger(reflect.Zero(t)):
		if n, err := strconv.ParseInt(v.String(), 10, 64); err == nil {
			return convert(reflect.ValueOf(n), t)
		}
	case t.Kind() != reflect.Interface && v.CanConvert(t):
		other = v.Convert(t)
		return other, other.CanConvert(v.Type()) && Digest(other.Convert(v.Type()).Interface()) == Digest(v.Interface())
	}
	return other, false
}
