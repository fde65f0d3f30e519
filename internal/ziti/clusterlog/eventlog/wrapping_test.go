package eventlog

import (
	"strings"
	"testing"
)

func TestWrappingNeedsEnoughEvidence(t *testing.T) {
	// entry returns a log entry whose first line has the given width, and which continues on a second line.
	entry := func(width int) string { return "[ 1.000] " + strings.Repeat("x", width-9) + "\nrest\n" }
	entries := func(n, width int) string { return strings.Repeat(entry(width), n) }
	quoted := func(text string) string {
		return "> " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n> ") + "\n"
	}
	for name, c := range map[string]struct{ text, want string }{
		"narrowest":            {entries(2, widthMin), "hard"},
		"too narrow":           {entries(2, widthMin-1), ""},
		"widest":               {entries(2, widthMax), "hard"},
		"too wide":             {entries(2, widthMax+1), ""},
		"one continuation":     {entry(50), ""},
		"half of them full":    {entry(50) + entry(46), "between words"},
		"the word would fit":   {entry(50) + entry(45), ""},
		"one in ten is stray":  {entries(10, 50) + "stray\n", ""},
		"one in eleven":        {entries(11, 50) + "stray\n", "hard"},
		"text around the log":  {"see\nbelow\n" + entries(2, 50) + "```\nthanks\n", "hard"},
		"after an empty line":  {entries(2, 50) + "\nthanks\n", "hard"},
		"quoted in a mail":     {quoted(entries(2, 50)), "hard"},
		"only partly quoted":   {quoted(entries(2, 50)) + "thanks\n", ""},
		"an event log in JSON": {entries(2, 50) + "\n" + string(namespace) + "\n", ""},
	} {
		got := ""
		if w := detectWrapping([]byte(c.text)); w != nil {
			got = map[bool]string{true: "hard", false: "between words"}[w.hard]
		}
		expect(t, name, got, c.want)
	}
}
