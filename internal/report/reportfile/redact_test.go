package reportfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/explain"
	"gyre/internal/harness/evidence"
	"gyre/internal/report/ci"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
)

func TestNoReportHasACredential(t *testing.T) {
	const secret, text = "hunter2", "GET /orders?api_key=hunter2 failed"
	story := &explain.Explanation{Summary: text, Steps: []explain.Step{{Kind: explain.Log, Actor: "a", Text: text}}}
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	files := Files{JUnit: in("junit"), SARIF: in("sarif"), Summary: in("summary"), HTML: in("cases")}
	report := &ci.Report{Command: text, Cases: []ci.Case{{
		Bucket: evidence.Bucket{Algorithm: "shop", Property: "p"}, Status: ci.New, Text: text, More: []string{text},
		Plan: text, Explanation: story,
	}}}
	if err := files.Finish(report, nil, 1); err != nil {
		t.Fatal(err)
	}
	run := page.Run{
		Verdicts: []page.Verdict{{Status: "violated", Text: text, Explanation: story}},
		Playback: &recording.Run{Hosts: []string{"", "a"}},
	}
	if err := SavePage(in("page"), &page.Report{Scenario: text, Runs: []page.Run{run}}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"junit", "sarif", "summary", "cases", "page"} {
		content, err := os.ReadFile(in(name))
		if err != nil || strings.Contains(string(content), secret) || !strings.Contains(string(content), "/orders") {
			t.Errorf("%s has the credential, or lacks the text around it (%v)", name, err)
		}
	}
	if lines := story.Text("", 80); strings.Contains(lines, secret) {
		t.Errorf("the explanation has the credential:\n%s", lines)
	}
}
