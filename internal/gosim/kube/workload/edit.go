package workload

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A schema is the part of an OpenAPI schema from which edits are derived.
type schema struct {
	Type, Format, Pattern string
	Properties            map[string]*schema
	Items                 *schema
	Required              []string
	Enum                  []any
	Default               any
	Minimum, Maximum      *float64
	MinItems, MaxLength   int
	IntOrString           bool `json:"x-kubernetes-int-or-string"`
	// AdditionalProperties is a schema or a boolean.
	AdditionalProperties any
}

// property returns the schema of a field of an object, or of a value of a map. It is empty if none is declared.
func (s *schema) property(name string) *schema {
	var values schema
	if s.AdditionalProperties != nil {
		_ = json.Unmarshal([]byte(encode(s.AdditionalProperties)), &values) // A boolean says nothing about them.
	}
	return cmp.Or(s.Properties[name], &values)
}

// edits returns the values that differ from value in one place. That may be a whole section
// that value lacks. Changes of what is there come before additions.
func (s *schema) edits(value any) (all []any) {
	if s.Enum != nil {
		return s.otherChoices(value)
	}
	switch value := value.(type) {
	case map[string]any:
		return s.editsOfMap(value)
	case []any:
		if len(value) > max(s.MinItems, 1) { // A single entry goes with its list.
			all = append(all, value[:len(value)-1])
		}
		if len(value) > 0 {
			for _, first := range cmp.Or(s.Items, &schema{}).edits(value[0]) {
				all = append(all, append([]any{first}, value[1:]...))
			}
		}
	case bool:
		return []any{!value}
	case json.Number:
		if n, err := value.Int64(); err == nil {
			return s.neighborsOf(n)
		}
	case string:
		return s.otherTexts(value)
	}
	return all
}

// neighborsOf returns the numbers next to n that the schema allows.
func (s *schema) neighborsOf(n int64) (all []any) {
	for _, m := range []int64{n + 1, n - 1} {
		if m >= 0 && (s.Minimum == nil || float64(m) >= *s.Minimum) && (s.Maximum == nil || float64(m) <= *s.Maximum) {
			all = append(all, json.Number(strconv.FormatInt(m, 10)))
		}
	}
	return all
}

var (
	// quantity matches an amount of a resource, or a duration. Its groups are the number and the unit.
	quantity = regexp.MustCompile(`^(\d{1,12}(?:\.\d+)?)([KMGTP]i?|[kmsh]|ms|)$`)
	// version matches a version, or an image whose tag is one. Its second group is the last number.
	version = regexp.MustCompile(`^((?:\S+:)?v?(?:\d+\.)*)(\d{1,9})(-[a-z]+)?$`)
)

// nextTexts returns a larger and a smaller quantity, or the next version. It returns nil for any other text.
func nextTexts(text string) (all []string) {
	if m := quantity.FindStringSubmatch(text); m != nil && (m[2] != "" || !strings.Contains(text, ".")) {
		n, _ := strconv.ParseFloat(m[1], 64)
		all = []string{strconv.FormatFloat(max(2*n, 1), 'f', -1, 64) + m[2]}
		if half := int64(n / 2); half > 0 {
			all = append(all, strconv.FormatInt(half, 10)+m[2])
		}
		return all
	}
	if m := version.FindStringSubmatch(text); m != nil {
		n, _ := strconv.Atoi(m[2])
		return []string{m[1] + strconv.Itoa(n+1) + m[3]}
	}
	return nil
}

// similarTexts returns texts that are likely to be as valid as the given one, the likeliest first. A file gets an
// empty line, since most formats allow one.
func similarTexts(text string) []string {
	if strings.ContainsAny(text, "\n{") {
		return []string{text + "\n"}
	}
	all := []string{text + "2", text + "x", "x" + text}
	for i := len(text) - 1; i >= 0; i-- { // These keep the length, and the class of each character.
		for _, class := range []string{"1023456789", "abcdefghijklmnopqrstuvwxyz", "ABCDEFGHIJKLMNOPQRSTUVWXYZ"} {
			if k := strings.IndexByte(class, text[i]); k >= 0 {
				all = append(all, text[:i]+string(class[1-min(k, 1)])+text[i+1:])
			}
		}
	}
	return all
}

// otherTexts returns the next quantities or version, or else one similar text, as far as the schema allows them.
func (s *schema) otherTexts(text string) []any {
	if next := s.matching(nextTexts(text)); next != nil {
		return next
	}
	similar := slices.DeleteFunc(similarTexts(text), func(t string) bool { return s.Format != "" && len(t) != len(text) })
	all := s.matching(similar)
	return all[:min(len(all), 1)]
}

// matching returns the texts that have the schema's pattern and length. A pattern that Go cannot compile is left to
// the API server.
func (s *schema) matching(texts []string) (all []any) {
	pattern, err := regexp.Compile(s.Pattern)
	for _, text := range texts {
		if (err != nil || pattern.MatchString(text)) && (s.MaxLength == 0 || len(text) <= s.MaxLength) {
			all = append(all, text)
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

// with returns a copy of an object in which a field has another value. nil removes it.
func with(object map[string]any, key string, field any) map[string]any {
	edited := map[string]any{}
	maps.Copy(edited, object)
	edited[key] = field
	if field == nil {
		delete(edited, key)
	}
	return edited
}

func (s *schema) editsOfMap(value map[string]any) (all []any) {
	for _, key := range slices.Sorted(maps.Keys(value)) {
		if !slices.Contains(s.Required, key) {
			all = append(all, with(value, key, nil))
		}
		for _, field := range s.property(key).edits(value[key]) {
			all = append(all, with(value, key, field))
		}
	}
	return append(all, s.additionsTo(value, maxDepth)...)
}

// Limits of the additions. The schema of a pod alone has more than a thousand fields.
const (
	maxDepth      = 4  // of the sections that one addition has
	maxPerSection = 12 // additions that begin with one absent field
)

// additionsTo returns the objects that have one field more than value. The fields take turns, and those that need an
// invented text come last.
func (s *schema) additionsTo(value map[string]any, depth int) []any {
	var lists [][]any
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		if value[key] != nil {
			continue
		}
		var list []any
		for _, field := range s.property(key).examples(depth - 1) {
			list = append(list, with(value, key, field))
		}
		lists = append(lists, list)
	}
	all, before := Interleave(lists), countInvented(value)
	known := slices.DeleteFunc(slices.Clone(all), func(v any) bool { return countInvented(v) > before })
	return append(known, slices.DeleteFunc(all, func(v any) bool { return countInvented(v) == before })...)
}

// invented is the text for a string about which the schema says nothing.
const invented = "example"

func countInvented(value any) (n int) {
	walk(value, nil, func(_ []any, leaf any) {
		if leaf == invented {
			n++
		}
	})
	return n
}

// walk calls visit for each value in a tree that is neither an object nor a list, with the keys that lead to it.
func walk(tree any, keys []any, visit func(keys []any, leaf any)) {
	switch tree := tree.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(tree)) {
			walk(tree[key], append(slices.Clip(keys), key), visit)
		}
	case []any:
		for i, element := range tree {
			walk(element, append(slices.Clip(keys), i), visit)
		}
	default:
		visit(keys, tree)
	}
}

// examples returns values other than the default for a field that is absent. They have at most depth levels.
func (s *schema) examples(depth int) (all []any) {
	switch n, hasNumber := s.Default.(float64); {
	case s.Enum != nil:
		all = s.otherChoices(s.Default)
	case s.Type == "boolean":
		all = []any{s.Default != true}
	case s.Type == "integer" || s.Type == "number":
		if !hasNumber && s.Minimum != nil {
			n = *s.Minimum
		}
		all = s.neighborsOf(int64(n))
	case s.Type == "string" || s.IntOrString:
		all = s.exampleTexts()
	case depth <= 0:
	case s.Type == "array" && s.Items != nil && s.MinItems <= 1:
		for _, item := range s.Items.examples(depth) {
			all = append(all, []any{item})
		}
		return all
	case s.Properties != nil:
		return s.exampleSections(depth)
	default:
		all = s.exampleMaps(depth)
	}
	return all[:min(len(all), 1)]
}

func (s *schema) exampleTexts() []any {
	switch text, hasDefault := s.Default.(string); {
	case hasDefault && text != "":
		return s.otherTexts(text)
	case s.IntOrString && s.Pattern == "": // a port, or a number of pods
		return []any{json.Number("1")}
	case s.Format == "duration":
		return []any{"30s"}
	case s.Format != "":
		return nil
	}
	return s.matching([]string{invented, "1Gi", "30s", "1", "example.com", "/example", "https://example.com"})
}

// exampleMaps returns values for a map with keys of the user's choice, such as labels or the limits of a container.
func (s *schema) exampleMaps(depth int) (all []any) {
	key, values := invented, s.property(invented)
	switch {
	case s.AdditionalProperties == nil:
		return nil
	case values.IntOrString:
		key = "memory"
	case values.Type == "string" && values.Pattern == "" && values.Enum == nil:
		return []any{map[string]any{key: "value"}}
	}
	for _, value := range values.examples(depth - 1) {
		all = append(all, map[string]any{key: value})
	}
	return all
}

// exampleSections returns values for an absent object. The first has its required fields, and all its switches on,
// since the other fields often have no effect without those. Each further one adds a field to the first.
func (s *schema) exampleSections(depth int) (all []any) {
	base := map[string]any{}
	for name := range s.Properties {
		switch field := s.property(name); {
		case field.Type == "boolean" && (field.Default != true || slices.Contains(s.Required, name)):
			base[name] = true
		case !slices.Contains(s.Required, name) || field.Default != nil:
		default:
			values := field.examples(depth - 1)
			if len(values) == 0 {
				return nil
			}
			base[name] = values[0]
		}
	}
	if len(base) > 0 {
		all = append(all, base)
	}
	all = append(all, s.additionsTo(base, depth)...)
	for _, name := range slices.Sorted(maps.Keys(base)) { // One switch may override another.
		if alone := with(base, name, nil); base[name] == true && !slices.Contains(s.Required, name) && len(alone) > 0 {
			all = append(all, alone)
		}
	}
	return all[:min(len(all), maxPerSection)]
}

// borrowed returns the specs that have one field from the spec of another sample.
func borrowed(spec, other map[string]any) (all []any) {
	for _, key := range slices.Sorted(maps.Keys(other)) {
		if !reflect.DeepEqual(spec[key], other[key]) && other[key] != nil {
			all = append(all, with(spec, key, other[key]))
		}
	}
	return all
}
