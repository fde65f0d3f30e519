package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

// Plan is the scenario of one run: faults and operations, and their times. It can be printed, edited as text, and
// rerun with Replay. The syntax is that of Gyre's scenario files, with the hosts and operations of the test.
type Plan struct {
	Seed    sim.Seed
	Jitter  sim.Duration        // maximum extra delay of a message
	Shuffle bool                // events at the same time happen in random order
	Steps   []harness.Directive // in order of time
}

// String formats the plan as text that Replay accepts.
func (p *Plan) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %s\n", p.Seed)
	if p.Jitter > 0 {
		fmt.Fprintf(&b, "jitter %s\n", p.Jitter)
	}
	if p.Shuffle {
		b.WriteString("shuffle\n")
	}
	for i := range p.Steps {
		d := &p.Steps[i]
		usage := opUsage(d.Verb)
		if k, ok := findFault(d.Verb); ok {
			usage = k.Usage
		}
		fmt.Fprintf(&b, "%-8s %s\n", d.At, usage.Print(d))
	}
	return b.String()
}

func (p *Plan) clone() *Plan {
	c := *p
	c.Steps = slices.Clone(p.Steps)
	for i := range c.Steps {
		c.Steps[i].Nodes, c.Steps[i].Pairs = slices.Clone(c.Steps[i].Nodes), slices.Clone(c.Steps[i].Pairs)
	}
	return &c
}

// sort puts the directives in order of time.
func (p *Plan) sort() {
	slices.SortStableFunc(p.Steps, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
}

// opUsage returns the usage of a user's operation.
func opUsage(name string) harness.Usage { return harness.Usage("TIME " + name + " N") }

// usageLookup returns the syntax of a directive, and the exclusive upper bound of its number (0 is no limit).
type usageLookup func(verb string) (u harness.Usage, below int, err error)

// readPlan parses a plan and validates it against the hosts and operations of a world. The error names the line
// and the mistake.
func readPlan[M sim.Canonical](text string, b *Bed[M]) (*Plan, error) {
	return parsePlanText(text, func(verb string) (harness.Usage, int, error) {
		rows := b.directives()
		have := make([]string, len(rows))
		for i := range rows {
			have[i] = rows[i].Usage.Verb()
			if have[i] == verb {
				// The bound on the argument applies to operations only, and is 0 for a fault.
				o, _ := b.findOp(verb)
				return rows[i].Usage, o.below, nil
			}
		}
		return "", 0, fmt.Errorf("unknown directive (have %s)", strings.Join(have, ", "))
	}, b.hostNames())
}

// parsePlanText parses a plan line by line and sorts its directives by time. find resolves verbs, and nouns
// validates host names.
func parsePlanText(text string, find usageLookup, nouns harness.Nouns) (*Plan, error) {
	p := &Plan{}
	n := 0
	for line := range strings.Lines(text) {
		n++
		line, _, _ = strings.Cut(line, "#")
		if words := harness.Words(line); len(words) > 0 {
			if err := p.parseLine(words, find, nouns); err != nil {
				return nil, fmt.Errorf("plan:%d: %w", n, err)
			}
		}
	}
	p.sort()
	return p, nil
}

// parseLine parses the words of one non-empty line into p: a seed, jitter or shuffle setting, or a timed
// directive.
func (p *Plan) parseLine(words []string, find usageLookup, nouns harness.Nouns) (err error) {
	switch {
	case words[0] == "seed" && len(words) == 2:
		p.Seed, err = sim.ParseSeed(words[1])
		return err
	case words[0] == "jitter" && len(words) == 2:
		p.Jitter, err = sim.ParseDuration(words[1])
		return err
	case words[0] == "shuffle" && len(words) == 1:
		p.Shuffle = true
		return nil
	}
	at, err := sim.ParseDuration(words[0])
	switch {
	case err != nil:
		return fmt.Errorf("%q is neither seed, jitter, shuffle nor a time: %w", words[0], err)
	case len(words) < 2:
		return fmt.Errorf("a directive is missing after %s", words[0])
	}
	d := harness.Directive{At: sim.Time(at), Verb: words[1]}
	// The second result is the exclusive bound on an operation's argument, or 0 for a fault.
	usage, below, err := find(d.Verb)
	if err == nil {
		err = usage.Read(&d, words[2:], nouns)
	}
	if err == nil && below > 0 && d.Count >= below {
		err = fmt.Errorf("%d is too large (it takes numbers below %d)", d.Count, below)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", d.Verb, err)
	}
	p.Steps = append(p.Steps, d)
	return nil
}

// ParsePlan parses a plan without a world to check it against. It accepts any host name, and treats any unknown
// directive as an operation. To run a plan, pass its text to Replay, which also rejects unknown hosts and operations.
func ParsePlan(text string) (*Plan, error) {
	return parsePlanText(text, func(verb string) (harness.Usage, int, error) {
		if k, ok := findFault(verb); ok {
			return k.Usage, 0, nil
		}
		return opUsage(verb), 0, nil
	}, anyHost{})
}

// anyHost implements harness.Nouns for a world that is not known yet.
type anyHost struct{}

func (anyHost) Wrong(string, string) string { return "" }

func (anyHost) Several(string) bool { return false }
