package catalogue

import (
	"cmp"
	_ "embed" // for open.yaml
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"

	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/zitibase/facts"
	"gyre/scenarios"
	"gyre/scenarios/plan"
)

// An OpenBug is a bug that the newest version of OpenZiti had when it was documented. It keeps its entry once it is
// fixed, because older versions have it. Its texts are Markdown for OpenZiti's maintainers.
type OpenBug struct {
	Name string
	// Formerly has the numbers that stood for this bug before it got its own. They still do: see Covers.
	Formerly []string
	// FixedAfter is set if OpenZiti has fixed the bug. It is a commit of ziti that has the bug, and that Source cites. The
	// first of Facts has the versions with the fix.
	FixedAfter string `yaml:"fixed-after"`

	Title         string
	Symptom       string // what a user sees
	Deliberate    string // the purpose, if this is a design with a cost and no mistake
	Preconditions []string
	ManualDelete  bool `yaml:"manual-delete"` // it does harm only after an operator has deleted a terminator
	Source        []Lines

	// Facts are the rows of package facts that have the affected versions, each with the part of OpenZiti that it is
	// of, if there are several. Bugs that came with the same commit share a row.
	Facts    []struct{ ID, Of string }
	Versions string // a remark on them

	Scenario string // a path in the repository
	// Shows is the property that the scenario violates, or else the cost of gyre compare that the bug raises.
	Shows   string
	FixedBy string `yaml:"fixed-by"` // the bug whose fix removes this one, if it has none of its own
	// NotShown says why the scenario does not demonstrate the bug, if Shows is empty.
	NotShown string `yaml:"not-shown"`
	// Undrawn describes a deciding step that the diagram lacks, because it sends no message.
	Undrawn string
	// TraceLines selects the lines of the trace that show the symptom, if neither a verdict nor a cost does.
	TraceLines string `yaml:"trace-lines"`
	// RealCode is set if the scenario shows the bug in OpenZiti's own code (gyre run --code), and not in the model.
	RealCode bool `yaml:"real-code"`

	Steps string // how to try it on a real cluster
	Seen  string // what a real cluster did; empty if it was not tried
	// Unconfirmed is set if that trial has not shown the bug.
	Unconfirmed bool

	Fix      string // in OpenZiti's terms, and its own once it has one; the model's table of switches has a line too
	Drawback string
	Upstream []string // what OpenZiti's issues, commits and comments say; empty if nobody has looked

	Withdrawn string // why it is no bug of OpenZiti after all
}

// Lines are lines of OpenZiti's source that decide a bug.
type Lines struct {
	At   string // repository/path:first-last
	What string

	Repository, Commit, Path string `yaml:"-"`
	First, Last              int    `yaml:"-"`
}

// Permalink returns the address of the lines at the commit that was read.
func (l Lines) Permalink() string {
	return fmt.Sprintf("https://github.com/openziti/%s/blob/%s/%s#L%d-L%d", l.Repository, l.Commit, l.Path, l.First,
		l.Last)
}

// FixName returns the name of the switch that removes the bug.
func (b *OpenBug) FixName() string { return cmp.Or(b.FixedBy, b.Name) }

// IsOpen reports whether the newest version of OpenZiti has the bug.
func (b *OpenBug) IsOpen() bool { return b.Withdrawn == "" && !b.IsFixed() }

// IsFixed reports whether OpenZiti has fixed the bug.
func (b *OpenBug) IsFixed() bool { return b.FixedAfter != "" }

// FixedIn returns the first version with the fix in each release line, as in "v2.0.9, v2.1.0-pre3".
func (b *OpenBug) FixedIn() string {
	if !b.IsFixed() {
		return ""
	}
	return strings.Join(facts.Of(b.Facts[0].ID).Fixed, ", ")
}

// LastVersion returns the newest version of OpenZiti that has the bug, in which it is demonstrated.
func (b *OpenBug) LastVersion() string {
	if b.IsFixed() {
		if ranges := facts.Of(b.Facts[0].ID).Ranges; ranges != nil {
			return strings.TrimPrefix(ranges[len(ranges)-1].Last, "v")
		}
	}
	return strings.TrimPrefix(facts.Read("ziti").Newest, "v")
}

// Parts returns the bugs that were split off this one.
func (b *OpenBug) Parts() (parts []*OpenBug) {
	for _, other := range OpenBugs().Bugs {
		if slices.Contains(other.Formerly, b.Name) {
			parts = append(parts, other)
		}
	}
	return parts
}

// Covers reports whether a number stands for the bug with a name: it is that name, or the bug was split off it. So what
// a user has said about S11 holds for S64 too, but not the other way round.
func Covers(number, name string) bool {
	return number == name || slices.ContainsFunc(OpenBugs().Bugs, func(b *OpenBug) bool {
		return b.Name == name && slices.Contains(b.Formerly, number)
	})
}

// Plan returns the bug's scenario.
func (b *OpenBug) Plan() (*plan.Plan, error) {
	text, ok := scenarios.AtPath(b.Scenario)
	if !ok {
		return nil, fmt.Errorf("%s: there is no scenario %s", b.Name, b.Scenario)
	}
	return plan.Parse(b.Scenario, text)
}

// Command returns the command that runs the bug's scenario.
func (b *OpenBug) Command() string {
	if b.RealCode {
		return "gyre run " + b.Scenario + " --code CHECKOUT"
	}
	if b.TraceLines != "" {
		return "gyre trace " + b.Scenario + " -a " + b.LastVersion() + " --grep " + b.TraceLines
	}
	command := "gyre run " + b.Scenario + " -a " + b.LastVersion()
	if compare.CostNamed(b.Shows) != nil { // The verdict is the same with and without the fix.
		command += " --measure"
	}
	return command
}

// Open is the content of open.yaml.
type Open struct {
	Commits map[string]string // that were read, by repository
	// Harmless has the weaknesses whose scenarios, in scenarios/suspects/scenes, have shown no harm.
	Harmless []string
	Bugs     []*OpenBug
}

//go:embed open.yaml
var openYAML string

// OpenBugs returns the catalogue, including its fixed and withdrawn entries, which the caller must not change.
var OpenBugs = sync.OnceValue(func() *Open {
	open, err := parseOpen(openYAML)
	if err != nil {
		panic("open.yaml: " + err.Error()) // The file is part of the program.
	}
	return open
})

var linesSyntax = regexp.MustCompile(`^([\w-]+)/(\S+):(\d+)-(\d+)$`)

func parseOpen(text string) (*Open, error) {
	var open Open
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(&open); err != nil {
		return nil, err
	}
	for _, bug := range open.Bugs {
		if bug.IsFixed() && bug.Facts == nil {
			return nil, fmt.Errorf("%s is fixed, and needs facts that say in which versions", bug.Name)
		}
		for i := range bug.Source {
			l := &bug.Source[i]
			m := linesSyntax.FindStringSubmatch(l.At)
			if m == nil {
				return nil, fmt.Errorf("%s: %q is not of the form repository/path:first-last", bug.Name, l.At)
			}
			l.Repository, l.Commit, l.Path = m[1], open.Commits[m[1]], m[2]
			if bug.IsFixed() && l.Repository == "ziti" {
				l.Commit = bug.FixedAfter
			}
			l.First, _ = strconv.Atoi(m[3]) // An overflow fails the check of the range.
			l.Last, _ = strconv.Atoi(m[4])
			const commitLength, maxLines = 40, 50
			if len(l.Commit) != commitLength {
				return nil, fmt.Errorf("%s: commits has no full commit for %s", bug.Name, l.Repository)
			}
			if l.First < 1 || l.Last < l.First || l.Last-l.First >= maxLines {
				return nil, fmt.Errorf("%s: %s is not a range of 1 to %d lines", bug.Name, l.At, maxLines)
			}
		}
	}
	return &open, nil
}

// FindOpenBug returns the entry with a name, or else the one that formerly had it. Case does not matter, and S3 means
// S03.
func FindOpenBug(name string) (*OpenBug, error) {
	if len(name) == len("S3") {
		name = name[:1] + "0" + name[1:]
	}
	bugs := OpenBugs().Bugs
	isName := func(s string) bool { return strings.EqualFold(s, name) }
	if i := slices.IndexFunc(bugs, func(b *OpenBug) bool { return isName(b.Name) }); i >= 0 {
		return bugs[i], nil
	}
	if i := slices.IndexFunc(bugs, func(b *OpenBug) bool { return slices.ContainsFunc(b.Formerly, isName) }); i >= 0 {
		return bugs[i], nil
	}
	for _, harmless := range OpenBugs().Harmless {
		if isName(harmless) {
			return nil, fmt.Errorf("there is nothing to report: %s has done no harm in scenarios/suspects/scenes/%[1]s.txt",
				harmless)
		}
	}
	return nil, fmt.Errorf("%s is not in the catalogue of open bugs (all: gyre list suspects; history: gyre list bugs)",
		name)
}
