package fuzz

import (
	"fmt"
	"path/filepath"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/sim"
)

// checkersDisagree returns the problem of a run about which porcupine and Gyre's checker disagree. It saves the run's
// scenario, which the seed alone may not give.
func (c *Config) checkersDisagree(seed sim.Seed, run *algorithmRun) campaign.Problem {
	algorithm := run.outcome.Algorithm.FullName()
	p := run.Problem("seed "+seed.String(), algorithm)
	if c.Corpus == "" {
		return p
	}
	path := filepath.Join(c.Corpus, "disagreement-"+seed.String()+".txt")
	if err := safefile.Replace(path, run.outcome.Plan.String()); err != nil {
		p.Detail += fmt.Sprintf(". Its scenario was not saved: %v", err)
	} else {
		p.Detail += fmt.Sprintf(". To repeat it: gyre run %s -a %s", cli.Quote(path), cli.Quote(algorithm))
	}
	return p
}
