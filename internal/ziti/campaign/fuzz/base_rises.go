package fuzz

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/ziti/campaign/baseline"
)

const (
	// maxBaseSeeds limits the search with which the base shows whether it has a rise too.
	maxBaseSeeds = 5000
	// baseSignificance is larger than that of the baseline, since only the few groups that have risen are compared.
	baseSignificance = 0.001
)

// compareRegressions marks the regressions that the base has too: it is above the campaign's baseline in the same
// groups, and the change is not clearly above the base. searched is the number of seeds that the campaign has run.
func (c *comparer) compareRegressions(ctx context.Context, all []*baseline.Regression, searched uint64) {
	seeds := 1
	for _, r := range all {
		if slices.ContainsFunc(r.Rises, func(rise baseline.Rise) bool { return rise.Searched }) {
			seeds = int(min(searched, maxBaseSeeds))
		}
	}
	onBase, err := c.risesOfBase(ctx, seeds)
	isIntroduced := func(rise baseline.Rise) bool {
		i := slices.IndexFunc(onBase, rise.IsAbout)
		return i < 0 || rise.Now.OddsExceed(onBase[i].Now, 2) && rise.Now.PValue(onBase[i].Now) < baseSignificance
	}
	for _, r := range all {
		switch i := slices.IndexFunc(r.Rises, isIntroduced); {
		case err != nil:
			r.Base = "it was not compared with the base: " + err.Error()
		case i >= 0:
			r.Base = "the base does not have it as often in " + r.Rises[i].Group.String()
		default:
			r.Base, r.OnBase = "the base is above the baseline too", true
		}
	}
}

// risesOfBase has the base run a campaign of so many seeds against this one's baseline, and returns what has risen.
func (c *comparer) risesOfBase(ctx context.Context, seeds int) (rises []baseline.Rise, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if rises, ok := c.rises[seeds]; ok {
		return rises, nil
	}
	if err := c.build(ctx); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(c.dir, "risen")
	if err != nil {
		return nil, err
	}
	var flags []string
	flag := "--baseline="
	for _, path := range append([]string{c.config.Baseline.Path}, c.config.Known...) {
		if path, err = filepath.Abs(path); err != nil { // The base runs in another directory.
			return nil, err
		}
		flags, flag = append(flags, flag+path), "--known="
	}
	output, err := c.runCampaign(ctx, dir, c.config.First, seeds, flags...)
	if err != nil {
		return nil, err
	}
	for line := range bytes.Lines(output) { // The last line has the totals.
		var totals struct{ Risen []baseline.Rise }
		if json.Unmarshal(line, &totals) == nil {
			rises = append(rises, totals.Risen...)
		}
	}
	c.rises = map[int][]baseline.Rise{seeds: rises}
	return rises, nil
}
