package realcode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/checker/verdict"
	"gyre/harness"
	"gyre/internal/gosim/program"
	"gyre/internal/parallel"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Search looks for stories in which the real code fails and the model does not, or in which one of the two lacks a
// terminator in the end. It draws stories from seeds.
type Search struct {
	Ziti    Program
	Model   play.Options
	First   sim.Seed
	Count   uint64        // of seeds; 0 is no limit
	For     time.Duration // how long to play stories; 0 is no limit
	Shrink  time.Duration // how long to make one smaller
	Workers int
	Known   []string // kinds of failures that are only counted

	Played func(Tally)
	Found  func(*Finding) (more bool, err error) // may end the search

	play func(p *plan.Plan) (*Pair, error) // tests have another one

	mutex sync.Mutex // guards the tally and the callbacks
	tally Tally
}

// Tally says how far a search is.
type Tally struct {
	Stories int
	Virtual sim.Duration
	Again   int // stories that fail in a way that is known
	Shrinks int // plays to make stories smaller
}

// Finding is a story in which the two worlds differ.
type Finding struct {
	Story *plan.Plan // shrunk
	Fails Failure
	From  int // directives before shrinking
	Plays int // for shrinking
}

// Failure says what went wrong.
type Failure struct {
	Kind     string // is the same for failures that probably have the same cause
	Property string
	Text     string
}

// A kind leaves out numbers. Of a log line it keeps only the message, and of the functions in which a program was stuck
// only the first.
var (
	numbers = regexp.MustCompile(`0x[0-9a-f]+|[0-9]+`)
	message = regexp.MustCompile(`\{.*"msg":"([^"]*)".*`)
	inner   = regexp.MustCompile(`, in .*` + program.CalledFrom)
)

// Fails returns the worst failure of the code that the model does not show, or else a terminator that only one of the
// two has in the end. The kind is empty if there is none.
func (p *Pair) Fails() Failure {
	if v := p.Code.Violation; v != nil {
		kind := inner.ReplaceAllString(message.ReplaceAllString(v.Text, "$1"), ", in ")
		kind = numbers.ReplaceAllString(kind, "N")
		return Failure{v.Property + ": " + kind, v.Property, v.String()}
	}
	shown := func(property string) bool {
		return slices.ContainsFunc(p.Model.Found, func(f oscillation.Finding) bool {
			return f.Verdict.Property == property && f.Verdict.Status == verdict.Violated
		})
	}
	for _, s := range p.Code.Wrong() {
		if s.Status == verdict.Violated && !shown(s.Property) {
			return Failure{s.Property, s.Property, s.String()}
		}
	}
	if s := p.left(); s != nil {
		return Failure{s.Property, "same-terminators", s.String()}
	}
	return Failure{}
}

// atRest is how long nothing may have happened to a terminator before it is compared.
const atRest = sim.Minute

// left returns the first terminator that only one of the two worlds has when the run of the code ends.
func (p *Pair) left() *Story {
	end := zero.Add(time.Duration(p.Code.Virtual) * time.Microsecond)
	for _, s := range Differences(p.Model, p.Code.World) {
		model, still := rows(p.Model.changes[s.Place], end)
		code, quiet := rows(p.Code.changes[s.Place], end)
		if still && quiet && (model > 0) != (code > 0) {
			s.Property = "only the model has the terminator"
			if code > 0 {
				s.Property = "only the code has the terminator"
			}
			return &s
		}
	}
	return nil
}

// rows returns how many terminators are left, and whether the last change is long ago.
func rows(changes []change, end time.Time) (n int, still bool) {
	for _, c := range changes {
		switch {
		case c.at.After(end): // real code is not played so long
			return n, true
		case end.Sub(c.at) < time.Duration(atRest)*time.Microsecond:
			return n, false
		case c.kind == eventlog.Created:
			n++
		default:
			n--
		}
	}
	return n, true
}

// drawn are the stories of a search: small ones, because each process takes its share of a real computer.
var drawn = generate.Config{Controllers: 3, Routers: 2, Services: 4, OneRelease: true}

// alike is how many successive seeds share a cluster, because making one takes longer than playing a story.
const alike = 20

// draw returns the story of a seed, without what only the model has.
func (s *Search) draw(seed sim.Seed) *plan.Plan {
	config := drawn
	for verb, act := range acts() {
		if act.why != "" {
			config.Without = append(config.Without, verb)
		}
	}
	slices.Sort(config.Without)
	config.Cluster = max(1, seed-seed%alike)
	p := generate.Plan(seed, config)
	p.Settings = slices.DeleteFunc(p.Settings, func(s plan.Setting) bool { return !shared(s) })
	return p
}

// Run plays stories, and shrinks those that fail in a new way.
func (s *Search) Run(ctx context.Context) error {
	if s.play == nil {
		s.play = s.playReal
	}
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	timed, cancel := ctx, context.CancelFunc(func() {})
	if s.For > 0 {
		timed, cancel = context.WithTimeout(ctx, s.For)
	}
	defer cancel()
	known := slices.Clone(s.Known)
	s.tally = Tally{}
	h := harness.Hunt[told]{Count: s.Count, Play: s.tell}
	h.Take = func(_ uint64, r told) (more bool) {
		switch limit := (sim.Limit{}); {
		case r.Pair == nil && r.err == nil || errors.As(r.err, &limit): // no verdict
			return true
		case r.err != nil:
			end(fmt.Errorf("seed %s: %w", r.story.Seed, r.err))
			return false
		}
		fails := r.Fails()
		again := slices.Contains(known, fails.Kind)
		s.count(func(t *Tally) {
			t.Stories++
			t.Virtual += r.Code.Virtual
			if again {
				t.Again++
			}
		})
		if fails.Kind != "" && !again {
			known = append(known, fails.Kind)
			h.After(func() { s.found(ctx, end, r.story, fails) }, func() {
				if ctx.Err() != nil {
					h.Stop()
				}
			})
		}
		return true
	}
	parallel.Run(timed, &h, s.Workers)
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// told is a story that was played. It has no pair if the code cannot play such a story.
type told struct {
	*Pair
	story *plan.Plan
	err   error
}

// tell plays the story of a seed.
func (s *Search) tell(n uint64) told {
	p := s.draw(s.First + sim.Seed(n))
	if Plays(p) != nil {
		return told{story: p}
	}
	both, err := s.play(p)
	return told{both, p, err}
}

// count changes the tally, and shows it.
func (s *Search) count(change func(t *Tally)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	change(&s.tally)
	s.Played(s.tally)
}

// found makes a story smaller that fails in a new way, and reports it.
func (s *Search) found(ctx context.Context, end context.CancelCauseFunc, p *plan.Plan, fails Failure) {
	f := s.shrink(ctx, p, fails)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if more, err := s.Found(f); err != nil || !more {
		end(err)
	}
}

func (s *Search) playReal(p *plan.Plan) (*Pair, error) {
	dir, err := os.MkdirTemp("", "gyre-code")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	return Play(p, s.Model, s.Ziti, dir)
}

// shrink looks for a smaller story that fails in the same way.
func (s *Search) shrink(ctx context.Context, p *plan.Plan, fails Failure) *Finding {
	found, end := &Finding{Fails: fails, From: len(p.Steps)}, time.Now().Add(s.Shrink)
	search := harness.Search[*plan.Plan]{
		Best: p, Clone: (*plan.Plan).Clone, Steps: func(p *plan.Plan) *[]harness.Directive { return &p.Steps },
		Over: func() bool { return time.Now().After(end) || ctx.Err() != nil },
		Fails: func(p *plan.Plan) (*plan.Plan, bool) {
			s.count(func(t *Tally) { t.Shrinks++ })
			found.Plays++
			both, err := s.play(p)
			if err != nil || both.Fails().Kind != fails.Kind {
				return nil, false
			}
			found.Fails = both.Fails()
			return p, true
		},
	}
	search.DropSteps()
	search.Drop(func(p *plan.Plan) int { return len(p.Links) }, func(p *plan.Plan, from, to int) {
		p.Links = slices.Delete(p.Links, from, to)
	})
	search.Drop(func(p *plan.Plan) int { return len(p.Services) - 1 }, func(p *plan.Plan, from, to int) {
		p.Services = slices.Delete(p.Services, from, to)
	})
	search.Numbers(harness.Roundings)
	found.Story = search.Best
	found.Story.Story = []string{cmp.Or(found.Story.Name, "found") + ": " + found.Fails.Text, kindIs + fails.Kind}
	return found
}

// kindIs begins the line of a saved story that says how it fails.
const kindIs = "Kind: "

// Save writes the story of a finding to a folder, and returns the path.
func (f *Finding) Save(dir string) (string, error) {
	path := filepath.Join(dir, "code-"+f.Story.Seed.String()+".txt")
	return path, errors.Join(os.MkdirAll(dir, 0o777), safefile.Replace(path, f.Story.String()))
}

// Kinds returns the kinds of the findings that are in a folder.
func Kinds(dir string) (kinds []string, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "code-*.txt"))
	for _, file := range files {
		text, wrong := os.ReadFile(file)
		err = errors.Join(err, wrong)
		for line := range strings.Lines(string(text)) {
			if kind, ok := strings.CutPrefix(line, "# "+kindIs); ok {
				kinds = append(kinds, strings.TrimSpace(kind))
			}
		}
	}
	return kinds, err
}
