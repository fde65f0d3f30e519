package workload

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
)

// A schema is the part of an OpenAPI schema from which edits are derived.
type schema struct {
	Type             string
	Properties       map[string]*schema
	Items            *schema
	Required         []string
	Enum             []any
	Default          any
	Minimum, Maximum *float64
	MinItems         int
	// AdditionalProperties is a schema or a boolean.
	AdditionalProperties any
}

// notACount matches the names of numbers for which a neighboring value makes no sense.
var notACount = regexp.MustCompile(`(?i)(port|user|group|[ug]id|mode|version)$`)

// edits returns the values that differ from value, which has the given name, in one place.
// Changes of what is there come before additions.
func (s *schema) edits(name string, value any) (all []any) {
	switch value := value.(type) {
	case map[string]any:
		return s.editsOfMap(value)
	case []any:
		if len(value) > max(s.MinItems, 1) { // A single entry goes with its list.
			all = append(all, value[:len(value)-1])
		}
		if len(value) > 0 {
			for _, first := range cmp.Or(s.Items, &schema{}).edits(name, value[0]) {
				all = append(all, append([]any{first}, value[1:]...))
			}
		}
		return all
	case bool:
		return []any{!value}
	case json.Number:
		if n, err := value.Int64(); err == nil && s.Enum == nil && !notACount.MatchString(name) {
			return s.neighborsOf(n)
		}
	}
	return s.otherChoices(value)
}

// neighborsOf returns the counts next to n that the schema allows.
func (s *schema) neighborsOf(n int64) (all []any) {
	for _, m := range []int64{n + 1, n - 1} {
		if m >= 0 && (s.Minimum == nil || float64(m) >= *s.Minimum) && (s.Maximum == nil || float64(m) <= *s.Maximum) {
			all = append(all, json.Number(strconv.FormatInt(m, 10)))
		}
	}
	return all
}

// otherChoices returns the first values of an enumeration that differ from value.
func (s *schema) otherChoices(value any) []any {
	const most = 2
	others := slices.DeleteFunc(slices.Clone(s.Enum), func(v any) bool { return v == nil || encode(v) == encode(value) })
	return others[:min(len(others), most)]
}

func (s *schema) editsOfMap(value map[string]any) (all []any) {
	with := func(key string, field any) {
		edited := maps.Clone(value)
		edited[key] = field
		if field == nil {
			delete(edited, key)
		}
		all = append(all, edited)
	}
	for _, key := range slices.Sorted(maps.Keys(value)) {
		if !slices.Contains(s.Required, key) {
			with(key, nil)
		}
		for _, field := range cmp.Or(s.Properties[key], &schema{}).edits(key, value[key]) {
			with(key, field)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		if field := s.Properties[key].example(key); field != nil && value[key] == nil {
			with(key, field)
		}
	}
	return all
}

// example returns a value other than the default for a field that is absent, or nil if the schema suggests none.
func (s *schema) example(name string) any {
	if s == nil {
		return nil
	}
	var choices []any
	values, _ := s.AdditionalProperties.(map[string]any)
	switch n, hasNumber := s.Default.(float64); {
	case s.Enum != nil:
		choices = s.otherChoices(s.Default)
	case s.Type == "boolean":
		return s.Default != true
	case s.Type == "integer" && hasNumber && !notACount.MatchString(name):
		choices = s.neighborsOf(int64(n))
	case values["type"] == "string": // such as labels
		return map[string]any{"example": "value"}
	}
	if len(choices) == 0 {
		return nil
	}
	return choices[0]
}

// borrowed returns the specs that have one field from the spec of another sample.
func borrowed(spec, other map[string]any) (all []any) {
	for _, key := range slices.Sorted(maps.Keys(other)) {
		if !reflect.DeepEqual(spec[key], other[key]) && other[key] != nil {
			edited := maps.Clone(spec)
			edited[key] = other[key]
			all = append(all, edited)
		}
	}
	return all
}
