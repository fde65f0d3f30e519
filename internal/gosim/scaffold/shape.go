package scaffold

import (
	"encoding/base64"
	"encoding/hex"
	"net/url"
	"regexp"
	"strings"

	"gyre/internal/redact"
)

// A service parses its settings, so a value that takes the place of another must have the same shape.

var shapes = []*regexp.Regexp{
	regexp.MustCompile(`^postgres(ql)?://`),
	regexp.MustCompile(`^(rediss?|valkey)://`),
	regexp.MustCompile(`://`),                           // another URL
	regexp.MustCompile(`\b(host|user|dbname)=`),         // the keywords of Postgres
	regexp.MustCompile(`^([\w.-]*|\[[\d:a-f]*\]):\d+$`), // an address
	regexp.MustCompile(`^\d+$`),
	regexp.MustCompile(`^[\w.-]+$`), // a name
}

// haveSameShape reports whether the first of the shapes that one value has is that of the other too.
func haveSameShape(a, b string) bool {
	for _, shape := range shapes {
		if shape.MatchString(a) || shape.MatchString(b) {
			return shape.MatchString(a) && shape.MatchString(b)
		}
	}
	return true
}

var namesServer = regexp.MustCompile(`^(host|port|user|password|dbname|ssl.*)$`)

// withOptionsOf returns a connection string with what the one that it replaces says beyond the server and the login,
// such as a search path or the number of a database of Redis.
func withOptionsOf(old, value string) string {
	isOption := func(pair string) bool {
		name, _, ok := strings.Cut(pair, "=")
		return ok && !namesServer.MatchString(name) && redact.WithoutPasswords(pair) == pair && isPlainArg(pair)
	}
	options, separator := strings.Fields(old), " "
	if u, err := url.Parse(old); err == nil && strings.Contains(value, "://") {
		options, separator = strings.Split(u.RawQuery, "&"), "&"
		if strings.HasPrefix(value, "redis") && isPlainArg(u.Path) {
			value += u.Path
		}
	}
	for _, option := range options {
		switch {
		case !isOption(option):
		case separator == "&" && !strings.Contains(value, "?"):
			value += "?" + option
		default:
			value += separator + option
		}
	}
	return value
}

// placeholder takes the place of a secret. It has 32 bytes, as keys often must.
const placeholder = "gyre-placeholder-for-any-secrets"

var (
	digit     = regexp.MustCompile(`\d`)
	isNumeric = regexp.MustCompile(`^\d+[a-z]{0,2}$`).MatchString
	urlOrigin = regexp.MustCompile(`^\w[\w+.-]*://[\w.@:-]+`)
)

// placeholderFor returns a value that has the shape of a secret, and nothing else of it.
func placeholderFor(secret string) string {
	const shortestKey = 16
	_, hexErr := hex.DecodeString(secret)
	decoded, base64Err := base64.StdEncoding.DecodeString(secret)
	switch origin := urlOrigin.FindString(redact.WithoutPasswords(secret)); {
	case hexErr == nil && len(secret) >= shortestKey:
		return strings.Repeat("a", len(secret))
	case isNumeric(secret):
		return digit.ReplaceAllString(secret, "1")
	case base64Err == nil && len(decoded) >= base64.StdEncoding.DecodedLen(shortestKey):
		return base64.StdEncoding.EncodeToString(make([]byte, len(decoded)))
	case origin == secret && !redact.LooksRandom(origin):
		return secret
	case origin != "" && !redact.LooksRandom(origin):
		return origin + "/" + placeholder
	}
	return placeholder
}
