package eventlog

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Log stores flatten events. An export then has a field or column for each leaf, as in metadata.author.type.

// unflattenJSON rebuilds an event from a JSON object whose keys are dotted paths or whose values are one-element
// lists. It returns nil if the object has no namespace of OpenZiti.
func unflattenJSON(object []byte) []byte {
	var parts map[string]any
	decoder := json.NewDecoder(bytes.NewReader(object))
	decoder.UseNumber()
	if decoder.Decode(&parts) != nil {
		return nil
	}
	return unflatten(parts)
}

// unflatten rebuilds a JSON event that a log store has flattened into values keyed by dotted paths, such as
// metadata.author.type. The key of the event's namespace field reveals any prefix that the store added; keys without
// that prefix are dropped. It returns nil if no field holds one of OpenZiti's event namespaces.
func unflatten(parts map[string]any) []byte {
	// The order decides between keys that conflict, such as a and a.b. The shortest keys come first.
	names := slices.SortedFunc(maps.Keys(parts), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
	})
	prefix, found := findPrefix(names, parts)
	if !found {
		return nil
	}
	nested := map[string]any{}
	for _, name := range names {
		value := parts[name]
		name, hasPrefix := strings.CutPrefix(name, prefix)
		// Some log stores wrap every value in a list. Only peers really is one.
		if list, isList := value.([]any); isList && len(list) == 1 && name != "peers" {
			value = list[0]
		}
		if hasPrefix && value != nil {
			setPath(nested, strings.Split(name, "."), value)
		}
	}
	text, err := json.Marshal(nested)
	if err != nil {
		return nil
	}
	return text
}

// findPrefix returns the prefix that a log store has put before the keys of a flattened event, such as "log." if the
// event's namespace is under "log.namespace". names are the keys of parts. It takes the first key with a namespace
// whose events Gyre reads or, failing that, the first with one of OpenZiti's other namespaces.
func findPrefix(names []string, parts map[string]any) (prefix string, found bool) {
	for _, name := range names {
		if name != "namespace" && !strings.HasSuffix(name, ".namespace") {
			continue
		}
		before := strings.TrimSuffix(name, "namespace")
		text := strings.Trim(fmt.Sprint(parts[name]), "[]") // Some log stores wrap every value in a list.
		if isRelevantNamespace(text) {
			return before, true
		}
		if ignoredNamespaces[text] && !found {
			prefix, found = before, true
		}
	}
	return prefix, found
}

// setPath sets the field at path in a nested object, creating intermediate objects.
func setPath(object map[string]any, path []string, value any) {
	for _, name := range path[:len(path)-1] {
		inner, ok := object[name].(map[string]any)
		if !ok {
			inner = map[string]any{}
			object[name] = inner
		}
		object = inner
	}
	object[path[len(path)-1]] = value
}

// A csvFormat describes a CSV export with a column for each field of an event.
type csvFormat struct {
	comma   rune
	columns []string
}

// parseCSVHeader returns the format of a CSV export if line is its header, and nil otherwise. It tries the common
// separators.
func parseCSVHeader(line []byte) *csvFormat {
	if !bytes.Contains(line, namespace) || !bytes.Contains(line, []byte("timestamp")) || bytes.IndexByte(line, '{') >= 0 {
		return nil
	}
	for _, comma := range ",;\t|" {
		format := &csvFormat{comma: comma}
		format.columns = format.split(line)
		if slices.ContainsFunc(format.columns, func(name string) bool {
			return name == "namespace" || strings.HasSuffix(name, ".namespace")
		}) {
			return format
		}
	}
	return nil
}

func (t *csvFormat) split(line []byte) []string {
	r := csv.NewReader(bytes.NewReader(line))
	r.Comma, r.LazyQuotes = t.comma, true
	row, _ := r.Read()
	return row
}

// rowToJSON converts a CSV row to a JSON event. It returns nil if the row has the wrong number of columns or holds
// no event.
func (t *csvFormat) rowToJSON(line []byte) []byte {
	row := t.split(line)
	if len(row) != len(t.columns) {
		return nil
	}
	parts := map[string]any{}
	for i, value := range row {
		name := t.columns[i]
		isNumber := strings.HasSuffix(name, "raft_index") || strings.HasSuffix(name, "cost")
		mayBeJSON := isNumber || strings.HasPrefix(value, "{")
		switch {
		case value == "" || value == "-" || value == "null": // the event does not have this field
		case mayBeJSON && json.Valid([]byte(value)):
			parts[name] = json.RawMessage(value)
		default:
			parts[name] = value
		}
	}
	return unflatten(parts)
}
