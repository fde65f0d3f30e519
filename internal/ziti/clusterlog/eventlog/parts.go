package eventlog

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Log stores take events apart. An export then has a field or a column for each part, as in metadata.author.type.

// assemble puts an object together again whose fields have dots in their names, or lists of one value. It returns nil
// if the object has no namespace of OpenZiti.
func assemble(object []byte) []byte {
	var parts map[string]any
	decoder := json.NewDecoder(bytes.NewReader(object))
	decoder.UseNumber()
	if decoder.Decode(&parts) != nil {
		return nil
	}
	return join(parts)
}

func join(parts map[string]any) []byte {
	prefix, found := "", false
	for name, value := range parts {
		before, is := strings.CutSuffix(name, "namespace")
		text := strings.Trim(fmt.Sprint(value), "[]")
		if is && (before == "" || strings.HasSuffix(before, ".")) && (matters(text) || others[text]) {
			prefix, found = before, true
		}
	}
	if !found {
		return nil
	}
	whole := map[string]any{}
	for name, value := range parts {
		name, ok := strings.CutPrefix(name, prefix)
		if list, isList := value.([]any); isList && len(list) == 1 && name != "peers" {
			value = list[0]
		}
		if ok && value != nil {
			put(whole, strings.Split(name, "."), value)
		}
	}
	text, err := json.Marshal(whole)
	if err != nil {
		return nil
	}
	return text
}

// put sets a field of an object in an object.
func put(object map[string]any, path []string, value any) {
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

// table reads a CSV file with a column for each part of an event.
type table struct {
	comma   rune
	columns []string
}

// header returns a table if a line has the names of such columns, and nil otherwise.
func header(line []byte) *table {
	if !bytes.Contains(line, namespace) || !bytes.Contains(line, []byte("timestamp")) || bytes.IndexByte(line, '{') >= 0 {
		return nil
	}
	for _, comma := range ",;\t|" {
		t := &table{comma: comma}
		t.columns = t.split(line)
		if slices.ContainsFunc(t.columns, func(name string) bool {
			return name == "namespace" || strings.HasSuffix(name, ".namespace")
		}) {
			return t
		}
	}
	return nil
}

func (t *table) split(line []byte) []string {
	r := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(line, []byte("\ufeff"))))
	r.Comma, r.LazyQuotes = t.comma, true
	row, _ := r.Read()
	return row
}

// event returns the event in a row as JSON, or nil.
func (t *table) event(line []byte) []byte {
	row := t.split(line)
	if len(row) != len(t.columns) {
		return nil
	}
	parts := map[string]any{}
	for i, value := range row {
		name := t.columns[i]
		number := strings.HasSuffix(name, "raft_index") || strings.HasSuffix(name, "cost")
		switch {
		case value == "" || value == "-" || value == "null":
		case (number || value[0] == '{') && json.Valid([]byte(value)):
			parts[name] = json.RawMessage(value)
		default:
			parts[name] = value
		}
	}
	return join(parts)
}
