package hurl

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/theory/jsonpath"
	"github.com/theory/jsonpath/spec"
)

// matches is the result of a JSONPath that can select any number of values.
type matches []any

func decodeJSON(text string) (value any, ok bool) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber() // IDs can exceed the precision of a float.
	err := decoder.Decode(&value)
	return value, err == nil
}

// parsePath parses a JSONPath of RFC 9535, or one with the spellings from before that.
func parsePath(text string) (*jsonpath.Path, error) {
	path, err := jsonpath.Parse(text)
	if err == nil {
		return path, nil
	}
	if path, respellErr := jsonpath.Parse(olderSpelling.ReplaceAllStringFunc(text, respell)); respellErr == nil {
		return path, nil
	}
	return nil, fmt.Errorf("the JSONPath %q is not valid: %w", text, err)
}

// olderSpelling matches a string, a comparison with a word, a name after dots, or a bracket after a dot.
var olderSpelling = regexp.MustCompile(`'[^']*'|"[^"]*"|==\s*[\w.-]+|\.\.?[\pL\d_-]+|\.+\[`)

// respell returns $.a-b as $['a-b'], $.0 as $['0',0], $.['a'] as $['a'], and @.a == b as @.a == 'b'.
func respell(match string) string {
	word := strings.TrimLeft(match, ".= ")
	descent := ""
	if strings.HasPrefix(match, "..") {
		descent = ".."
	}
	switch {
	case match[0] == '=' && !json.Valid([]byte(word)):
		return "== '" + word + "'"
	case match[0] != '.':
		return match
	case word == "[":
		return descent + word
	case json.Valid([]byte(word)) && !strings.ContainsAny(word, "eEl"):
		return descent + "['" + word + "'," + word + "]"
	}
	return descent + "['" + word + "']"
}

// selectPath returns what a path selects: one value if it can select no more, and otherwise matches.
func selectPath(text string, root any) (value any, ok bool) {
	path, err := parsePath(text)
	if err != nil {
		return nil, false
	}
	found, isPlural := matches{root}, false
	for _, segment := range path.Query().Segments() {
		if len(found) == 0 && !isPlural { // A list that is not there differs from an empty one.
			return nil, false
		}
		next := matches{}
		for _, node := range found {
			next = append(next, applySegment(segment, node, root)...)
		}
		found, isPlural = next, isPlural || spec.Query(true, segment).Singular() == nil
	}
	if isPlural {
		return found, true
	}
	return single(found), len(found) == 1
}

// applySegment returns what a segment selects below a node. The RFC leaves the order of an object's members open, and
// here it is that of their names.
func applySegment(segment *spec.Segment, node, root any) (values []any) {
	nodes := segment.SelectLocated(node, root, nil)
	_, isSlice := segment.Selectors()[0].(spec.SliceSelector)
	hasOwnOrder := isSlice || len(segment.Selectors()) > 1
	slices.SortStableFunc(nodes, func(a, b *spec.LocatedNode) int {
		if byParent := a.Path[:len(a.Path)-1].Compare(b.Path[:len(b.Path)-1]); byParent != 0 || hasOwnOrder {
			return byParent
		}
		return a.Path.Compare(b.Path)
	})
	for _, n := range nodes {
		values = append(values, n.Node)
	}
	return values
}
