package hurl

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"
)

// An assert is a predicate on the result of a query.
type assert struct {
	text      string // as it is written
	query     query
	negated   bool
	predicate string
	want      any // bytes, a reference, or decoded JSON, in which a string is a template
}

// A reference stands for the value of a variable, with its type.
type reference string

func (a assert) isOfStatus() bool { return a.query.kind == "status" }

// hasHeader is the predicate of a header that follows the status. Any header of that name may have the value.
const hasHeader = "has header"

var (
	binaryPredicates = []string{
		"==", "!=", "<", "<=", ">", ">=", "contains", "includes", "startsWith", "endsWith", "matches",
	}
	unaryPredicates = map[string]func(got any) bool{
		"exists": func(got any) bool {
			m, isPlural := got.(matches)
			return !isPlural || len(m) > 0
		},
		"isEmpty": func(got any) bool {
			list, isList := asList(got)
			text, isText := asText(got)
			object, isObject := single(got).(map[string]any)
			return isList && len(list) == 0 || isText && text == "" || isObject && len(object) == 0
		},
		"isString": is[string], "isBoolean": is[bool], "isNumber": is[json.Number], "isObject": is[map[string]any],
		"isInteger":    func(got any) bool { return is[json.Number](got) && !strings.ContainsAny(Text(got), ".eE") },
		"isFloat":      func(got any) bool { return is[json.Number](got) && strings.ContainsAny(Text(got), ".eE") },
		"isList":       isList,
		"isCollection": func(got any) bool { return isList(got) || is[map[string]any](got) },
		"isUuid":       func(got any) bool { return uuidV4.MatchString(Text(got)) },
		"isIsoDate": func(got any) bool {
			_, err := time.Parse(time.RFC3339, Text(got))
			return err == nil
		},
		"isIpv4": func(got any) bool { return address(got).Is4() },
		"isIpv6": func(got any) bool { return address(got).Is6() },
	}
	uuidV4 = regexp.MustCompile(`^(?i)[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-[\da-f]{12}$`)
)

func is[T any](got any) bool {
	_, ok := single(got).(T)
	return ok
}

func isList(got any) bool {
	_, ok := asList(got)
	return ok
}

func address(got any) netip.Addr {
	a, _ := netip.ParseAddr(Text(got))
	return a
}

func isPredicate(word string) bool {
	return unaryPredicates[word] != nil || slices.Contains(binaryPredicates, word)
}

func (p *parser) parseAssert(line string) (a assert, err error) {
	words := tokens(line)
	a.text = strings.Join(words, " ")
	if a.query, words, err = p.parseQuery(words); err != nil {
		return a, err
	}
	a.negated = len(words) > 0 && words[0] == "not"
	if a.negated {
		words = words[1:]
	}
	if len(words) == 0 {
		return a, errors.New(`no predicate (write jsonpath "$.name" == "a")`)
	}
	a.predicate, words = words[0], words[1:]
	switch isUnary := unaryPredicates[a.predicate] != nil; {
	case !isPredicate(a.predicate) && slices.ContainsFunc(words, isPredicate):
		return a, unknownFilter(a.predicate)
	case !isPredicate(a.predicate):
		return a, fmt.Errorf("the predicate %q is not supported (have %s)", a.predicate,
			strings.Join(slices.Concat(binaryPredicates, slices.Sorted(maps.Keys(unaryPredicates))), ", "))
	case isUnary && len(words) == 0:
		return a, nil
	case isUnary || len(words) != 1:
		return a, fmt.Errorf("%s has the wrong number of values", a.predicate)
	}
	if a.want, err = p.parseValue(words[0]); err == nil && a.predicate == "matches" {
		_, err = regexp.Compile(variable.ReplaceAllString(Text(a.want), "1"))
	}
	return a, err
}

func (p *parser) parseValue(word string) (any, error) {
	if text, ok := unquote(word); ok {
		return text, nil
	}
	if m := bytesLiteral.FindStringSubmatch(word); m != nil {
		return p.parseBytes(m[1], m[2])
	}
	if m := variable.FindStringSubmatch(word); m != nil && m[0] == word {
		return reference(m[1]), nil
	}
	if value, ok := decodeJSON(word); ok && json.Valid([]byte(word)) {
		return value, nil
	}
	if strings.HasPrefix(word, "```") {
		return nil, errors.New("a multiline string is not supported as the value of a predicate")
	}
	return nil, fmt.Errorf("the value %s is not supported (write a string in quotes, a number, true, false or null)", word)
}

// holds evaluates the assert. As in Hurl, no predicate is true of a value that is missing, so its negation holds. Both
// fail if the value has a type that the predicate does not take, or if a body that should be JSON is not.
func (a assert) holds(r *Response, vars Vars) bool {
	got, ok := a.query.eval(r, vars)
	if !ok {
		isMalformed := a.query.kind == "jsonpath" && !r.isJSON
		return a.negated && !isMalformed && (a.predicate == "exists" || len(a.query.filters) == 0)
	}
	if !takes(a.predicate, got) {
		return false
	}
	if test := unaryPredicates[a.predicate]; test != nil {
		return test(got) != a.negated
	}
	want := a.want
	switch w := want.(type) {
	case string:
		want = vars.expand(w)
		r.noteComparison(a.query, want.(string))
	case reference:
		want = single(vars[string(w)])
	}
	return satisfies(got, a.predicate, want) != a.negated
}

// takes reports whether a predicate is defined for the type of a value.
func takes(predicate string, got any) bool {
	if m, isPlural := got.(matches); isPlural && len(m) == 0 {
		return true
	}
	_, isText := asText(got)
	switch predicate {
	case "startsWith", "endsWith", "matches":
		return isText
	case "contains", "includes":
		return isText || isList(got)
	case "isEmpty":
		return isText || isList(got) || is[map[string]any](got)
	case "<", "<=", ">", ">=":
		return isText || is[json.Number](got)
	}
	return true
}

func satisfies(got any, predicate string, want any) bool {
	list, _ := asList(got)
	isInList := slices.ContainsFunc(list, func(element any) bool { return equal(element, want) })
	got = single(got)
	text, isText := asText(got)
	switch predicate {
	case "==", "!=":
		return equal(got, want) == (predicate == "==")
	case hasHeader:
		return isInList || equal(got, want)
	case "contains", "includes":
		return isInList || isText && strings.Contains(text, Text(want))
	case "startsWith":
		return isText && strings.HasPrefix(text, Text(want))
	case "endsWith":
		return isText && strings.HasSuffix(text, Text(want))
	case "matches":
		matched, _ := regexp.MatchString(Text(want), text)
		return isText && matched
	}
	order, ok := compare(got, want)
	return ok && strings.Contains(predicate, [...]string{"<", "=", ">"}[order+1])
}
