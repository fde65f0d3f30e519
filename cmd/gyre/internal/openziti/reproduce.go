package openziti

import (
	"slices"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/sim"
)

// reproduceCommand returns the command line that reproduces the run of an algorithm, including all overrides.
func (o *Overrides) reproduceCommand(verb, scenario string, seed *sim.Seed, a model.Algorithm) string {
	return o.commandLine(scenario, "", runreport.Command{Verb: verb, Seed: seed, Algorithm: a})
}

// commandLine formats c with the overrides as flags. If c names no algorithm, chosen is the value of --algorithm, or
// empty. A version keeps its name, because the model that runs it knows nothing of the doubts about that version.
func (o *Overrides) commandLine(scenario, chosen string, c runreport.Command) string {
	words := []string{"gyre", c.Verb, cli.Quote(scenario)}
	add := func(flag, value string) {
		if value != "" {
			words = append(words, flag, cli.Quote(value))
		}
	}
	if c.Algorithm.Name != "" {
		chosen = runreport.Name(c.Algorithm)
		if len(o.bugs)+len(o.without) == 0 {
			chosen = c.Algorithm.FullName()
		}
	}
	add("--algorithm", chosen)
	if nameHasSwitches := c.Algorithm.Name != "" && c.Algorithm.Version == ""; !nameHasSwitches {
		add("--bug", strings.Join(o.bugs, ","))
		add("--without", strings.Join(o.without, ","))
	}
	if c.Seed != nil {
		add("--seed", c.Seed.String())
	}
	for _, s := range slices.Concat(c.Set, o.set) {
		add("--set", s)
	}
	if o.order != nil {
		words = append(words, "--order", o.order.String())
	}
	if o.events > 0 {
		add("--events", strconv.FormatUint(o.events, 10))
	}
	return strings.Join(words, " ")
}
