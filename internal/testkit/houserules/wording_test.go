package houserules

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	// storedWording matches the words and the times that stored files and JSON have, and that text for people avoids.
	// Package internal/display and trace.Plain translate them.
	storedWording = regexp.MustCompile(`(?i)\b(mend(s|ed|ing)?|witness(es)?|rungs?|lassos?|play(s|ed|ing)?|stor(y|ies)|` +
		`(comes?|came) to rest|folders?|boot life)\b|\bdigest (HASH|[0-9a-f]{16})|(  |\(|>)closure\b|` +
		`\b(\d+[hms])+\d+[mu]s|\d+ms\d+us`)

	// storedQuote matches what may have such words: a name in code style, a link's target, a path, an attribute of
	// HTML or XML, a line of JSON, a line of a saved file or of an expect block, the name of a setting or scenario, and
	// a qualified name in Go code.
	storedQuote = regexp.MustCompile("`[a-z-]+`" + `|\]\([^)]*\)|\S*(/stories|/play|story/)\S*|\b(class|name)="[^"]*"|^\s*[{"].*|` +
		`^(rung|digest|bucket) .*|^ziti-\S+ +violated  .*|^mends[ =].*|spin-lasso|stories, sweep|^[\dN].*boot life [\dN]$|` +
		`# Shrunk for .*|\bplay\.[A-Z]`)
)

// TestTextForPeopleAvoidsStoredWording reads the pages and the recorded output of the commands.
func TestTextForPeopleAvoidsStoredWording(t *testing.T) {
	read := 0
	for _, name := range textFiles(t) {
		if ext := path.Ext(name); ext != ".md" && ext != ".session" {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		read++
		for i, line := range strings.Split(string(text), "\n") {
			if word := storedWordIn(line); word != "" {
				t.Errorf("%s:%d: %q is the wording of stored files; see internal/display", name, i+1, word)
			}
		}
	}
	if read < 30 {
		t.Errorf("found only %d pages and transcripts", read)
	}
}

func storedWordIn(line string) string {
	return storedWording.FindString(storedQuote.ReplaceAllString(line, "_"))
}

func TestStoredWordingIsRecognized(t *testing.T) {
	for line, want := range map[string]string{
		"at 5s264ms984us, event 3":           "5s264ms",
		"to one, `1s560ms pause n3 for=10s`": "1s560ms",
		"seed 1, digest 00000000000000ff":    "digest 00000000000000ff",
		"no-spin  violated  closure  20s":    "  closure",
		"the link is mended":                 "mended",
		"JSON calls it the `rung`.":          "",
		"Gyre replays it after 1m10.24s":     "",
		"a closure captures the variable":    "",
	} {
		if got := storedWordIn(line); got != want {
			t.Errorf("%q: found %q, want %q", line, got, want)
		}
	}
}
