package fuzz

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestDisagreementOfTheCheckersLeavesItsScenario(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=1\nservice web on rtr1\nseed 9\nsettle 1m\n")
	run := &algorithmRun{outcome: &play.Outcome{Plan: p, Algorithm: model.Fixed()}}
	run.Disagreement = &sim.Fault{Text: "they disagree"}
	c := Config{Corpus: t.TempDir()}

	detail := c.checkersDisagree(7, run).Detail
	path := filepath.Join(c.Corpus, "disagreement-7.txt")
	saved, err := os.ReadFile(path)
	check.Must(t, err)
	check.Equal(t, "the saved scenario", string(saved), p.String())
	if !strings.Contains(detail, "gyre run "+path+" -a ziti-fixed") {
		t.Errorf("no command in %q", detail)
	}

	c.Corpus = path // which is no directory
	if detail := c.checkersDisagree(7, run).Detail; !strings.Contains(detail, "not saved") {
		t.Errorf("no error in %q", detail)
	}
}
