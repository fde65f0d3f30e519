package command

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"
)

func TestJournalOmitsReportFiles(t *testing.T) {
	cmd := &cobra.Command{}
	new(CIFlags).Register(cmd)
	cmd.Flags().String("seeds", "", "")
	if err := cmd.ParseFlags([]string{"--html=a", "--junit=b", "--sarif=c", "--summary=d", "--seeds=1..2"}); err != nil {
		t.Fatal(err)
	}
	if have, want := JournaledFlags(cmd), []string{"--seeds=1..2"}; !slices.Equal(have, want) {
		t.Errorf("the journal has %q, want %q", have, want)
	}
}
