// Package wronganswer says in a few words what is wrong with an answer of any type.
package wronganswer

import "reflect"

// How says how an answer differs from one that is right, such as "too much", or returns "". A model does not
// tell the right answer, so How tries similar ones. It does not change the answer.
func How(answer any, right func(any) bool) string {
	given := reflect.ValueOf(answer)
	pointer := given.Kind() == reflect.Pointer
	if given = reflect.Indirect(given); !given.IsValid() {
		return nothing
	}
	other := reflect.New(given.Type())
	other.Elem().Set(given)
	accepts := func() bool {
		if pointer {
			return right(other.Interface())
		}
		return right(other.Elem().Interface())
	}
	if given.Kind() != reflect.Struct {
		return vary(other.Elem(), accepts)
	}
	for i := range given.NumField() {
		if field := other.Elem().Field(i); field.CanSet() {
			if how := vary(field, accepts); how != "" && how != nothing { // an empty field may well be right
				return how + " in " + given.Type().Field(i).Name
			}
			field.Set(given.Field(i))
		}
	}
	return ""
}

// nothing describes an empty answer.
const nothing = "nothing"

// nearby is how far vary looks from a number.
const nearby = 1 << 10

// vary changes a value until the model accepts it, and says what was wrong with it. It returns "" if it does not
// find out.
func vary(v reflect.Value, accepts func() bool) string {
	switch {
	case v.CanInt() || v.CanUint():
		given := reflect.ValueOf(v.Interface())
		for distance := int64(1); distance <= nearby; distance++ {
			for i, d := range [...]int64{-distance, distance} {
				if v.CanInt() {
					v.SetInt(given.Int() + d)
				} else {
					v.SetUint(given.Uint() + uint64(d))
				}
				if accepts() {
					return [...]string{"too much", "too little"}[i]
				}
			}
		}
	case v.Kind() == reflect.Bool:
		if v.SetBool(!v.Bool()); accepts() {
			return map[bool]string{true: "false", false: "true"}[v.Bool()]
		}
	case v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0:
		return nothing
	default:
		if v.SetZero(); accepts() {
			return "something in place of nothing"
		}
	}
	return ""
}
