package redact

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"html"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
)

// These are lengths in bytes.
const (
	minSecret     = 4 // A shorter value would be masked all over a text, which would also give it away.
	minInsideWord = 6 // A shorter one is a part of many other words, so it is masked only as a word of its own.
	minPart       = 8 // This much of a secret is masked too: one of its lines, or its beginning before an ellipsis.
)

// placeholders are values that protect nothing, and of which Gyre's commands and go test's output are made.
var placeholders = []string{"true", "false", "none", "null", "test", "pass", "fail", "skip", "seed", "gyre"}

// Variables returns text with Mask in the place of each secret of the environment, whatever surrounds it. Its result
// depends on the machine, so it is only for text that is shown or saved, and not for text that is parsed.
func Variables(text string) string { return replaceSecrets(text, func(string) string { return Mask }) }

// replaceSecrets returns text with the result of mask in the place of each secret of the environment.
func replaceSecrets(text string, mask func(variable string) string) string {
	var hidden []*secret // Secrets may overlap, so none is replaced before all have been found.
	for _, s := range environmentSecrets() {
		start := s.text[:min(len(s.text), minPart)]
		for at := strings.Index(text, start); at >= 0; at = indexFrom(text, start, at+1) {
			n := matchSecret(text, at, s.text)
			if n > 0 && hidden == nil {
				hidden = make([]*secret, len(text))
			}
			for i := range n {
				hidden[at+i] = s
			}
		}
	}
	if hidden == nil {
		return text
	}
	var b strings.Builder
	for i, s := range hidden {
		if s == nil {
			b.WriteByte(text[i])
		} else if i == 0 || hidden[i-1] == nil {
			b.WriteString(mask(s.variable))
		}
	}
	return b.String()
}

func indexFrom(text, part string, from int) int {
	if i := strings.Index(text[from:], part); i >= 0 {
		return from + i
	}
	return -1
}

// matchSecret returns how many bytes to mask at an index of text, where the beginning of secret is.
func matchSecret(text string, at int, secret string) (n int) {
	for n < len(secret) && at+n < len(text) && text[at+n] == secret[n] {
		n++
	}
	isLetter := func(i int) bool { return i >= 0 && i < len(text) && 'a' <= text[i]|0x20 && text[i]|0x20 <= 'z' }
	isDigit := func(i int) bool { return i >= 0 && i < len(text) && '0' <= text[i] && text[i] <= '9' }
	continuesWord := func(inside, outside int) bool {
		return isLetter(inside) && isLetter(outside) || isDigit(inside) && isDigit(outside)
	}
	rest := text[at+n:]
	followsEscape := at > 1 && (text[at-2] == '\\' || text[at-1] == 'm' && isDigit(at-2)) // as in \n, or a colour
	switch {
	case n < len(secret) && !strings.HasPrefix(rest, "...") && !strings.HasPrefix(rest, "…"):
		return 0
	case n < minInsideWord && (continuesWord(at, at-1) && !followsEscape || continuesWord(at+n-1, at+n)):
		return 0
	}
	return n
}

// An environment has the secrets of some variables. Tests change their variables, so each use compares them.
type environment struct {
	variables []string
	secrets   []*secret
}

// A secret is one spelling of a secret, with the name of a variable that has it.
type secret struct{ text, variable string }

var lastEnvironment atomic.Pointer[environment]

// environmentSecrets returns the secrets of this process, in all their spellings.
func environmentSecrets() []*secret {
	variables := os.Environ()
	if last := lastEnvironment.Load(); last != nil && slices.Equal(last.variables, variables) {
		return last.secrets
	}
	var secrets []*secret
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		for _, text := range secretsOf(strings.ToUpper(name), strings.TrimSpace(value)) {
			if len(text) < minSecret || slices.Contains(placeholders, strings.ToLower(text)) {
				continue
			}
			for _, spelling := range spellings(text) {
				secrets = append(secrets, &secret{spelling, name})
			}
		}
	}
	slices.SortFunc(secrets, func(a, b *secret) int {
		return cmp.Or(cmp.Compare(a.text, b.text), cmp.Compare(a.variable, b.variable))
	})
	secrets = slices.CompactFunc(secrets, func(a, b *secret) bool { return a.text == b.text })
	lastEnvironment.Store(&environment{variables, secrets})
	return secrets
}

// secretsOf returns the secrets in the value of a variable.
func secretsOf(name, value string) []string {
	secrets := passwordsIn(value)
	if IsSecretSetting(name, value) {
		secrets = append(secrets, value)
	}
	if len(secrets) == 0 || isPath(value) {
		return nil
	}
	for line := range strings.Lines(value) { // Output is often indented, or printed line by line.
		line = strings.TrimSpace(line)
		if len(line) >= minPart && line != value && slices.Contains(secrets, value) {
			secrets = append(secrets, line)
		}
	}
	return secrets
}

// isPath reports whether the first element of a value is a file or a directory, as in PWD or in the name of a file with
// a key. It does not open the value, because go test logs the names of the files that a test opens.
func isPath(value string) bool {
	dir, volume := ".", filepath.VolumeName(value)
	rest, isAbsolute := strings.CutPrefix(filepath.ToSlash(filepath.Clean(value[len(volume):])), "/")
	if isAbsolute {
		dir = volume + "/"
	}
	first, _, _ := strings.Cut(rest, "/")
	entries, _ := os.ReadDir(dir) // In doubt, the value is masked.
	return first == ".." || slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == first })
}

// spellings returns the forms in which programs print a secret.
func spellings(secret string) []string {
	unquoted := func(quoted string) string { return quoted[1 : len(quoted)-1] }
	asJSON, _ := json.Marshal(secret) // Every string can be encoded.
	all := []string{
		secret, strings.Join(strings.Fields(secret), " "), unquoted(strconv.Quote(secret)), unquoted(string(asJSON)),
		unquoted(strconv.QuoteToASCII(secret)), strings.ReplaceAll(secret, "'", `'\''`), html.EscapeString(secret),
		url.QueryEscape(secret), url.PathEscape(secret), url.User(secret).String(),
		base64.RawStdEncoding.EncodeToString([]byte(secret)),
	}
	inName := AsSubtest(secret)
	inPattern := strings.ReplaceAll(regexp.QuoteMeta(inName), "/", "$/^") // as in the value of -run
	all = append(all, inName, inPattern)
	if decoded, err := url.PathUnescape(secret); err == nil && len(decoded) >= minSecret { // It may be a part of a URL.
		all = append(all, decoded)
	}
	return all
}
