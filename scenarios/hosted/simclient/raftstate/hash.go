package raftstate

import (
	"hash/crc32"
	"math"
	"reflect"
	"strings"
)

// hasher gives a command the same hash after it has passed gob or JSON. So it follows pointers, ignores the names of types and
// the fields that are not exported, treats a struct like a map, and gives all empty values the hash 0.
type hasher struct {
	fields map[reflect.Type][]uint64 // the hashes of their names; 0 for a field that does not count
	text   []byte                    // saves an allocation for each string
}

// deepest ends a cycle of pointers.
const deepest = 16

func (h *hasher) sum(command interface{}) int32 {
	hash := h.of(reflect.ValueOf(command), 0)
	return int32(hash ^ hash>>32)
}

func (h *hasher) of(v reflect.Value, depth int) (hash uint64) {
	if depth > deepest {
		return 0
	}
	switch v.Kind() {
	case reflect.Bool:
		if v.Bool() {
			return 1
		}
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return ofNumber(float64(v.Int()))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return ofNumber(float64(v.Uint()))
	case reflect.Float32, reflect.Float64:
		return ofNumber(v.Float())
	case reflect.String:
		return h.ofText(v.String())
	case reflect.Ptr, reflect.Interface:
		return h.of(v.Elem(), depth)
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
			return uint64(crc32.ChecksumIEEE(v.Bytes()))
		}
		for i := 0; i < v.Len(); i++ {
			hash += pair(uint64(i), h.of(v.Index(i), depth+1))
		}
	case reflect.Map:
		for each := v.MapRange(); each.Next(); {
			hash += pair(h.of(each.Key(), depth+1), h.of(each.Value(), depth+1))
		}
	case reflect.Struct:
		for i, name := range h.fieldsOf(v.Type()) {
			if name != 0 {
				hash += pair(name, h.of(v.Field(i), depth+1))
			}
		}
	}
	return hash
}

func (h *hasher) fieldsOf(t reflect.Type) []uint64 {
	if names, isKnown := h.fields[t]; isKnown {
		return names
	}
	names := make([]uint64, t.NumField())
	for i := range names {
		field := t.Field(i)
		name := strings.Split(field.Tag.Get("json"), ",")[0]
		if name == "" {
			name = field.Name
		}
		if field.PkgPath == "" && name != "-" {
			names[i] = h.ofText(name)
		}
	}
	if h.fields == nil {
		h.fields = map[reflect.Type][]uint64{}
	}
	h.fields[t] = names
	return names
}

func ofNumber(n float64) uint64 {
	if n == 0 { // also -0
		return 0
	}
	return math.Float64bits(n)
}

func (h *hasher) ofText(s string) uint64 {
	h.text = append(h.text[:0], s...)
	return uint64(crc32.ChecksumIEEE(h.text))
}

// pair returns 0 for an empty value, which an encoder may leave out.
func pair(key, value uint64) uint64 {
	const odd = 0x9e3779b97f4a7c15
	if value == 0 {
		return 0
	}
	hash := (key*odd + value ^ value>>32) * odd
	return (hash ^ hash>>29) * odd
}
