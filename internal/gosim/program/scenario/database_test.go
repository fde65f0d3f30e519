package scenario

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyFindingsOfEarlierReleasesHavePolledTimers(t *testing.T) {
	const header = "# jobs: 1s db: a job is lost\n\n"
	const database, program = "host db runs postgres\n", "host db runs ./db\n"
	const rest = "clock moves\nseed 2\nsettle 1s\n"
	path := filepath.Join(t.TempDir(), "jobs.txt")
	for _, c := range []struct{ text, parsed, saved string }{
		{database + rest, "", "exact"},
		{header + database + rest, TimersPolled, TimersPolled},
		{header + database + "timers exact\n" + rest, "exact", "exact"},
		{header + program + rest, "", ""},
	} {
		p, err := Parse(path, c.text)
		if err != nil {
			t.Fatal(err)
		}
		saved, err := Parse(path, p.TextAt(path, []string{"jobs: 1s db: a job is lost"}))
		if err != nil {
			t.Fatal(err)
		}
		base, _ := Parse(path, strings.TrimPrefix(strings.ReplaceAll(c.text, "timers exact\n", ""), header))
		if refitted, _, _ := base.Refit(saved); p.Timers != c.parsed || saved.Timers != c.saved || refitted.Timers != c.saved {
			t.Errorf("%sparsed as %q, saved as %q, refitted as %q", c.text, p.Timers, saved.Timers, refitted.Timers)
		}
	}
	if _, err := Parse(path, database+"timers late\n"+rest); err == nil || !strings.Contains(err.Error(), "timers exact") {
		t.Errorf("an unknown value gives %v", err)
	}
}
