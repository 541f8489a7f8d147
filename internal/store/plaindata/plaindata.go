// Package plaindata turns plain data into bytes and back, for a program that reads what it has written
// itself. Unlike JSON, it keeps unexported fields and strings that are not UTF-8.
//
// Plain data consists of integers, booleans, strings, and of arrays, slices and structs of these.
// Pointers and interfaces must be nil. Other types are a mistake of the program, and cause a panic.
package plaindata

import (
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"

	"github.com/cespare/xxhash/v2"
)

// Encode returns the bytes of *v. They begin with a hash of the layout of T.
func Encode[T any](v *T) []byte {
	return encode(binary.AppendUvarint(nil, layoutOf[T]()), reflect.ValueOf(v).Elem())
}

// Decode is the inverse of Encode. It refuses the bytes of a type with other fields.
func Decode[T any](data []byte) (*T, error) {
	d, v := decoder{rest: data}, new(T)
	if d.number() != layoutOf[T]() {
		return nil, errors.New("another version of the program has written it")
	}
	if d.value(reflect.ValueOf(v).Elem()); d.short || len(d.rest) > 0 {
		return nil, errors.New("it is corrupted")
	}
	return v, nil
}

func layoutOf[T any]() uint64 { return xxhash.Sum64(describe(nil, reflect.TypeFor[T]())) }

func describe(b []byte, t reflect.Type) []byte {
	b = append(b, byte(t.Kind()))
	switch t.Kind() {
	case reflect.Array:
		return describe(binary.AppendUvarint(b, uint64(t.Len())), t.Elem())
	case reflect.Slice:
		return describe(b, t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			b = describe(append(b, t.Field(i).Name...), t.Field(i).Type)
		}
	}
	return b
}

func encode(b []byte, v reflect.Value) []byte {
	switch kind := v.Kind(); {
	case v.CanUint():
		return binary.AppendUvarint(b, v.Uint())
	case v.CanInt():
		return binary.AppendUvarint(b, uint64(v.Int()))
	case kind == reflect.Bool && v.Bool():
		return append(b, 1)
	case kind == reflect.Bool, kind == reflect.Slice && v.IsNil():
		return append(b, 0)
	case kind == reflect.String:
		return append(binary.AppendUvarint(b, uint64(v.Len())), v.String()...)
	case kind == reflect.Slice:
		b = binary.AppendUvarint(b, uint64(v.Len())+1)
		fallthrough
	case kind == reflect.Array:
		for i := range v.Len() {
			b = encode(b, v.Index(i))
		}
	case kind == reflect.Struct:
		for i := range v.NumField() {
			b = encode(b, v.Field(i))
		}
	case kind != reflect.Pointer && kind != reflect.Interface || !v.IsNil():
		panic(fmt.Sprintf("flat: a value of type %v is not plain data", v.Type()))
	}
	return b
}

type decoder struct {
	rest  []byte
	short bool // the bytes have ended too early
}

func (d *decoder) number() uint64 {
	n, size := binary.Uvarint(d.rest)
	if size <= 0 {
		d.short = true
		return 0
	}
	d.rest = d.rest[size:]
	return n
}

// fits reports whether the remaining bytes can hold n elements.
func (d *decoder) fits(n uint64) bool {
	d.short = d.short || n > uint64(len(d.rest))
	return !d.short
}

func (d *decoder) value(v reflect.Value) {
	switch kind := v.Kind(); {
	case v.CanUint():
		v.SetUint(d.number())
	case v.CanInt():
		v.SetInt(int64(d.number()))
	case kind == reflect.Bool:
		v.SetBool(d.number() != 0)
	case kind == reflect.String:
		if n := d.number(); d.fits(n) {
			v.SetString(string(d.rest[:n]))
			d.rest = d.rest[n:]
		}
	case kind == reflect.Slice:
		if n := d.number(); n > 0 && d.fits(n-1) {
			// It grows with the bytes that were read, so a wrong length costs no memory.
			v.Set(reflect.MakeSlice(v.Type(), 0, 0))
			for i := 0; i < int(n-1) && !d.short; i++ {
				v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
				d.value(v.Index(i))
			}
		}
	case kind == reflect.Array:
		for i := range v.Len() {
			d.value(v.Index(i))
		}
	case kind == reflect.Struct:
		for i := range v.NumField() {
			field := v.Field(i)
			d.value(reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()) // it may be unexported
		}
	}
}
