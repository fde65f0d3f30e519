package scenario

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/harness"
)

const referencePage = "../../../../docs/program-scenarios.md"

var (
	referenceRow     = regexp.MustCompile("(?m)^\\| `(.+?)` \\|")
	referenceExample = regexp.MustCompile("(?s)```text\n(.*?)```")
)

func readReference(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile(referencePage)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// generalDirectives returns the lines of the language, except those for Kubernetes, which have a page of their own.
func generalDirectives() [][2]string {
	var kubernetes []string
	for _, d := range append(clusterDeclarations(), clusterRuleDeclarations()...) {
		kubernetes = append(kubernetes, d.usage)
	}
	for _, r := range clusterDirectives[harness.World]() {
		kubernetes = append(kubernetes, string(r.Usage))
	}
	return slices.DeleteFunc(Directives(), func(d [2]string) bool {
		return slices.Contains(kubernetes, d[0]) || strings.HasPrefix(d[0], "checks ")
	})
}

func TestReferenceHasTheFormsOfTheParser(t *testing.T) {
	var documented []string
	for _, row := range referenceRow.FindAllStringSubmatch(readReference(t), -1) {
		documented = append(documented, strings.ReplaceAll(row[1], `\|`, "|"))
	}
	for _, d := range generalDirectives() {
		if i := slices.Index(documented, d[0]); i >= 0 {
			documented = slices.Delete(documented, i, i+1)
		} else {
			t.Errorf("%s lacks a row for `%s`", referencePage, d[0])
		}
	}
	for _, form := range documented {
		t.Errorf("%s has `%s`, which the parser lacks", referencePage, form)
	}
}

// keywordsOf returns the words that say which kind of line a line or a form is, such as "crash" or "expect never".
func keywordsOf(line string) string {
	switch words := strings.Fields(line); {
	case len(words) < 2:
		return line
	case words[0] == "expect":
		return "expect " + words[1]
	case words[0] == "TIME" || line[0] >= '0' && line[0] <= '9':
		return words[1]
	default:
		return words[0]
	}
}

func TestReferenceHasAnExampleOfEachLine(t *testing.T) {
	shown := map[string]bool{}
	for _, example := range referenceExample.FindAllStringSubmatch(readReference(t), -1) {
		if _, err := Parse(referencePage, example[1]); err != nil {
			t.Errorf("%v, in:\n%s", err, example[1])
		}
		for line := range strings.Lines(example[1]) {
			shown[keywordsOf(line)] = true
		}
	}
	for _, d := range generalDirectives() {
		if !shown[keywordsOf(d[0])] {
			t.Errorf("%s has no example of `%s`", referencePage, d[0])
		}
	}
}
