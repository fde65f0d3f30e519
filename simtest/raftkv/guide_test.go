package raftkv_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// readGuide returns docs/own-controller.md, and its first example with the fix and without it.
func readGuide(t *testing.T) (page, fixed, faulty string) {
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join("..", "..", name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	page, fixed = read("docs/own-controller.md"), read("examples/staleread/staleread_test.go")
	fix := regexp.MustCompile(`\t*(case seen.Revision.*\n)`)
	if line := fix.FindStringSubmatch(fixed); line == nil || !strings.Contains(page, "```go\n"+line[1]) {
		t.Fatal("the page and the example have different fixes")
	}
	return page, fixed, fix.ReplaceAllString(fixed, "")
}

func firstBlock(page, language string) string {
	_, block, _ := strings.Cut(page, "```"+language+"\n")
	block, _, _ = strings.Cut(block, "```")
	return block
}

func TestFirstExampleOfTheGuideHasAtMost40Lines(t *testing.T) {
	page, fixed, faulty := readGuide(t)
	if firstBlock(page, "go") != faulty {
		t.Error("the first example of the page is not examples/staleread without its fix")
	}
	if lines := strings.Count(fixed, "\n"); lines > 40 {
		t.Errorf("the example has %d lines with its fix", lines)
	}
}

func TestFirstExampleOfTheGuideSpins(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a test")
	page, _, faulty := readGuide(t)
	file := filepath.Join(t.TempDir(), "reconciler_test.go")
	if err := os.WriteFile(file, []byte(faulty), 0o666); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "test", "-vet=off", file).CombinedOutput()
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	shown := firstBlock(page, "text")
	if err == nil || !strings.Contains(words(string(out)), words(shown)) {
		t.Errorf("the page shows another finding than\n%s", out)
	}
	if !strings.Contains(shown, "stale: row") {
		t.Error("the finding does not show the stale answer")
	}
}
