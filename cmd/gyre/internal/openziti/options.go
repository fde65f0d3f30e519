package openziti

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/zitibase/facts"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// algorithmFlags holds the flags that choose algorithms: the releases, the bugs to enable and the cures to
// disable.
type algorithmFlags struct {
	algorithm string
	bugs      []string
	without   []string
	set       []string // name=value
}

// register adds the flags to cmd. algorithms is the default of --algorithm.
func (v *algorithmFlags) register(cmd *cobra.Command, algorithms string) {
	f := cmd.Flags()
	f.StringVarP(&v.algorithm, "algorithm", "a", algorithms, "algorithms to run: NAME[,NAME] or all; "+
		"a version of OpenZiti, as in 1.6.8, stands for an algorithm with --bug and --set")
	f.StringSliceVar(&v.bugs, "bug", nil, "enable bugs, as in B24,B26, in each release that can have them")
	f.StringSliceVar(&v.without, "without", nil, "disable cures of the reference (sync, order, reliability, "+
		"idempotency), or documented bugs of ziti-2.1.0 and later, as in S11")
	command.RegisterCompletion(cmd, "algorithm", completeAlgorithms)
	command.RegisterCompletion(cmd, "bug", completeSwitches(model.KnownBug, model.UpstreamFix))
	command.RegisterCompletion(cmd, "without", completeSwitches(model.MissingCure, model.SuspectFix))
}

// algorithms returns the releases of the model that --algorithm names, with the bugs of --bug switched on and the
// mechanisms of --without switched off. A release to which those flags do not apply is skipped. That is an error if the
// user named the release, or if no release is left.
func (v *algorithmFlags) algorithms(cmd *cobra.Command) ([]model.Algorithm, error) {
	chosen, err := parseAlgorithms(v.algorithm, v.set, cmd.ErrOrStderr())
	if err != nil {
		return nil, err
	}
	bugs, err := model.ParseSwitches(strings.Join(v.bugs, ","), model.KnownBug, model.UpstreamFix)
	if err != nil {
		return nil, cli.Usage("--bug: %w; see: gyre list bugs", err)
	}
	without, err := model.ParseSwitches(strings.Join(v.without, ","), model.MissingCure, model.SuspectFix,
		model.ProposedFix)
	if err != nil {
		return nil, cli.Usage("--without: %w", err)
	}
	on := bugs.Union(without)
	if on.Empty() {
		return chosen, nil
	}
	var variants []model.Algorithm
	var firstErr error
	for _, a := range chosen {
		variant, err := a.WithSwitches(a.Switches().Union(on))
		if err == nil {
			variants = append(variants, variant)
		} else if firstErr == nil {
			firstErr = err
		}
	}
	if firstErr != nil && (len(variants) == 0 || v.areNamed(cmd)) {
		return nil, cli.Usage("--bug, --without: %w", firstErr)
	}
	return variants, nil
}

// areNamed reports whether the user has named each of the algorithms.
func (v *algorithmFlags) areNamed(cmd *cobra.Command) bool {
	return cmd.Flags().Changed("algorithm") && v.algorithm != "all"
}

// checkCanRun refuses an algorithm that the user has named, and that cannot run p. If Gyre has added it, a note says
// that it is skipped.
func (v *algorithmFlags) checkCanRun(cmd *cobra.Command, p *plan.Plan, all []play.Options) error {
	for _, o := range all {
		if err := p.Plays(o.Algorithm); err != nil && v.areNamed(cmd) {
			return cli.Usage("%w", err)
		} else if err != nil {
			fmt.Fprintln(cmd.ErrOrStderr(), "gyre:", cli.Remark(cli.NotApplicable, "skipped: %v", err))
		}
	}
	return nil
}

// defaultAlgorithms returns the default of --algorithm for a scenario. If the scenario's expectations name exactly one
// algorithm, or any variant (a release with extra bugs or fixes), it returns the names that they use. If there are no
// expectations and the scenario fixes its own version, as those from gyre check do, it returns that version. Otherwise
// it returns fallback.
func defaultAlgorithms(plan *plan.Plan, fallback string) string {
	var names []string
	namesVariant := false
	for i := range plan.Expect {
		for _, l := range plan.Expect[i].Lines {
			if !slices.Contains(names, l.Algorithm) {
				names = append(names, l.Algorithm)
				namesVariant = namesVariant || !slices.Contains(algorithmNames(), l.Algorithm)
			}
		}
	}
	if own := plan.OwnVersion(); own != "" && names == nil {
		return own
	}
	if namesVariant || len(names) == 1 {
		return strings.Join(names, ",")
	}
	return fallback
}

// parseAlgorithms parses a comma-separated list of algorithms, or "all", and drops duplicates. An element may also
// be an OpenZiti version such as 1.6.8, in which case a line about how the model represents it is written to
// notes. set holds the values of --set.
func parseAlgorithms(list string, set []string, notes io.Writer) ([]model.Algorithm, error) {
	var chosen []model.Algorithm
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		if name == "all" {
			return model.Algorithms(), nil
		}
		a, err := parseAlgorithmOrVersion(name, set, notes)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(chosen, func(c model.Algorithm) bool { return c.FullName() == a.FullName() }) {
			chosen = append(chosen, a)
		}
	}
	return chosen, nil
}

// parseAlgorithmOrVersion returns the algorithm with the given name, or else the one that represents the OpenZiti
// version of that name. In that case it writes to notes what the version stands for, given the values of --set.
func parseAlgorithmOrVersion(name string, set []string, notes io.Writer) (model.Algorithm, error) {
	if a, ok := model.LookupAlgorithm(name); ok {
		return a, nil
	}
	if _, isVersion := model.ByFullName(name); !isVersion {
		candidates := append(listedAlgorithmNames(), "all", "ziti-gossip")
		return model.Algorithm{}, cli.Usage("unknown algorithm %q%s", name, cli.Near(name, candidates,
			"have: "+strings.Join(listedAlgorithmNames(), ", ")+", all, and versions as in 1.6.8"))
	}
	a, err := plan.Algorithm(name)
	if err != nil {
		return a, cli.Usage("--algorithm: %w", err)
	}
	if note := describeVersion(a.Version, set); note != "" {
		const indent = 2
		fmt.Fprint(notes, cli.Hang(runreport.PlainVersions(note), cli.Width(cli.PageWidth), indent))
	}
	return a, nil
}

// describeVersion returns what a user has to know about the simulation of a version, or "". Which release and which
// settings stand for a released version is left to gyre list versions.
func describeVersion(version string, set []string) string {
	_, known := facts.Known("ziti", version)
	if known != facts.Released || facts.Older(version, facts.Releases()[0].First) {
		_, note, _ := model.ForVersion(version, slices.Concat(set, model.SettingsOf(version))...)
		return note
	}
	return ""
}

// lookupAlgorithm returns the algorithm with this name, or a usage error about the flag.
func lookupAlgorithm(flag, name string) (model.Algorithm, error) {
	a, ok := model.LookupAlgorithm(name)
	if !ok {
		return a, cli.Usage("%s: unknown algorithm %q%s", flag, name, cli.Hint(name, algorithmNames()))
	}
	return a, nil
}

// listedAlgorithmNames returns the names that gyre list algorithms prints, except for the gossip design.
func listedAlgorithmNames() []string {
	var names []string
	for _, i := range append(model.Algorithms(), model.Fixed(), model.NextAlgorithm()) {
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

// Overrides are the flags that replace settings of the scenario.
type Overrides struct {
	algorithmFlags
	seed           string
	events         uint64
	order          *steering.Order
	appliedOptions []string // These values of --set were options of the scenario, and are already applied to it.
}

// Register adds the flags to cmd. algorithms is the default of --algorithm.
func (o *Overrides) Register(cmd *cobra.Command, algorithms string) {
	f := cmd.Flags()
	o.algorithmFlags.register(cmd, algorithms)
	f.StringVar(&o.seed, "seed", "", "run with this seed: decimal, 0x hex or a commit hash")
	f.StringArrayVar(&o.set, "set", nil, "change a setting, as in latency=40ms, or an option that the "+
		"scenario has, as in controllers=5 or every=2s; may be repeated")
	f.Uint64Var(&o.events, "events", 0, fmt.Sprintf(
		"stop after this many events (0: %d); the verdict is then unknown", plan.EventsMax))
	command.RegisterCompletion(cmd, "set", completeSettings)
}

// RegisterOrder adds the flag --order to cmd.
func (o *Overrides) RegisterOrder(cmd *cobra.Command) {
	cmd.Flags().Func("order", "reproduce a `SCHEDULE` that gyre run --all has printed", func(text string) (err error) {
		o.order, err = steering.ParseOrder(text)
		return err
	})
}

// anyGiven reports whether any of these flags was given.
func (o *Overrides) anyGiven(cmd *cobra.Command) bool {
	return slices.ContainsFunc([]string{"algorithm", "bug", "without"}, cmd.Flags().Changed) || o.changesRun(cmd, nil)
}

// changesRun reports whether a flag changes the runs themselves, and not only the choice of releases.
func (o *Overrides) changesRun(cmd *cobra.Command, all []play.Options) bool {
	return slices.ContainsFunc([]string{"seed", "set", "events", "order"}, cmd.Flags().Changed) ||
		slices.ContainsFunc(all, func(o play.Options) bool { return len(o.Set) > 0 }) // A version implies settings.
}

// load finds a scenario of the model and parses it with parse.
func (o *Overrides) load(scenario string) (*plan.Plan, error) {
	file, err := FindScenario(scenario)
	if err != nil {
		return nil, err
	}
	return o.parse(file)
}

// parse parses a scenario of the model and applies those values of --set that name an option of its directives,
// such as controllers=5. The other values are settings, which runOptions passes to the run.
func (o *Overrides) parse(file scenarios.File) (*plan.Plan, error) {
	p, err := parseScenario(file)
	if err != nil {
		return nil, err
	}
	options := p.Options()
	for _, s := range o.set {
		name, value, ok := strings.Cut(s, "=")
		isOption := slices.Contains(options, name) && !slices.Contains(settingNames(), name)
		if !ok || !isOption {
			continue
		}
		if p, err = p.With(name, value); err != nil {
			return nil, cli.Usage("--set %s: %w", s, err)
		}
		o.appliedOptions = append(o.appliedOptions, s)
	}
	return p, nil
}

// settings returns the values of --set that are settings, as opposed to options of the scenario.
func (o *Overrides) settings() []string {
	return slices.DeleteFunc(slices.Clone(o.set), func(s string) bool { return slices.Contains(o.appliedOptions, s) })
}

// commonSettings returns the settings for commands that apply one set of settings to all algorithms: those that
// the versions imply and the scenario p has no line for, followed by those of --set. It fails if the versions need
// different settings.
func (v *algorithmFlags) commonSettings(p *plan.Plan, all []model.Algorithm) ([]string, error) {
	chosen := v.set
	if choosesTunneler(chosen) { // Then play.Run sees to the versions that have no choice.
		chosen = append(slices.Clone(chosen), "ha=1")
	}
	set := p.SettingsFor(all[0].Version, chosen...)
	for _, a := range all {
		if !slices.Equal(set, p.SettingsFor(a.Version, chosen...)) {
			return nil, cli.Usage("--algorithm: %s and %s need different settings: run them separately", all[0].Label(),
				a.Label())
		}
	}
	return slices.Concat(set[:len(set)-len(chosen)], v.set), nil
}

// runOptions validates the flags and returns the options of one run of p for each chosen algorithm, in order.
func (o *Overrides) runOptions(cmd *cobra.Command, p *plan.Plan) ([]play.Options, error) {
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
	var options []play.Options
	for _, a := range algorithms {
		options = append(options, steering.With(play.Options{
			Algorithm: a, Seed: seed, Set: p.SettingsFor(a.Version, o.settings()...), Events: o.events,
		}, steering.Options{Order: o.order}))
	}
	return options, nil
}

func settingNames() []string {
	params := model.DefaultParams()
	var names []string
	for _, k := range params.AllKnobs() {
		names = append(names, k.Name)
	}
	return names
}

// checkSettings checks that each value of --set has the form name=value, names a setting of the model and is valid
// for it.
func checkSettings(set []string) error {
	params := model.DefaultParams()
	for _, s := range set {
		name, value, ok := strings.Cut(s, "=")
		if !ok {
			return cli.Usage("--set %q: write name=value, as in latency=40ms", s)
		}
		if !slices.Contains(settingNames(), model.SettingName(name)) {
			return cli.Usage("--set: unknown setting %q%s", name, cli.Near(name, settingNames(), "all: gyre list settings"))
		}
		if err := params.Set(name, value); err != nil {
			return cli.Usage("--set: %w", err)
		}
	}
	return nil
}
