package main

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/root"
)

func TestHistoryCommandMatchesTranscripts(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the transcripts have the error messages of Unix")
	}
	checkTranscripts(t, "history", nil)
}

func TestHistoryNamesTheInitialValueThatWouldExplainIt(t *testing.T) {
	file := filepath.Join(t.TempDir(), "history.edn")
	const text = "{:type :invoke :f :cas :value [0 1]}\n{:type :ok :f :cas :value [0 1]}\n"
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]bool{"--json=false": true, "--json": true, "--initial=2": false} {
		stdout, _, code := cmdtest.Run(t, "history", file, flag)
		if code != command.ExitViolated || strings.Contains(stdout, "add --initial 0 ") != want {
			t.Errorf("%s: exit code %d, want a hint: %t\n%s", flag, code, want, stdout)
		}
	}
}

// The read of run.jsonl begins at 2s, and lacks an element that was acknowledged at 1.002s.
func TestEventualConsistencyCountsFromTheEndOfTheFaults(t *testing.T) {
	const dir = "testdata/transcripts/history/"
	for end, want := range map[string]int{"": command.ExitBadUsage, "0s": command.ExitViolated, "1.6s": command.ExitInconclusive, "x": command.ExitBadUsage} {
		args := []string{"history", dir + "run.jsonl", "--expect", "set within=500ms", "--expect", "linearizable", "--initial", "0", "--faults-end", end}
		var out bytes.Buffer
		if code := root.Run(args, &out, &out); code != want {
			t.Errorf("gyre %s: exit code %d, want %d\n%s", strings.Join(args, " "), code, want, &out)
		}
	}
}
