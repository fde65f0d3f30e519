package sweep

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/ziti/study/matrix"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Schema names the format of the file.
const Schema = "gyre.sweep/1"

// Map has the maps of all releases, as the file has them. Two sweeps with the same head give the same points.
type Map struct {
	Head
	Points []PointResult

	plans     map[[2]string]*plan.Plan
	options   []play.Options
	firstSeed sim.Seed
	file      *os.File // receives each point as it finishes; nil without --output
}

// Head is the first line of a sweep file and identifies the sweep.
type Head struct {
	Schema     string   `json:"schema"`
	Gyre       string   `json:"gyre"` // the version that made it
	Scenario   string   `json:"scenario"`
	Text       string   `json:"text"` // of the scenario
	Algorithms []string `json:"algorithms"`
	Labels     []string `json:"labels,omitempty"` // of Algorithms, if the user has named a version of OpenZiti
	First      string   `json:"first_seed"`
	Seeds      int      `json:"seeds"`
	X          Axis     `json:"x"`
	Y          Axis     `json:"y"`
}

// Names returns the names of the models or versions, as the user has written them.
func (h *Head) Names() []string {
	if len(h.Labels) == len(h.Algorithms) {
		return h.Labels
	}
	return h.Algorithms
}

// A PointResult counts, by property, the seeds with which one release fails at one point of the map.
type PointResult struct {
	Algorithm string         `json:"algorithm"`
	X         string         `json:"x"`
	Y         string         `json:"y"`
	Violated  map[string]int `json:"violated"`
	Unknown   int            `json:"unknown"`

	err error
}

// New prepares a sweep without running anything. A sweep runs the scenario p on a grid of values of two parameters, to
// show where it fails. head gives these parameters (the axes) and the number of seeds per point. all has the run
// options for each modeled release, and must not be empty; releases that cannot run p are skipped. settings lists the
// names of all settings, which are valid axes.
func New(p *plan.Plan, head Head, all []play.Options, settings []string) (*Map, error) {
	s := &Map{Head: head, plans: map[[2]string]*plan.Plan{}, firstSeed: 1}
	s.Schema, s.Gyre, s.Scenario = Schema, cli.Version(), p.Name
	if all[0].Seed != nil {
		s.firstSeed = *all[0].Seed
	}
	s.First = s.firstSeed.String()
	for _, o := range all {
		if canRun := p.Plays(o.Algorithm) == nil; canRun {
			o.Set, o.NoDigest = nil, true
			s.options = append(s.options, o)
			s.Algorithms, s.Labels = append(s.Algorithms, o.Algorithm.Name), append(s.Labels, o.Algorithm.FullName())
		}
	}
	if slices.Equal(s.Labels, s.Algorithms) {
		s.Labels = nil
	}
	if len(s.options) == 0 {
		// No release can run the scenario. Report why the first one cannot.
		return nil, cli.Usage("%w", p.Plays(all[0].Algorithm))
	}
	return s, s.buildPlans(p, settings)
}

// Close closes the output file.
func (s *Map) Close() { _ = s.file.Close() } // each point was written at once

// buildPlans checks that each of the sweep's two axes names a setting or an option of the scenario p. It then stores in
// s.plans a copy of p for every pair of values. The y axis is optional.
func (s *Map) buildPlans(p *plan.Plan, settings []string) error {
	if s.X.Name == s.Y.Name {
		return cli.Usage("--x and --y both vary %s: name two different parameters", s.X.Name)
	}
	known := append(settings, p.Options()...)
	for _, a := range []Axis{s.X, s.Y} {
		if a.Name != "" && !slices.Contains(known, a.Name) {
			return cli.Usage("%q is not a setting, and no line of the scenario has the option %s=%s", a.Name, a.Name,
				cli.Near(a.Name, known, "settings: gyre list settings; options: "+strings.Join(p.Options(), ", ")))
		}
	}
	for _, y := range s.Y.Values {
		row, err := p, error(nil)
		if s.Y.Name != "" {
			if row, err = p.With(s.Y.Name, y); err != nil {
				return cli.Usage("--y %s=%s: %w", s.Y.Name, y, err)
			}
		}
		for _, x := range s.X.Values {
			if s.plans[[2]string{x, y}], err = row.With(s.X.Name, x); err != nil {
				return cli.Usage("--x %s=%s: %w", s.X.Name, x, err)
			}
		}
	}
	return nil
}

// Run runs the scenario at points of the parameter grid, reusing saved points and appending new ones to the output
// file. It returns for each point a letter that says which kind of failure occurs there; a skipped point gets that
// of the nearest evaluated grid point. If ctx is canceled, it returns the results so far.
func (s *Map) Run(ctx context.Context, progress *cli.Live) (map[Point]byte, error) {
	saved := s.resultsByKey()
	var firstErr error
	evaluateBatch := func(points []Point, record func(Point, byte)) bool {
		evaluate := func(i int) *PointResult {
			if result := saved[s.keyOf(points[i])]; result != nil || ctx.Err() != nil {
				return result
			}
			return s.runAndSavePoint(points[i])
		}
		done := 0
		for result := range parallel.Each(len(points), evaluate) {
			if interrupted := result == nil; interrupted {
				return false
			}
			if result.err != nil {
				firstErr = result.err
				return false
			}
			if isNew := saved[result.key()] == nil; isNew {
				s.Points = append(s.Points, *result)
			}
			record(points[done], result.mark(s.Seeds))
			done++
			progress.Show(func() string {
				return fmt.Sprintf("%s  %s run  %s  %s=%s %s=%s", cli.Bar(float64(done)/float64(len(points))),
					cli.Plural(len(s.Points), "point"), result.Algorithm, s.X.Name, result.X, s.Y.Name, result.Y)
			})
		}
		return true
	}
	marks := Explore(len(s.Algorithms), len(s.X.Values), len(s.Y.Values), evaluateBatch)
	progress.Clear()
	return marks, firstErr
}

// A pointKey identifies a point by its algorithm and parameter values, as the file does.
type pointKey struct{ algorithm, x, y string }

func (p *PointResult) key() pointKey { return pointKey{p.Algorithm, p.X, p.Y} }

func (s *Map) keyOf(p Point) pointKey {
	return pointKey{s.Algorithms[p.Map], s.X.Values[p.X], s.Y.Values[p.Y]}
}

// resultsByKey returns a copy of the points that have run.
func (s *Map) resultsByKey() map[pointKey]*PointResult {
	results := map[pointKey]*PointResult{}
	for _, p := range s.Points {
		results[p.key()] = &p
	}
	return results
}

func (s *Map) runAndSavePoint(at Point) *PointResult {
	result := s.runPoint(at)
	if s.file != nil && result.err == nil {
		_, result.err = s.file.WriteString(s.jsonLine(result))
	}
	return result
}

// runPoint runs the scenario at one point of the sweep (a release and a value on each axis) with every seed, and counts
// the violations by property. An error is returned in the result.
func (s *Map) runPoint(at Point) *PointResult {
	options := s.options[at.Map]
	result := &PointResult{Algorithm: options.Algorithm.Name, X: s.X.Values[at.X], Y: s.Y.Values[at.Y]}
	var tally matrix.Votes
	for i := range s.Seeds {
		seed := s.firstSeed + sim.Seed(i)
		options.Seed = &seed
		d, err := matrix.Judge(s.plans[[2]string{result.X, result.Y}], options)
		if err != nil {
			result.err = fmt.Errorf("%s=%s %s=%s: %w", s.X.Name, result.X, s.Y.Name, result.Y, err)
			return result
		}
		tally.Add(d)
	}
	result.Violated, result.Unknown = tally.Violated, tally.Unknown
	return result
}

// A legendEntry describes one letter of the map.
type legendEntry struct {
	mark  verdict.Mark
	color string
	class string // of the fields on the page
	text  string
}

func legendEntries() []legendEntry {
	return []legendEntry{
		{verdict.Spins, cli.BoldRed, "spin", "spins: creates and deletes over and over"},
		{verdict.Storms, cli.BoldMagenta, "storm", "storms: repeats requests in vain"},
		{verdict.Behind, cli.Yellow, "behind", "stays behind: terminators are missing, left over or wrong"},
		{verdict.Unreachable, cli.BoldYellow, "dark", "clients cannot reach a service"},
		{verdict.Other, cli.Cyan, "other", "violates something else"},
	}
}

// mark returns the letter for a point's most frequent violation: upper case if all seeds violate the property,
// lower case if only some do. It is '.' if everything holds and '?' if a verdict is unknown.
func (p *PointResult) mark(seeds int) byte {
	worst := (&matrix.Votes{Violated: p.Violated}).MostViolated()
	mark := byte(verdict.About(worst).Mark)
	switch {
	case worst == "" && p.Unknown > 0:
		return markUnknown
	case worst == "":
		return markHolds
	case p.Violated[worst] < seeds:
		return lowerCase(mark)
	default:
		return mark
	}
}

// The marks of points without a violation.
const (
	markHolds   = '.'
	markUnknown = '?'
)

func lowerCase(mark byte) byte { return byte(unicode.ToLower(rune(mark))) }

func failsWithSomeSeeds(mark byte) bool { return unicode.IsLower(rune(mark)) }
