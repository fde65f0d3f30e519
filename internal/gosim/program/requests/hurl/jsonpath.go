package hurl

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// matches is the result of a JSONPath that can select any number of values.
type matches []any

func asList(value any) ([]any, bool) {
	if m, ok := value.(matches); ok {
		return m, true
	}
	list, ok := value.([]any)
	return list, ok
}

// single returns the only match of a JSONPath, or any other value as it is.
func single(value any) any {
	if m, ok := value.(matches); ok && len(m) == 1 {
		return m[0]
	}
	return value
}

// A selector is one step of a JSONPath.
type selector struct {
	descends bool   // it applies at any depth
	name     string // a key, an index or *
	// If field is set, the selector takes the children in which that has the given text.
	field, equals string
}

var selectorForms = regexp.MustCompile(`^(?:(\.\.?)([\pL\d_-]+|\*)|\.?\[(?:(-?\d+|\*)|'([^']*)'|"([^"]*)"|` +
	`\?\(?\s*@((?:\.[\pL\d_-]+)+)\s*==\s*(?:'([^']*)'|"([^"]*)"|([\w.-]+))\s*\)?)\])`)

func parsePath(path string) (selectors []selector, err error) {
	rest, ok := strings.CutPrefix(path, "$")
	for ok && rest != "" {
		m := selectorForms.FindStringSubmatch(rest)
		ok = m != nil
		if ok {
			s := selector{descends: m[1] == "..", name: m[2] + m[3] + m[4] + m[5], field: m[6], equals: m[7] + m[8] + m[9]}
			selectors, rest = append(selectors, s), rest[len(m[0]):]
		}
	}
	if !ok {
		return nil, fmt.Errorf("the JSONPath %q is not supported (have $.a, $['a'], $[0], $[*], $..a, $[?(@.a == 'b')])",
			path)
	}
	return selectors, nil
}

// evalPath returns what a path selects in a text of JSON.
func evalPath(path, text string) (value any, ok bool) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber() // IDs can exceed the precision of a float.
	if decoder.Decode(&value) != nil {
		return nil, false
	}
	return selectPath(path, value)
}

func selectPath(path string, root any) (value any, ok bool) {
	selectors, err := parsePath(path)
	found, isPlural := matches{root}, false
	for _, s := range selectors {
		if len(found) == 0 && !isPlural { // A list that is not there differs from an empty one.
			return nil, false
		}
		next := matches{}
		for _, node := range found {
			next = append(next, s.apply(node)...)
		}
		found, isPlural = next, isPlural || s.descends || s.name == "*" || s.field != ""
	}
	if isPlural {
		return found, true
	}
	return single(found), err == nil && len(found) == 1
}

func (s selector) apply(node any) (found []any) {
	children, isArray := node.([]any)
	object, _ := node.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(object)) {
		children = append(children, object[key])
	}
	index, err := strconv.Atoi(s.name)
	switch child, hasKey := object[s.name]; {
	case s.field != "":
		found = slices.DeleteFunc(slices.Clone(children), func(c any) bool {
			value, ok := selectPath("$"+s.field, c)
			return !ok || Text(value) != s.equals
		})
	case s.name == "*":
		found = slices.Clone(children)
	case hasKey:
		found = []any{child}
	case isArray && err == nil && -len(children) <= index && index < len(children):
		found = []any{children[(index+len(children))%len(children)]}
	}
	if s.descends {
		for _, child := range children {
			found = append(found, s.apply(child)...)
		}
	}
	return found
}
