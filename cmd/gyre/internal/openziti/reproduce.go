package openziti

import (
	"slices"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/model"
	"gyre/sim"
)

// reproduceCommand returns the command line that reproduces the runs of these algorithms, including all overrides.
// Algorithms whose versions imply different settings get separate commands, joined by semicolons.
func (o *Overrides) reproduceCommand(verb, scenario string, seed *sim.Seed, algorithms ...model.Algorithm) string {
	// Group the algorithms by their settings: those in names[i] all need sets[i].
	var names, sets [][]string
	for _, a := range algorithms {
		set := model.SettingsOf(a.Version, o.set...)
		i := slices.IndexFunc(sets, func(s []string) bool { return slices.Equal(s, set) })
		if i < 0 {
			i = len(sets)
			names, sets = append(names, nil), append(sets, set)
		}
		if !slices.Contains(names[i], a.Name) {
			names[i] = append(names[i], a.Name)
		}
	}
	if len(algorithms) == 0 {
		return o.commandLine(verb, scenario, seed, nil, nil)
	}
	var lines []string
	for i := range names {
		lines = append(lines, o.commandLine(verb, scenario, seed, names[i], sets[i]))
	}
	return strings.Join(lines, "; ")
}

// commandLine formats one gyre command with the overrides as flags. set holds settings in addition to those of
// --set.
func (o *Overrides) commandLine(verb, scenario string, seed *sim.Seed, algorithms, set []string) string {
	words := []string{"gyre", verb, cli.Quote(scenario)}
	if len(algorithms) > 0 {
		words = append(words, "--algorithm", strings.Join(algorithms, ","))
	}
	if seed != nil {
		words = append(words, "--seed", seed.String())
	}
	for _, s := range slices.Concat(set, o.set) {
		words = append(words, "--set", cli.Quote(s))
	}
	if o.order != nil {
		words = append(words, "--order", o.order.String())
	}
	if o.events > 0 {
		words = append(words, "--events", strconv.FormatUint(o.events, 10))
	}
	return strings.Join(words, " ")
}
