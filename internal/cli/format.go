package cli

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"gyre/internal/cilog"
)

// Truncate cuts text to at most n characters. If it has to cut, the last of them are mark.
func Truncate(text string, n int, mark string) string {
	if utf8.RuneCountInString(text) <= n {
		return text
	}
	return string([]rune(text)[:max(n-utf8.RuneCountInString(mark), 0)]) + mark
}

// Plural renders a number of things: 1 file, 2 files.
func Plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// fewNames is how many names a list has before the rest is only counted.
const fewNames = 3

// Few joins names with commas. A long list is cut off with a count of the remaining names.
func Few(names []string) string {
	if len(names) > fewNames+1 {
		names = append(slices.Clone(names[:fewNames]), fmt.Sprintf("%d more", len(names)-fewNames))
	}
	return strings.Join(names, ", ")
}

// Wall formats a wall-clock duration, rounded for display.
func Wall(d time.Duration) string {
	if d < time.Second {
		return d.Round(time.Millisecond).String()
	}
	return d.Round(10 * time.Millisecond).String()
}

// Quote makes a word safe for the shell.
func Quote(word string) string {
	plain := func(r rune) bool {
		alphanumeric := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
		return alphanumeric || strings.ContainsRune("-_./=,:@+%", r)
	}
	quoted := "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	split := cilog.SplitInQuotes(quoted)
	if word != "" && split == quoted && strings.IndexFunc(word, func(r rune) bool { return !plain(r) }) < 0 {
		return word
	}
	return split
}

// QuotePath quotes a path for a shell, in a way that Gyre does not take for a flag.
func QuotePath(path string) string {
	if len(path) > 1 && path[0] == '-' {
		path = "./" + path
	}
	return Quote(path)
}

// Shrunk says what shrinking has done to the number of a scenario's directives.
func Shrunk(before, after int) string {
	if before == after {
		return Plural(before, "directive") + " kept"
	}
	return fmt.Sprintf("%s shrunk to %d", Plural(before, "directive"), after)
}
