package redact

import "reflect"

// Value returns v with [Text] applied to every string that its exported fields reach. It copies the parts that change,
// so v stays as it is. A report that gains a field thus needs no further code to be masked.
func Value[T any](v T) T {
	masked, _ := copies{}.mask(reflect.ValueOf(&v).Elem())
	result, _ := reflect.TypeAssert[T](masked) // It fails only for a nil interface, which is the zero value.
	return result
}

// copies has the result for each pointer that has been visited, so that equal pointers stay equal.
type copies map[any]reflect.Value

// mask returns v with its credentials masked, and whether it had any.
func (c copies) mask(v reflect.Value) (_ reflect.Value, changed bool) {
	switch v.Kind() {
	case reflect.String:
		mask := Text
		if v.Type() != reflect.TypeFor[string]() { // It is a state or a kind, which may be the same word as a secret.
			mask = Patterns
		}
		if text := mask(v.String()); text != v.String() {
			return reflect.ValueOf(text).Convert(v.Type()), true
		}
	case reflect.Interface:
		if !v.IsNil() {
			return c.mask(v.Elem())
		}
	case reflect.Pointer:
		if !v.IsNil() {
			masked := c.maskPointer(v)
			return masked, masked.Pointer() != v.Pointer()
		}
	case reflect.Struct:
		return c.maskParts(v, v.NumField(), reflect.Value.Field)
	case reflect.Slice, reflect.Array:
		return c.maskParts(v, v.Len(), reflect.Value.Index)
	case reflect.Map:
		result := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			masked, differs := c.mask(value)
			result.SetMapIndex(key, masked)
			changed = changed || differs
		}
		if changed {
			return result, true
		}
	default:
	}
	return v, false
}

func (c copies) maskPointer(v reflect.Value) reflect.Value {
	key := v.Interface()
	if _, visited := c[key]; !visited {
		c[key] = v // A cycle ends here.
		if masked, changed := c.mask(v.Elem()); changed {
			c[key] = reflect.New(v.Type().Elem())
			c[key].Elem().Set(masked)
		}
	}
	return c[key]
}

// maskParts masks the n fields or elements of v, which part returns.
func (c copies) maskParts(v reflect.Value, n int, part func(reflect.Value, int) reflect.Value) (reflect.Value, bool) {
	result, copied := v, false
	for i := range n {
		if !part(v, i).CanInterface() { // It is not exported.
			continue
		}
		masked, changed := c.mask(part(v, i))
		if changed && !copied {
			result, copied = reflect.New(v.Type()).Elem(), true
			if v.Kind() == reflect.Slice {
				result = reflect.AppendSlice(result, v)
			} else {
				result.Set(v)
			}
		}
		if changed {
			part(result, i).Set(masked)
		}
	}
	return result, copied
}
