package generated

import (
	"fmt"
	"go/ast"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file reads what comments say about concurrent use.

// directivesOf returns the words of each line of a comment that begins with //gyre:.
func directivesOf(doc *ast.CommentGroup) (lines [][]string) {
	if doc == nil {
		return nil
	}
	for _, c := range doc.List {
		if rest, isDirective := strings.CutPrefix(c.Text, "//gyre:"); isDirective {
			words := strings.FieldsFunc(rest, func(r rune) bool { return unicode.IsSpace(r) || r == ',' })
			lines = append(lines, append(words, "")[:max(len(words), 1)])
		}
	}
	return lines
}

// readDirectives applies the directives above a constructor.
func (t *Test) readDirectives(doc *ast.CommentGroup) error {
	for _, words := range directivesOf(doc) {
		switch {
		case slices.Equal(words, []string{"atomic"}):
			t.atomic = true
		case slices.Equal(words, []string{"weak"}):
			t.weak = append(t.weak, "*")
		case len(words) == 1 || !slices.Contains(methodDirectives, words[0]):
			return fmt.Errorf("//gyre:%s is none of //gyre:atomic, //gyre:weak [METHOD...], and //gyre:skip, //gyre:setup "+
				"and //gyre:concurrent with methods", strings.Join(words, " "))
		}
		for _, method := range words[1:] {
			_, exists := t.methods[method]
			if isNew := words[0] == "setup" || words[0] == "concurrent"; isNew && !exists &&
				!slices.Contains(t.setupOnly, method) && len(t.methods) > 0 {
				return fmt.Errorf("//gyre:%s names %s, which is no method of its type", words[0], method)
			}
			t.apply(words[0], method)
		}
	}
	return nil
}

var methodDirectives = []string{"skip", "weak", "setup", "concurrent"}

func (t *Test) apply(directive, method string) {
	isIt := func(name string) bool { return name == method }
	switch directive {
	case "skip":
		t.skip[method] = "//gyre:skip names it"
	case "weak":
		t.weak = append(t.weak, method)
	default:
		t.setupOnly, t.serial = slices.DeleteFunc(t.setupOnly, isIt), slices.DeleteFunc(t.serial, isIt)
		delete(t.skip, method)
		if directive == "setup" {
			t.setupOnly = append(t.setupOnly, method)
		}
	}
}

// readMethodDoc applies what the comment of a method says: whether it rules out concurrent calls, or allows them only
// in one goroutine, and its directives.
func (t *Test) readMethodDoc(method string, doc *ast.CommentGroup) error {
	switch phrase := deniesSafety.FindString(strings.Join(strings.Fields(doc.Text()), " ")); {
	case phrase == "":
	case oneGoroutine.MatchString(phrase):
		t.serial = append(t.serial, method)
	default:
		t.skip[method] = fmt.Sprintf("its documentation says %q", phrase)
	}
	for _, words := range directivesOf(doc) {
		if len(words) > 1 || !slices.Contains(methodDirectives, words[0]) {
			return fmt.Errorf("//gyre:%s is none of //gyre:%s", strings.Join(words, " "),
				strings.Join(methodDirectives, ", //gyre:"))
		}
		t.apply(words[0], method)
	}
	return nil
}

const concurrentUse = `(thread|goroutine|concurren(t|cy))[- ]?safe|safe (for|to|from|in|with)[^.]{0,50}` +
	`(concurrent|simultaneous|multiple goroutines|parallel)|(called|used|invoked) concurrently`

// Only words can tell what documentation says. The summary names each type and method that these have left out.
var (
	claimsSafety = regexp.MustCompile(`(?i)` + concurrentUse)
	deniesSafety = regexp.MustCompile(`(?i)(\bnot|n't|\bnever|\bnon)[- ](\w+ ){0,3}(` + concurrentUse + `)|` +
		`(thread|goroutine)[- ]?unsafe|(must|should) (only )?be called (only )?(before|with|while)|` +
		`callers? must hold|` + oneGoroutine.String())
	oneGoroutine = regexp.MustCompile(`(?i:only one goroutine|single (producer|consumer|goroutine))`)
)

func says(pattern *regexp.Regexp, doc *ast.CommentGroup) bool {
	return pattern.MatchString(strings.Join(strings.Fields(doc.Text()), " "))
}
