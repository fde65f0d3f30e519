package gotest

import (
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

func TestAcceptedFailureIsComparedCheaplyUntilItGetsWorse(t *testing.T) {
	longtest.AtNight(t, "it searches several versions of a module")
	endtoend.Test(t)
	fakebin.EnterModule(t, "m", map[string]string{"a_test.go": counterTests("TestA")})
	const seeds = 150
	runSearch(t, func(c *Config) { c.Accept = "later" })
	base := commitAsBase(t)
	withBase := func(c *Config) { c.Count, c.Base = seeds, base }

	editFile(t, "a_test.go", "var n atomic.Int32", "var n atomic.Int64")
	alone, _ := runSearch(t, func(c *Config) { c.Count = seeds })
	r, _ := runSearch(t, withBase)
	if finding.AnyFails(r.Findings) || r.Runs > alone.Runs+seeds/2 || len(r.Excused) != 1 {
		t.Errorf("%d runs without the base, and %d with it: %+v", alone.Runs, r.Runs, r.Findings)
	}

	editFile(t, "a_test.go", "n.Store(n.Load() + 1)", "v := n.Load(); for range 50 { n.Load() }; n.Store(v + 1)")
	r, found := runSearch(t, withBase)
	if len(found) != 1 || !r.Findings[0].Fails || !strings.Contains(finding.List(r.Findings, 200), "more frequent") {
		t.Errorf("%d failures are shown of %+v", len(found), r.Findings)
	}
}
