package historyfile

import (
	"encoding/json"
	"fmt"
	"math/big"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"olympos.io/encoding/edn"
)

// A value is a datum of a Jepsen history. The zero value is nil.
type value struct {
	isList bool
	list   []value // the elements of a vector, a list or a set, or the pairs of a map
	atom   string  // a number, or the text of a string, a keyword or a symbol
	isAtom bool
	isSet  bool // the list is a set or a map, so its order means nothing
}

func (v value) isNil() bool  { return !v.isList && !v.isAtom }
func (v value) isPair() bool { return len(v.list) == 2 }

// emptyQueue matches the words with which clients report that a queue has no element.
var emptyQueue = regexp.MustCompile(
	`(?i)^((queue[-_ ](is[-_ ])?)?(empty|exhausted)([-_ ]queue)?|no[-_ ](message|element)s?)$`)

// saysEmpty reports whether the value, or the last element of a tuple, is a word for an empty queue.
func (v value) saysEmpty() bool {
	if v.isPair() {
		v = v.list[1]
	}
	return emptyQueue.MatchString(v.atom)
}

// word returns the value as one word without commas or brackets, as the checkers need it. Different values have
// different words, except that an atom loses its type. The word of two joined strings is their words joined.
func (v value) word() string {
	if !v.isList {
		return url.QueryEscape(v.atom)
	}
	words := make([]string, len(v.list))
	for i, element := range v.list {
		words[i] = element.element()
	}
	return "(" + strings.Join(words, ";") + ")"
}

// element is like word for a key, or for an element of a collection, which cannot be empty or a word of the checkers.
func (v value) element() string {
	switch word := v.word(); {
	case v.isNil():
		return "<nil>"
	case word == "" || word == "aborted":
		return `"` + word + `"`
	default:
		return word
	}
}

// elements returns the elements of a collection, separated by spaces.
func (v value) elements() string {
	words := make([]string, len(v.list))
	for i, element := range v.list {
		words[i] = element.element()
	}
	return strings.Join(words, " ")
}

// decodeEDN decodes one form.
func decodeEDN(form string) (v value, err error) {
	if form == "" || form == "nil" {
		return value{}, nil
	}
	if !utf8.ValidString(form) {
		return value{}, errEncoding
	}
	var decoded any
	if err := edn.UnmarshalString(form, &decoded); err != nil {
		return value{}, fmt.Errorf("%s is no valid EDN: %w", quote(form), err)
	}
	return valueOf(decoded), nil
}

// valueOf converts what the decoders of EDN and JSON return.
func valueOf(decoded any) value {
	atom := func(text string) value { return value{isAtom: true, atom: text} }
	switch d := decoded.(type) {
	case nil:
		return value{}
	case *any: // a collection as the key of a map, or in a set
		return valueOf(*d)
	case edn.Keyword:
		return atom(string(d))
	case json.Number:
		return atom(string(d))
	case big.Int:
		return atom(d.String())
	case edn.Tag:
		if fields, ok := d.Value.(map[any]any); ok && d.Tagname == "jepsen.independent.Tuple" {
			return valueOf([]any{fields[edn.Keyword("key")], fields[edn.Keyword("value")]})
		}
		return valueOf(d.Value)
	case []any:
		v := value{isList: true}
		for _, element := range d {
			v.list = append(v.list, valueOf(element))
		}
		return v
	case map[any]bool:
		return unordered(d, func(element any, _ bool) any { return element })
	case map[any]any:
		return unordered(d, func(k, v any) any { return []any{k, v} })
	case map[string]any:
		return unordered(d, func(k string, v any) any { return []any{k, v} })
	}
	return atom(fmt.Sprint(decoded))
}

// unordered returns a set or a map as a sorted list, so that equal ones have the same word.
func unordered[K comparable, V any](m map[K]V, element func(K, V) any) value {
	type sortable struct {
		value
		key string
	}
	var all []sortable
	for k, v := range m {
		converted := valueOf(element(k, v))
		all = append(all, sortable{converted, converted.element()})
	}
	slices.SortFunc(all, func(a, b sortable) int {
		if len(a.key) != len(b.key) { // Numbers then ascend.
			return len(a.key) - len(b.key)
		}
		return strings.Compare(a.key, b.key)
	})
	v := value{isList: true, isSet: true}
	for _, s := range all {
		v.list = append(v.list, s.value)
	}
	return v
}
