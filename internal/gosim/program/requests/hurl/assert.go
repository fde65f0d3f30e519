package hurl

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// An assert is a predicate on the result of a query.
type assert struct {
	text      string // as it is written
	query     query
	negated   bool
	predicate string
	want      any // decoded JSON, in which a string is a template, or a reference
}

// A reference stands for the value of a variable, with its type.
type reference string

func (a assert) isOfStatus() bool { return a.query.kind == "status" }

var (
	unaryPredicates  = []string{"exists", "isEmpty", "isString", "isNumber", "isInteger", "isBoolean"}
	binaryPredicates = []string{
		"==", "!=", "<", "<=", ">", ">=", "contains", "includes", "startsWith", "endsWith", "matches",
	}
)

func parseAssert(line string) (a assert, err error) {
	words := tokens(line)
	a.text = strings.Join(words, " ")
	if a.query, words, err = parseQuery(words); err != nil {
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
	switch isUnary := slices.Contains(unaryPredicates, a.predicate); {
	case !isUnary && !slices.Contains(binaryPredicates, a.predicate):
		return a, fmt.Errorf("%q is not supported (have the filters count and regex, and the predicates %s)", a.predicate,
			strings.Join(slices.Concat(binaryPredicates, unaryPredicates), ", "))
	case isUnary && len(words) == 0:
		return a, nil
	case isUnary || len(words) != 1:
		return a, fmt.Errorf("%s has the wrong number of values", a.predicate)
	}
	if a.want, err = parseValue(words[0]); err == nil && a.predicate == "matches" {
		_, err = regexp.Compile(variable.ReplaceAllString(Text(a.want), "1"))
	}
	return a, err
}

func parseValue(word string) (any, error) {
	if text, ok := unquote(word); ok {
		return text, nil
	}
	if m := variable.FindStringSubmatch(word); m != nil && m[0] == word {
		return reference(m[1]), nil
	}
	if value, ok := evalPath("$", word); ok && json.Valid([]byte(word)) {
		return value, nil
	}
	return nil, fmt.Errorf("the value %s is not supported (write a string in quotes, a number, true, false or null)", word)
}

// holds evaluates the assert. Unless it asks whether something exists, it fails if the query selects nothing.
func (a assert) holds(r *Response, vars Vars) bool {
	got, ok := a.query.eval(r, vars)
	if a.predicate == "exists" {
		m, isPlural := got.(matches)
		return (ok && (!isPlural || len(m) > 0)) != a.negated
	}
	want := a.want
	switch w := want.(type) {
	case string:
		want = vars.expand(w, nil)
	case reference:
		want = single(vars[string(w)])
	}
	return ok && satisfies(got, a.predicate, want) != a.negated
}

func satisfies(got any, predicate string, want any) bool {
	list, isList := asList(got)
	got = single(got)
	text, isText := got.(string)
	switch predicate {
	case "==", "!=":
		return equal(got, want) == (predicate == "==")
	case "<", "<=", ">", ">=":
		order, ok := compare(got, want)
		return ok && strings.Contains(predicate, [...]string{"<", "=", ">"}[order+1])
	case "contains", "includes":
		isWanted := func(element any) bool { return equal(element, want) }
		return slices.ContainsFunc(list, isWanted) || isText && strings.Contains(text, Text(want))
	case "startsWith":
		return isText && strings.HasPrefix(text, Text(want))
	case "endsWith":
		return isText && strings.HasSuffix(text, Text(want))
	case "matches":
		matched, _ := regexp.MatchString(Text(want), text)
		return isText && matched
	case "isEmpty":
		return isList && len(list) == 0 || isText && text == "" || reflect.DeepEqual(got, map[string]any{})
	case "isString":
		return isText
	case "isBoolean":
		return got == true || got == false
	}
	n, isNumber := number(got)
	return isNumber && (predicate == "isNumber" || n.IsInt())
}

func number(value any) (*big.Rat, bool) {
	n, _ := value.(json.Number)
	return new(big.Rat).SetString(string(n))
}

func compare(a, b any) (order int, ok bool) {
	x, isNumber := number(a)
	if y, ok := number(b); ok && isNumber {
		return x.Cmp(y), true
	}
	s, isText := a.(string)
	t, ok := b.(string)
	return strings.Compare(s, t), ok && isText
}

func equal(a, b any) bool {
	if order, ok := compare(a, b); ok {
		return order == 0
	}
	return reflect.DeepEqual(a, b)
}
