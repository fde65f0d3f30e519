package historyfile

import (
	"encoding/binary"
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
//
// What a value means is known only at the end of the file, so all of them are kept until then. As a tree they would
// take dozens of times the size of their text. So a value is a string that begins with its kind. The text of an atom
// follows, or the elements of a collection, each preceded by its length as a varint.
type value string

// The kinds of values.
const (
	kindAtom = 'a' // a number, or the text of a string, a keyword or a symbol
	kindList = 'l' // a vector or a list
	kindSet  = 's' // a set, or the pairs of a map, whose order means nothing
)

func atomOf(text string) value { return value(string(kindAtom) + text) }

func collectionOf(kind byte, elements []value) value {
	encoded := []byte{kind}
	for _, element := range elements {
		encoded = append(binary.AppendUvarint(encoded, uint64(len(element))), element...)
	}
	return value(encoded)
}

func (v value) isNil() bool  { return v == "" }
func (v value) isAtom() bool { return !v.isNil() && v[0] == kindAtom }
func (v value) isSet() bool  { return !v.isNil() && v[0] == kindSet }
func (v value) isList() bool { return !v.isNil() && !v.isAtom() }
func (v value) isPair() bool { return len(v.list()) == 2 }

// atom returns the text of an atom, or "" for another value.
func (v value) atom() string {
	if !v.isAtom() {
		return ""
	}
	return string(v[1:])
}

// list returns the elements of a collection, or nil for another value.
func (v value) list() (elements []value) {
	if !v.isList() {
		return nil
	}
	for rest := v[1:]; rest != ""; {
		length, n := binary.Uvarint([]byte(rest[:min(len(rest), binary.MaxVarintLen64)]))
		elements, rest = append(elements, rest[n:][:length]), rest[n:][length:]
	}
	return elements
}

// emptyQueue matches the words with which clients report that a queue has no element.
var emptyQueue = regexp.MustCompile(
	`(?i)^((queue[-_ ](is[-_ ])?)?(empty|exhausted)([-_ ]queue)?|no[-_ ](message|element)s?)$`)

// saysEmpty reports whether the value, or the last element of a tuple, is a word for an empty queue.
func (v value) saysEmpty() bool {
	if v.isPair() {
		v = v.list()[1]
	}
	return emptyQueue.MatchString(v.atom())
}

// word returns the value as one word without commas or brackets, as the checkers need it. Different values have
// different words, except that an atom loses its type. The word of two joined strings is their words joined.
func (v value) word() string {
	if !v.isList() {
		return url.QueryEscape(v.atom())
	}
	return "(" + v.join(";") + ")"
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
func (v value) elements() string { return v.join(" ") }

func (v value) join(separator string) string {
	list := v.list()
	words := make([]string, len(list))
	for i, element := range list {
		words[i] = element.element()
	}
	return strings.Join(words, separator)
}

// plainAtom matches the integers and keywords whose text is their atom, apart from the colon.
var plainAtom = regexp.MustCompile(`^(0|[1-9][0-9]{0,17}|:[a-z]+)$`)

// decodeEDN decodes one form.
func decodeEDN(form string) (v value, err error) {
	if form == "" || form == "nil" {
		return "", nil
	}
	if plainAtom.MatchString(form) { // Most forms are such, and the decoder allocates kilobytes for each.
		return atomOf(strings.TrimPrefix(form, ":")), nil
	}
	if !utf8.ValidString(form) {
		return "", errEncoding
	}
	var decoded any
	if err := edn.UnmarshalString(form, &decoded); err != nil {
		return "", fmt.Errorf("%s is no valid EDN: %w", quote(form), err)
	}
	return valueOf(decoded), nil
}

// valueOf converts what the decoders of EDN and JSON return.
func valueOf(decoded any) value {
	switch d := decoded.(type) {
	case nil:
		return ""
	case *any: // a collection as the key of a map, or in a set
		return valueOf(*d)
	case edn.Keyword:
		return atomOf(string(d))
	case json.Number:
		return atomOf(string(d))
	case big.Int:
		return atomOf(d.String())
	case edn.Tag:
		if fields, ok := d.Value.(map[any]any); ok && d.Tagname == "jepsen.independent.Tuple" {
			return valueOf([]any{fields[edn.Keyword("key")], fields[edn.Keyword("value")]})
		}
		return valueOf(d.Value)
	case []any:
		elements := make([]value, len(d))
		for i, element := range d {
			elements[i] = valueOf(element)
		}
		return collectionOf(kindList, elements)
	case map[any]bool:
		return unordered(d, func(element any, _ bool) any { return element })
	case map[any]any:
		return unordered(d, func(k, v any) any { return []any{k, v} })
	case map[string]any:
		return unordered(d, func(k string, v any) any { return []any{k, v} })
	}
	return atomOf(fmt.Sprint(decoded))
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
	elements := make([]value, len(all))
	for i, s := range all {
		elements[i] = s.value
	}
	return collectionOf(kindSet, elements)
}
