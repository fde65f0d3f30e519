package main

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"gyre/internal/ziti/realcode"
)

func TestRangeOfAllSeedsDoesNotOverflow(t *testing.T) {
	first, count, err := parseSeedRange("0..18446744073709551615")
	if err != nil || first != 0 || count != math.MaxUint64 {
		t.Errorf("%d seeds from %d, %v", count, first, err)
	}
	if budget := describeBudget(&realcode.Search{Count: math.MaxUint64}); strings.HasPrefix(budget, "-") {
		t.Errorf("the budget is %s", budget)
	}
}

func TestJournalOmitsReportFiles(t *testing.T) {
	cmd := &cobra.Command{}
	new(ciFlags).register(cmd)
	cmd.Flags().String("seeds", "", "")
	if err := cmd.ParseFlags([]string{"--html=a", "--junit=b", "--sarif=c", "--summary=d", "--seeds=1..2"}); err != nil {
		t.Fatal(err)
	}
	if have, want := journaledFlags(cmd), []string{"--seeds=1..2"}; !slices.Equal(have, want) {
		t.Errorf("the journal has %q, want %q", have, want)
	}
}
