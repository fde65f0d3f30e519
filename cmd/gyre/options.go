package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// variant are the flags that choose algorithms: releases, bugs switched on, cures switched off.
type variant struct {
	algorithm string
	bugs      []string
	without   []string
	set       []string // name=value
}

func (v *variant) flags(cmd *cobra.Command, algorithms string) {
	f := cmd.Flags()
	f.StringVarP(&v.algorithm, "algorithm", "a", algorithms, "algorithms to run: NAME[,NAME] or all;\n"+
		"a version of OpenZiti, as in 1.6.8, stands for an algorithm\nwith --bug and --set")
	f.StringSliceVar(&v.bugs, "bug", nil, "enable bugs, as in B24,B26, in each release that can have them")
	f.StringSliceVar(&v.without, "without", nil, "disable cures of the reference (sync, order, reliability,\n"+
		"idempotency), or weaknesses of ziti-2.1.0, as in S11")
	complete(cmd, "algorithm", completeAlgorithms)
	complete(cmd, "bug", completeBugs)
	complete(cmd, "without", completeCures)
}

// algorithms checks the flags and returns the algorithms they choose, in order.
func (v *variant) algorithms(cmd *cobra.Command) ([]model.Algorithm, error) {
	chosen, err := algorithms(v.algorithm, v.set, cmd.ErrOrStderr())
	if err != nil {
		return nil, err
	}
	bugs, err := model.ParseBugs(strings.Join(v.bugs, ","))
	if err != nil {
		return nil, cli.Usage("--bug: %w; see: gyre list bugs", err)
	}
	without, cured, err := model.ParseWithout(strings.Join(v.without, ","))
	if err != nil {
		return nil, cli.Usage("--without: %w", err)
	}
	if bugs == 0 && without == 0 && cured == 0 {
		return chosen, nil
	}
	var variants []model.Algorithm
	var refused error
	for _, a := range chosen {
		changed, err := a.Variant(bugs, without, cured)
		if err == nil {
			variants = append(variants, changed)
		} else if refused == nil {
			refused = err
		}
	}
	if refused != nil && (len(variants) == 0 || cmd.Flags().Changed("algorithm") && v.algorithm != "all") {
		return nil, cli.Usage("--bug, --without: %w", refused)
	}
	return variants, nil
}

// about returns the algorithms to run by default. If the scenario has expectations for exactly one algorithm, or for
// variants, these are the named ones, otherwise all. A scenario that gyre check has made is about the release of its
// cluster.
func about(plan *plan.Plan, all string) string {
	var names []string
	variants := false
	for i := range plan.Expect {
		for _, l := range plan.Expect[i].Lines {
			if !slices.Contains(names, l.Algorithm) {
				names = append(names, l.Algorithm)
				variants = variants || !slices.Contains(algorithmNames(), l.Algorithm)
			}
		}
	}
	if own := plan.OwnVersion(); own != "" && names == nil {
		return own
	}
	if !variants && len(names) != 1 {
		return all
	}
	return strings.Join(names, ",")
}

// algorithms reads a list of names separated by commas, or all. A name may also be an OpenZiti version such as 1.6.8.
// Then notes gets a line about how it is played. set has the settings that the user has chosen, as name=value.
func algorithms(list string, set []string, notes io.Writer) ([]model.Algorithm, error) {
	var chosen []model.Algorithm
	for name := range strings.SplitSeq(list, ",") {
		if strings.TrimSpace(name) == "all" {
			return model.Algorithms(), nil
		}
		name = strings.TrimSpace(name)
		a, ok := model.LookupAlgorithm(name)
		if !ok {
			note := ""
			a, note, ok = model.ForVersion(name, set...)
			version := strings.TrimPrefix(strings.TrimPrefix(name, "ziti-"), "v")
			if near := runreport.Around(version, model.Older); ok && near != nil {
				return nil, cli.Usage("--algorithm: there is no OpenZiti %s (the nearest are %s)", version,
					strings.Join(near, " and "))
			}
			if ok {
				fmt.Fprint(notes, cli.Hang(note, cli.Width(cli.PageWidth), 2))
			}
		}
		if !ok {
			return nil, cli.Usage("unknown algorithm %q%s", name, cli.Near(name, append(listed(), "all", "ziti-gossip"),
				"have: "+strings.Join(listed(), ", ")+", all, and versions as in 1.6.8"))
		}
		if !slices.ContainsFunc(chosen, func(c model.Algorithm) bool { return c.Label() == a.Label() }) {
			chosen = append(chosen, a)
		}
	}
	return chosen, nil
}

// lookup reads a flag that names one algorithm.
func lookup(flag, name string) (model.Algorithm, error) {
	a, ok := model.LookupAlgorithm(name)
	if !ok {
		return a, cli.Usage("%s: unknown algorithm %q%s", flag, name, cli.Hint(name, algorithmNames()))
	}
	return a, nil
}

// listed returns the names that gyre list algorithms has, but for the design.
func listed() []string {
	var names []string
	for _, i := range append(model.Algorithms(), model.NextAlgorithm()) {
		names = append(names, i.Name)
	}
	return names
}

func algorithmNames() []string {
	var names []string
	for _, a := range model.Algorithms() {
		names = append(names, a.Name)
	}
	return names
}

// overrides are the flags that replace settings of the scenario.
type overrides struct {
	variant
	seed   string
	events uint64
	order  *play.Order
	varied []string // what of set the loaded scenario has already
}

func (o *overrides) flags(cmd *cobra.Command, algorithms string) {
	f := cmd.Flags()
	o.variant.flags(cmd, algorithms)
	f.StringVar(&o.seed, "seed", "", "seed instead of the scenario's: decimal, 0x hex or a commit hash")
	f.StringArrayVar(&o.set, "set", nil, "change a setting, as in latency=40ms, or an option that the\n"+
		"scenario has, as in controllers=5 or every=2s; may be repeated")
	f.Uint64Var(&o.events, "events", 0, fmt.Sprintf(
		"stop after this many events (0: %d); the verdict is then unknown", plan.EventsMax))
	complete(cmd, "set", completeSettings)
}

func (o *overrides) orderFlag(cmd *cobra.Command) {
	cmd.Flags().Func("order", "reproduce a `SCHEDULE` that gyre run --all has printed", func(text string) (err error) {
		o.order, err = play.ParseOrder(text)
		return err
	})
}

// any reports whether any of these flags was given.
func (o *overrides) any(cmd *cobra.Command) bool {
	return slices.ContainsFunc([]string{"algorithm", "bug", "without"}, cmd.Flags().Changed) || o.changes(cmd, nil)
}

// changes reports whether a flag changes the runs themselves, and not only the choice of releases.
func (o *overrides) changes(cmd *cobra.Command, all []play.Options) bool {
	return slices.ContainsFunc([]string{"seed", "set", "events", "order"}, cmd.Flags().Changed) ||
		slices.ContainsFunc(all, func(o play.Options) bool { return len(o.Set) > 0 }) // of a version
}

// load loads a scenario and gives its options the values of --set. The settings among them are left to options.
func (o *overrides) load(scenario string) (*plan.Plan, error) {
	file, err := find(scenario)
	if err != nil {
		return nil, err
	}
	return o.parse(file)
}

// parse is load for a scenario that was read.
func (o *overrides) parse(file scenarios.File) (*plan.Plan, error) {
	p, err := parse(file)
	if err != nil {
		return nil, err
	}
	options := p.Options()
	for _, s := range o.set {
		name, value, ok := strings.Cut(s, "=")
		if !ok || slices.Contains(settingNames(), name) || !slices.Contains(options, name) {
			continue
		}
		if p, err = p.With(name, value); err != nil {
			return nil, cli.Usage("--set %s: %w", s, err)
		}
		o.varied = append(o.varied, s)
	}
	return p, nil
}

// settings returns what of --set is about settings.
func (o *overrides) settings() []string {
	return slices.DeleteFunc(slices.Clone(o.set), func(s string) bool { return slices.Contains(o.varied, s) })
}

// settingsOf returns the settings for one algorithm: those of the version that it stands for, and those of --set.
func (o *overrides) settingsOf(a model.Algorithm) []string {
	return slices.Concat(model.SettingsOf(a.Version, o.set...), o.settings())
}

// common returns the settings of --set and of the versions that -a names, for what plays one plan with all algorithms.
func (v *variant) common(all []model.Algorithm) ([]string, error) {
	set := model.SettingsOf(all[0].Version, v.set...)
	for _, a := range all {
		if other := model.SettingsOf(a.Version, v.set...); !slices.Equal(set, other) {
			return nil, cli.Usage("--algorithm: %s and %s need different settings: run them separately", all[0].Label(),
				a.Label())
		}
	}
	return slices.Concat(set, v.set), nil
}

// options checks the flags and returns the runs to play, in order.
func (o *overrides) options(cmd *cobra.Command) ([]play.Options, error) {
	algorithms, err := o.algorithms(cmd)
	if err != nil {
		return nil, err
	}
	var seed *sim.Seed
	if cmd.Flags().Changed("seed") {
		s, err := sim.ParseSeed(o.seed)
		if err != nil {
			return nil, cli.Usage("--seed: %w", err)
		}
		seed = &s
	}
	if err := checkSettings(o.settings()); err != nil {
		return nil, err
	}
	if cmd.Flags().Changed("events") && o.events == 0 {
		return nil, cli.Usage("--events 0: write a number from 1")
	}
	var all []play.Options
	for _, a := range algorithms {
		all = append(all, play.Options{Algorithm: a, Seed: seed, Set: o.settingsOf(a), Events: o.events, Order: o.order})
	}
	return all, nil
}

func settingNames() []string {
	params := model.DefaultParams()
	var names []string
	for _, k := range params.AllKnobs() {
		names = append(names, k.Name)
	}
	return names
}

// checkSettings checks --set before anything is played.
func checkSettings(set []string) error {
	params := model.DefaultParams()
	for _, s := range set {
		name, value, ok := strings.Cut(s, "=")
		if !ok {
			return cli.Usage("--set %q: write name=value, as in latency=40ms", s)
		}
		if !slices.Contains(settingNames(), name) {
			return cli.Usage("--set: unknown setting %q%s", name, cli.Near(name, settingNames(), "all: gyre list settings"))
		}
		if err := params.Set(name, value); err != nil {
			return cli.Usage("--set: %w", err)
		}
	}
	return nil
}
