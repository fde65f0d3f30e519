package gocmd

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Env returns the values that the go command has for the named variables, in the directory dir. Unlike os.Getenv, it
// knows the defaults and what go env -w has stored.
func Env(dir string, names ...string) (values map[string]string, err error) {
	out, err := New(context.Background(), dir, append([]string{"env", "-json"}, names...)...).Output()
	if err == nil {
		err = json.Unmarshal(out, &values)
	}
	return values, err
}

// Getenv is like Env for one variable in the working directory. If the go command does not work, it returns "", and
// leaves it to the next build to say why.
func Getenv(name string) string {
	values, _ := Env("", name)
	return values[name]
}

// A Flag is a flag of the go command. Its name has no dashes in front.
type Flag struct{ Name, Value string }

// Flags returns the flags in GOFLAGS, followed by those among args. Only -name=value has a value.
func Flags(args []string) (flags []Flag) {
	for _, word := range slices.Concat(Split(Getenv("GOFLAGS")), args) {
		if name, value, _ := strings.Cut(word, "="); strings.HasPrefix(name, "-") {
			flags = append(flags, Flag{strings.TrimLeft(name, "-"), value})
		}
	}
	return flags
}

// The go command knows two kinds of quotes and no escapes, and treats a quote as such only at the start of a word.
var quotedOrPlain = regexp.MustCompile(`"([^"]*)"|'([^']*)'|(\S+)`)

// Split splits text into words, as the go command does with GOFLAGS.
func Split(text string) (words []string) {
	for _, m := range quotedOrPlain.FindAllStringSubmatch(text, -1) {
		words = append(words, m[1]+m[2]+m[3])
	}
	return words
}

// Join is the inverse of Split.
func Join(words []string) (string, error) {
	words = slices.Clone(words)
	for i, word := range words {
		switch {
		case !strings.ContainsAny(word, " \t\r\n"):
		case !strings.Contains(word, "'"):
			words[i] = "'" + word + "'"
		case !strings.Contains(word, `"`):
			words[i] = `"` + word + `"`
		default:
			return "", fmt.Errorf("GOFLAGS cannot hold %s, which has spaces and both kinds of quotes", word)
		}
	}
	return strings.Join(words, " "), nil
}
