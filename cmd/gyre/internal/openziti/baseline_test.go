package openziti_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/model"
)

// TestRiseFailsEveryCommandUntilItIsRecorded makes a baseline say that a scenario never failed, although it does.
func TestRiseFailsEveryCommandUntilItIsRecorded(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	t.Parallel()
	known, found, reports := t.TempDir(), t.TempDir(), t.TempDir()
	path := filepath.Join(known, "baseline")
	record := []string{"corpus", "baseline", "new-ids", "--corpus", known}
	fuzz := []string{"fuzz", "--scenario", "new-ids", "--seeds", "1..4", "--known", known, "--corpus", found}
	replay := []string{"replay", "--known", known, found}
	edit := func(pattern, replacement string) {
		text, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path, regexp.MustCompile(pattern).ReplaceAll(text, []byte(replacement)), 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	expectOutput(t, fuzz, command.ExitOK, "baseline none, so documented bugs are known however often they occur")
	expectOutput(t, append(fuzz, "--baseline", path), command.ExitBadUsage, "record it with gyre corpus baseline")
	expectOutput(t, record, command.ExitOK, "1 of 1 scenario recorded")

	edit(` no-duplicate=\d+`, "")
	const title = "A terminator is listed more than once"
	file := filepath.Join(found, model.Newest().Name+"-no-duplicate-regression.trace")
	formats := []string{"junit", "sarif", "summary"}
	for _, args := range [][]string{fuzz, replay} {
		for _, format := range formats {
			args = append(args, "--"+format, filepath.Join(reports, args[0]+format))
		}
		expectOutput(t, args, command.ExitViolated, title, "reproduce gyre replay "+file)
		for _, format := range formats {
			expectFileHas(t, filepath.Join(reports, args[0]+format), "no-duplicate")
		}
		expectOutput(t, append(args, "--json"), command.ExitViolated, `"cause":"`+model.Newest().Name+` baseline no-duplicate`)
	}
	expectOutput(t, []string{"run", file}, command.ExitViolated, title)
	expectOutput(t, append(fuzz, "--baseline", "none", "--corpus", t.TempDir()), command.ExitOK)

	// An acceptance excuses the file, but only the baseline can excuse the rate.
	expectOutput(t, append(fuzz, "--accept", "no way"), command.ExitViolated, "0 of 64 did in the baseline")
	expectOutput(t, replay, command.ExitOK, "accepted: no way")
	expectOutput(t, record, command.ExitOK, "risen no-duplicate in new-ids: ")
	expectOutput(t, fuzz, command.ExitOK, "of 1 fixed scenario")
	edit(`end\n`, "")
	expectOutput(t, fuzz, command.ExitBadUsage, "the baseline is cut short")
}
