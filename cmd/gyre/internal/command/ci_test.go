package command

import (
	"os"
	"testing"

	"github.com/spf13/cobra"
)

func TestAlertsWithoutAFilePointToTheScenarioOrTheModule(t *testing.T) {
	t.Chdir(t.TempDir())
	cmd, flags := &cobra.Command{}, &CIFlags{}
	flags.Register(cmd)
	if err := cmd.ParseFlags([]string{".", "./kv.txt"}); err != nil || flags.homeFile() != "" {
		t.Fatalf("without any file: %q, %v", flags.homeFile(), err)
	}
	for _, better := range []string{"README.md", "go.mod", "kv.txt"} {
		if err := os.WriteFile(better, nil, 0o666); err != nil || flags.homeFile() != better {
			t.Errorf("have %q, want %s (%v)", flags.homeFile(), better, err)
		}
	}
}
