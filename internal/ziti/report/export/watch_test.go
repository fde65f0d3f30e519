package export

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/report/export"
	"gyre/internal/report/recording"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func TestScenarioOverTheLimitOfAFormatIsRefusedBeforeItRuns(t *testing.T) {
	for _, c := range []struct {
		format            string
		routers, services int
		want              string
	}{
		{"itf", 20, 10, ""}, {"itf", 3, 67, "201 terminators are over the limit of 200"},
		{"shiviz", 47, 100, ""}, {"shiviz", 48, 1, "51 hosts are over the limit of 50"},
		{"perfetto", 100, 100, ""},
	} {
		p, err := plan.Parse("a", fmt.Sprintf("# a\ncluster controllers=3 routers=%d\nservices %d on routers\nsettle 1s\n",
			c.routers, c.services))
		if err != nil {
			t.Fatal(err)
		}
		_, err = Watch([]string{c.format + "=" + filepath.Join(t.TempDir(), "out")}, p, make([]play.Options, 1))
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestFailedExportLeavesTheOldFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "run.json")
	if err := os.WriteFile(path, []byte("old"), 0o644); err != nil {
		t.Fatal(err)
	}
	p, err := plan.Parse("a", "# a\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\nsettle 1s\n")
	if err != nil {
		t.Fatal(err)
	}
	options := []play.Options{{Algorithm: model.Algorithms()[0]}}
	failing := export.Format{Write: func(io.Writer, *recording.Run) error { return io.ErrShortWrite }}
	finish, err := toFile(failing)(path, p, options)
	if err != nil {
		t.Fatal(err)
	}
	outcome, err := play.Run(p, options[0])
	if err != nil {
		t.Fatal(err)
	}
	err = finish([]runreport.Run{{Outcome: outcome}})
	if text, _ := os.ReadFile(path); err == nil || string(text) != "old" {
		t.Errorf("the error is %v, and the file has %q", err, text)
	}
}
