// Package plantest has helpers for tests that use scenarios. They parse and run scenarios, and fail the test on an
// error. Plan and Step draw random scenarios for property tests.
package plantest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker"
	"gyre/internal/testkit/planted"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Few makes rapid try n examples for the rest of test t, unless the user has given -rapid.checks.
func Few(t testing.TB, n int) { planted.SetDefault(t, "rapid.checks", strconv.Itoa(n)) }

// Play runs a scenario with an algorithm, and fails the test on an error.
func Play(t testing.TB, p *plan.Plan, algorithm string, o play.Options) *play.Outcome {
	t.Helper()
	o.Algorithm = Algorithm(t, algorithm)
	out, err := play.Run(p, o)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// FindSeed returns a copy of p with the first seed, from its own on, for which shows reports true. It fails the test if
// there is none. A test that needs a race uses it, since any edit of the model may change which seeds have that.
func FindSeed(t testing.TB, p *plan.Plan, shows func(p *plan.Plan) bool) *plan.Plan {
	t.Helper()
	const seeds = 600 // Rare races need about one seed in a hundred.
	for n := range sim.Seed(seeds) {
		nearby := p.Clone()
		nearby.Seed += n
		if shows(nearby) {
			return nearby
		}
	}
	t.Fatalf("none of %d seeds shows what the test needs in:\n%s", seeds, p)
	return nil
}

// Violating returns a copy of p with the first seed in which an algorithm violates a property.
func Violating(t testing.TB, p *plan.Plan, algorithm, property string) *plan.Plan {
	t.Helper()
	o := play.Options{Set: model.SettingsOf(Algorithm(t, algorithm).Version), NoDigest: true, Lean: true, Hush: true}
	return FindSeed(t, p, func(p *plan.Plan) bool { return Play(t, p, algorithm, o).Breaks(property) })
}

// Algorithm returns an algorithm by name.
func Algorithm(t testing.TB, name string) model.Algorithm {
	t.Helper()
	a, err := plan.Algorithm(name)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// Parse parses a scenario, and fails the test if it has a mistake.
func Parse(t testing.TB, text string) *plan.Plan {
	t.Helper()
	p, err := plan.Parse("test", text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// Builtin parses the built-in scenario with the given name, or fails the test. It reads the file from disk,
// because importing package scenarios would create an import cycle in tests.
func Builtin(t testing.TB, name string) *plan.Plan {
	t.Helper()
	for _, folder := range []string{"stories", "bugs"} {
		if text, err := os.ReadFile(filepath.Join(moduleRoot(t), "scenarios", folder, name+".txt")); err == nil {
			p, err := plan.Parse(name, string(text))
			if err != nil {
				t.Fatal(err)
			}
			return p
		}
	}
	t.Fatalf("there is no scenario %s", name)
	return nil
}

// Corpus returns the texts of the recordings in the corpus. It leaves out the regression tests, which violate nothing.
func Corpus(t testing.TB) []string {
	t.Helper()
	isTest := regexp.MustCompile(`(?m)^kind +regression test$`).MatchString
	return slices.DeleteFunc(readFiles(t, "corpus", "*.trace"), isTest)
}

// Texts returns the texts of all scenarios, those in the corpus first, then the built-in ones.
func Texts(t testing.TB) []string {
	t.Helper()
	var plans []string
	for _, text := range Corpus(t) {
		if _, rest, ok := strings.Cut(text, "-- plan --\n"); ok {
			text, _, _ = strings.Cut(rest, "-- trace --\n")
			plans = append(plans, text)
		}
	}
	return append(plans, readFiles(t, "scenarios", "stories", "*.txt")...)
}

// moduleRoot returns the module's root directory, relative to the package directory in which a test runs.
func moduleRoot(t testing.TB) string {
	t.Helper()
	dir := "."
	for range 8 {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		dir = filepath.Join(dir, "..")
	}
	t.Fatal("there is no go.mod above this directory")
	return ""
}

// readFiles returns the texts of the files that a pattern matches. The pattern is relative to the root.
func readFiles(t testing.TB, pattern ...string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(moduleRoot(t), filepath.Join(pattern...)))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no files match %v (%v)", pattern, err)
	}
	texts := make([]string, len(paths))
	for i, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		texts[i] = string(text)
	}
	return texts
}

// Plan generates a random valid scenario for a rapid property test, with a header, up to 12 directives and
// expectations.
func Plan(t *rapid.T) *plan.Plan {
	p := &plan.Plan{Name: "drawn", Story: []string{"a story"},
		Controllers: drawInt(t, 1, 5, "controllers"),
		Routers:     drawInt(t, 1, 12, "routers"),
		Spares:      drawInt(t, 0, 2, "spares"),
		Seed:        sim.Seed(rapid.Uint64().Draw(t, "seed")),
		Manual:      rapid.Bool().Draw(t, "manual")}
	p.Voters = drawInt(t, 1, p.Controllers, "voters")
	if rapid.Bool().Draw(t, "more") {
		p.Story = append(p.Story, "", "  and more")
	}
	drawServices(t, p)
	drawSettings(t, p)
	drawTimeline(t, p)
	drawExpectations(t, p)
	return p
}

// drawServices adds random services to p, hosted by routers or by SDKs.
func drawServices(t *rapid.T, p *plan.Plan) {
	routers := func() []string { return drawNodes(t, p, "rtr") }
	for i := range drawInt(t, 0, 3, "services") {
		p.Services = append(p.Services, plan.Service{Name: fmt.Sprint("s-", i), On: routers(),
			Terminators: drawInt(t, 0, 3, "terminators")})
	}
	if rapid.Bool().Draw(t, "family") {
		p.Services = append(p.Services, plan.Service{Count: 9, On: []string{"routers"}, Each: drawInt(t, 0, 9, "each")})
	}
	for i := range drawInt(t, 0, 2, "sdks") {
		p.SDKs = append(p.SDKs, plan.SDKs{Service: fmt.Sprint("e-", i), Via: routers(), Count: drawInt(t, 0, 3, "x")})
	}
}

// drawSettings adds each setting to p with a chance of one in ten, and perhaps latencies of links and releases of
// nodes.
func drawSettings(t *rapid.T, p *plan.Plan) {
	params := model.DefaultParams()
	for _, k := range params.Knobs() {
		if drawInt(t, 0, 9, "set") == 0 {
			p.Settings = append(p.Settings, plan.Setting{Name: k.Name, Value: k.Value()})
		}
	}
	if rapid.Bool().Draw(t, "link") {
		const defaultJitter = -1
		near := plan.Pair{From: "ctl1", To: "routers", Both: rapid.Bool().Draw(t, "both")}
		far := plan.Pair{From: "controllers", To: "rtr1"}
		p.Links = append(p.Links, plan.LinkSetting{Pair: near, Latency: drawSpan(t, "latency"), Jitter: defaultJitter},
			plan.LinkSetting{Pair: far, Latency: drawSpan(t, "latency"), Jitter: drawSpan(t, "jitter")})
	}
	if rapid.Bool().Draw(t, "version") {
		p.Versions = []plan.Version{{Nodes: []string{"ctl1"}, Release: "ziti-1.4.0"},
			{Nodes: []string{"routers"}, Release: "ziti-2.1.0"}}
	}
}

// drawTimeline adds up to 12 random directives to p, and the time that the run gets to settle after them.
func drawTimeline(t *rapid.T, p *plan.Plan) {
	at := sim.Time(0)
	for range drawInt(t, 0, 12, "steps") {
		at += sim.Time(drawInt(t, 0, int(sim.Minute), "gap"))
		p.Steps = append(p.Steps, Step(t, p, at))
	}
	p.Settle = drawSpan(t, "settle")
	if rapid.Bool().Draw(t, "late") {
		p.SettleAt = at + 1
	}
}

// drawExpectations adds to p an expected result in every algorithm for about a quarter of the properties.
func drawExpectations(t *rapid.T, p *plan.Plan) {
	for _, property := range checker.Properties() {
		if drawInt(t, 0, 3, "expect") == 0 {
			e := plan.Expectation{Property: property.Name}
			for _, a := range model.Algorithms() {
				e.Lines = append(e.Lines, plan.Line{Algorithm: a.Name, Text: "holds     churn 0.0"})
			}
			p.Expect = append(p.Expect, e)
		}
	}
}

// drawInt picks a number from low to high, inclusive.
func drawInt(t *rapid.T, low, high int, label string) int {
	return rapid.IntRange(low, high).Draw(t, label)
}

// drawSpan picks a positive duration of at most an hour.
func drawSpan(t *rapid.T, label string) sim.Duration {
	return sim.Duration(drawInt(t, 1, int(sim.Hour), label))
}

// drawNodes picks a random subset of the scenario's nodes whose names begin with prefix. If the subset is empty,
// it returns the name of a fitting group instead, such as "routers", so that the result is never empty.
func drawNodes(t *rapid.T, p *plan.Plan, prefix string) []string {
	names := []string{}
	for _, name := range p.Names().Nodes[1:] {
		if strings.HasPrefix(name, prefix) && rapid.Bool().Draw(t, name) {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		return names
	}
	return []string{groupByPrefix[prefix]}
}

// groupByPrefix names a group of nodes for each prefix that drawNodes accepts.
var groupByPrefix = map[string]string{"rtr": "routers", "ctl": "leader", "sdk": "sdks", "": "all"}

// Step generates a random directive at time at that is valid in p. It fills in the placeholders of a directive's
// usage text and parses the result, so that the usage is tested too.
func Step(t *rapid.T, p *plan.Plan, at sim.Time) plan.Directive {
	usage := rapid.SampledFrom(applicableUsages(p)).Draw(t, "usage")
	line := ""
	for _, word := range strings.Fields(usage) {
		if optional := strings.HasPrefix(word, "["); optional {
			word = strings.Trim(word, "[]")
			if omit := rapid.Bool().Draw(t, word); omit {
				continue
			}
		}
		line += " " + fillPlaceholder(t, p, at, word)
	}

	// Parse the directive as part of a scenario that has p's header and no other step.
	head := *p
	head.Steps, head.SettleAt, head.Expect = nil, 0, nil
	text, _, _ := strings.Cut(head.String(), "\nsettle ")
	parsed, err := plan.Parse("drawn", text+"\n"+sim.Duration(at).String()+line+"\nsettle 1m\n")
	if err != nil {
		t.Fatalf("written as its usage says, it is not read: %v", err)
	}
	return parsed.Steps[0]
}

// applicableUsages returns the usage texts, without their leading TIME, of the timed directives for which p has the
// necessary nodes and services.
func applicableUsages(p *plan.Plan) []string {
	var usages []string
	for _, d := range plan.Directives() {
		_, usage, timed := strings.Cut(d.Usage, "TIME ")
		lacksService := strings.Contains(usage, "SERVICE") && (len(p.Services) == 0 || p.Services[0].Count != 0)
		lacksSDKs := strings.Contains(usage, "SDKS") && len(p.SDKs) == 0
		lacksSecondRouter := strings.Contains(usage, "ROUTER->ROUTER") && p.Routers <= 1
		applicable := !lacksService && !lacksSDKs && !lacksSecondRouter
		if timed && !d.Head && applicable {
			usages = append(usages, strings.Split(usage, " or ")...)
		}
	}
	return usages
}

// fillPlaceholder returns a word of a usage text with its placeholders, such as NODES or for=SPAN, replaced by values
// that are valid in p for a directive at time at. A word without placeholders is unchanged.
func fillPlaceholder(t *rapid.T, p *plan.Plan, at sim.Time, word string) string {
	draw := func(high int, label string) int { return rapid.IntRange(1, high).Draw(t, label) }
	span := func() string { return (sim.Second + sim.Duration(draw(int(sim.Hour), "span"))).String() }
	key, value, isOption := strings.Cut(word, "=")
	switch {
	case isOption && value == "N":
		return key + "=" + strconv.Itoa(draw(99, key))
	case isOption && strings.HasSuffix(value, "SPAN"):
		return key + "=" + span()
	case isOption && value == "TIME":
		return key + "=" + sim.Duration(at.Add(sim.Duration(draw(int(sim.Minute), key)))).String()
	case word == "SERVICE":
		return p.Services[0].Name
	case word == "N":
		return strconv.Itoa(draw(99, "number"))
	case strings.Contains(word, "|") && word != "|":
		return rapid.SampledFrom(strings.Split(word, "|")).Draw(t, "switch")
	case word == "RELEASE":
		return "ziti-1.8.0"
	case word == "NODES":
		return strings.Join(drawNodes(t, p, ""), ",")
	case word == "CTLS":
		return strings.Join(drawNodes(t, p, "ctl"), ",")
	case word == "ROUTERS" || word == "HOSTS":
		return strings.Join(drawNodes(t, p, "rtr"), ",")
	case word == "SDKS":
		return strings.Join(drawNodes(t, p, "sdk"), ",")
	}
	// Links, partitions and single controllers get fixed examples.
	return strings.NewReplacer(
		"ROUTER->ROUTER", fmt.Sprint("rtr1->rtr", p.Routers),
		"ROUTERS->CTLS", "routers->leader",
		"CTL", "ctl1",
		"A->B[,C<->D]", "ctl1->rtr1,routers<->leader",
		"A->B", "routers->ctl1",
		"A<->B", "rtr1<->controllers",
		"A,B", "ctl1",
		"C", "controllers,rtr1",
	).Replace(word)
}

// WithHiddenBugs returns a function that runs a release as if its source had the bugs: neither its name nor attribution
// knows of them.
func WithHiddenBugs(bugs model.Switches) func(*plan.Plan, play.Options) (*play.Outcome, error) {
	return func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		innocent := o.Algorithm
		for _, bug := range bugs.List() {
			o.Algorithm.Release = bug.(model.Bug).Info().Releases[0] // The release that runs need not offer the switch.
			var err error
			if o.Algorithm, err = o.Algorithm.Variant(model.SwitchesOf(bug)); err != nil {
				return nil, err
			}
		}
		o.Algorithm.Release, o.Algorithm.Name = innocent.Release, innocent.Name
		out, err := play.Run(p, o)
		if err == nil {
			out.Algorithm = innocent
		}
		return out, err
	}
}
