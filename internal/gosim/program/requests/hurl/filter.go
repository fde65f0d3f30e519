package hurl

import (
	"encoding/base64"
	"encoding/json"
	"math/big"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

// A filter transforms the result of a query. apply reports false if the value has the wrong type or no such part.
type filter struct {
	arguments int
	apply     func(value any, arguments []string) (any, bool)
}

var filters = map[string]filter{
	"count": {0, func(value any, _ []string) (any, bool) {
		if data, ok := value.([]byte); ok {
			return integer(len(data)), true
		}
		list, ok := asList(value)
		return integer(len(list)), ok
	}},
	"first": {0, func(value any, _ []string) (any, bool) { return nth(value, []string{"0"}) }},
	"last":  {0, func(value any, _ []string) (any, bool) { return nth(value, []string{"-1"}) }},
	"nth":   {1, nth},
	"regex": {1, func(value any, arguments []string) (any, bool) {
		candidates, isRepeated := value.(repeated)
		if !isRepeated {
			candidates = repeated{value}
		}
		for _, candidate := range candidates {
			if group, ok := firstGroup(arguments[0], Text(candidate)); ok {
				return group, true
			}
		}
		return nil, false
	}},
	"jsonpath": {1, onText(func(text string, arguments []string) (any, bool) {
		if root, ok := decodeJSON(text); ok {
			return selectPath(arguments[0], root)
		}
		return nil, false
	})},
	"split": {1, onText(func(text string, arguments []string) (any, bool) {
		var parts []any
		for part := range strings.SplitSeq(text, arguments[0]) {
			parts = append(parts, part)
		}
		return parts, true
	})},
	"replace": {2, onText(func(text string, arguments []string) (any, bool) {
		return strings.ReplaceAll(text, arguments[0], arguments[1]), true
	})},
	"replaceRegex": {2, onText(func(text string, arguments []string) (any, bool) {
		r, err := regexp.Compile(arguments[0])
		if err != nil {
			return nil, false
		}
		return r.ReplaceAllString(text, arguments[1]), true
	})},
	"toString": {0, func(value any, _ []string) (any, bool) { return Text(value), true }},
	"toInt": {0, func(value any, _ []string) (any, bool) {
		if n, ok := number(single(value)); ok {
			return json.Number(new(big.Int).Quo(n.Num(), n.Denom()).String()), true
		}
		n, ok := new(big.Int).SetString(Text(value), 10)
		return json.Number(n.String()), ok
	}},
	"toFloat": {0, func(value any, _ []string) (any, bool) {
		x, err := strconv.ParseFloat(Text(value), 64)
		text := strconv.FormatFloat(x, 'f', -1, 64)
		if !strings.Contains(text, ".") {
			text += ".0"
		}
		return json.Number(text), err == nil
	}},
	"urlDecode": {0, onText(func(text string, _ []string) (any, bool) {
		text, err := url.PathUnescape(text)
		return text, err == nil
	})},
	"urlEncode": {0, onText(func(text string, _ []string) (any, bool) {
		return strings.NewReplacer("+", "%20", "%2F", "/").Replace(url.QueryEscape(text)), true
	})},
	"base64Decode": {0, onText(func(text string, _ []string) (any, bool) {
		data, err := base64.StdEncoding.DecodeString(text)
		return data, err == nil
	})},
	"base64Encode": {0, onText(func(text string, _ []string) (any, bool) {
		return base64.StdEncoding.EncodeToString([]byte(text)), true
	})},
}

func onText(apply func(text string, arguments []string) (any, bool)) func(any, []string) (any, bool) {
	return func(value any, arguments []string) (any, bool) {
		if text, ok := asText(value); ok {
			return apply(text, arguments)
		}
		return nil, false
	}
}

func nth(value any, arguments []string) (any, bool) {
	list, _ := asList(value)
	i, err := strconv.Atoi(arguments[0])
	if err != nil || i < -len(list) || i >= len(list) {
		return nil, false
	}
	return list[(i+len(list))%len(list)], true
}

func firstGroup(pattern, text string) (group string, ok bool) {
	if r, err := regexp.Compile(pattern); err == nil {
		if m := r.FindStringSubmatch(text); len(m) > 1 {
			return m[1], true
		}
	}
	return "", false
}
