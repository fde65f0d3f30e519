package hurl

import (
	"bytes"
	"encoding/json"
	"math/big"
	"reflect"
	"strconv"
	"strings"
)

// A value is decoded JSON, bytes, matches or repeated.

// repeated has the values of a header that occurs more than once. Where one value is needed, it is the first.
type repeated []any

func asList(value any) ([]any, bool) {
	switch value := value.(type) {
	case matches:
		return value, true
	case repeated:
		return value, true
	}
	list, ok := value.([]any)
	return list, ok
}

// single returns the only match of a JSONPath, the first value of a header, or any other value as it is.
func single(value any) any {
	if m, ok := value.(matches); ok && len(m) == 1 {
		return m[0]
	}
	if r, ok := value.(repeated); ok {
		return r[0]
	}
	return value
}

// asText returns a string or bytes as a string.
func asText(value any) (string, bool) {
	if data, ok := value.([]byte); ok {
		return string(data), true
	}
	text, ok := single(value).(string)
	return text, ok
}

// Text returns a value as it appears in a request.
func Text(value any) string {
	if text, ok := asText(value); ok {
		return text
	}
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(single(value)) // It has been decoded from JSON.
	return strings.TrimSuffix(b.String(), "\n")
}

// Elements returns the texts of the elements of a list. It reports false for any other value.
func Elements(value any) (texts []string, isList bool) {
	list, isList := asList(value)
	for _, element := range list {
		texts = append(texts, Text(element))
	}
	return texts, isList
}

func integer(n int) json.Number { return json.Number(strconv.Itoa(n)) }

func number(value any) (*big.Rat, bool) {
	n, _ := value.(json.Number)
	return new(big.Rat).SetString(string(n))
}

func compare(a, b any) (order int, ok bool) {
	x, isNumber := number(a)
	if y, ok := number(b); ok && isNumber {
		return x.Cmp(y), true
	}
	s, isText := asText(a)
	t, ok := asText(b)
	return strings.Compare(s, t), ok && isText
}

func equal(a, b any) bool {
	if order, ok := compare(a, b); ok {
		return order == 0
	}
	return reflect.DeepEqual(a, b)
}
