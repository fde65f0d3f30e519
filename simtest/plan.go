package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/sim"
)

// Plan is the scenario of one run: faults and operations, and their times. It can be printed, edited as text, and
// rerun with Replay. The syntax is that of Gyre's scenario files, with the hosts and operations of the test.
type Plan struct {
	Seed    sim.Seed
	Jitter  sim.Duration        // maximum extra delay of a message
	Shuffle bool                // events at the same time happen in random order
	Steps   []harness.Directive // in order of time

	neverHeals bool // the faults without a duration last, and only the Stable checks apply
	rules      stableRules
	holdsLoops bool // of a file without feedbackRules: a timer whose edits cause each other counts as a user
}

const neverHealLine = "never heal"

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
	if p.neverHeals {
		b.WriteString(neverHealLine + "\n")
	}
	for i := range p.Steps {
		d := &p.Steps[i]
		// A step is a fault or one of the test's own operations. A test may name an operation "lose", like the fault that
		// loses a datagram.
		usage := opUsage(d.Verb)
		isOpNamedLose := d.Verb == loseVerb && !isLoss(d)
		if k, ok := findFault(d.Verb); ok && !isOpNamedLose {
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
		c.Steps[i].Groups = slices.Clone(c.Steps[i].Groups) // A group is replaced, and never changed in place.
	}
	return &c
}

// sort puts the directives in order of time.
func (p *Plan) sort() {
	slices.SortStableFunc(p.Steps, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
}

// end returns the time at which the last directive of the plan is over.
func (p *Plan) end() (end sim.Time) {
	for i := range p.Steps {
		end = max(end, p.Steps[i].At.Add(p.Steps[i].For))
	}
	return end
}

// opUsage returns the usage of a user's operation.
func opUsage(name string) harness.Usage { return harness.Usage("TIME " + name + " N") }

// opLookup returns the exclusive upper bound of an operation's number (0 is no limit), or an error if there is no such
// operation.
type opLookup func(name string) (below int, err error)

// readPlan parses a plan and validates it against the hosts and operations of a world. The error names the line
// and the mistake.
func readPlan[M sim.Canonical](text string, b *Bed[M]) (*Plan, error) {
	return parsePlanText(text, func(name string) (int, error) {
		if o, ok := b.findOp(name); ok {
			return o.below, nil
		}
		var have []string
		for _, row := range b.directives() {
			have = append(have, row.Usage.Verb())
		}
		return 0, fmt.Errorf("unknown directive (have %s, %s)", strings.Join(have, ", "), loseVerb)
	}, b.hostNames())
}

// parsePlanText parses a plan line by line and sorts its directives by time. findOp resolves operations, and
// nouns validates host names. The lines that a saved finding has besides its plan are skipped.
func parsePlanText(text string, findOp opLookup, nouns harness.Nouns) (*Plan, error) {
	_, text, err := finding.Split(text)
	if err != nil {
		return nil, fmt.Errorf("plan:%w", err)
	}
	p := &Plan{}
	n := 0
	for line := range strings.Lines(text) {
		n++
		line, _, _ = strings.Cut(line, "#")
		if words := harness.Words(line); len(words) > 0 {
			if err := p.parseLine(words, findOp, nouns); err != nil {
				return nil, fmt.Errorf("plan:%d: %w", n, err)
			}
		}
	}
	p.sort()
	return p, nil
}

// hasLine reports whether the text of a plan has a line with the given words.
func hasLine(text, want string) bool {
	return slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool {
		line, _, _ = strings.Cut(line, "#")
		return strings.Join(strings.Fields(line), " ") == want
	})
}

// parseLine parses the words of one non-empty line into p: a seed, jitter or shuffle setting, or a timed
// directive.
func (p *Plan) parseLine(words []string, findOp opLookup, nouns harness.Nouns) (err error) {
	switch {
	case words[0] == "seed" && len(words) == 2:
		p.Seed, err = sim.ParseSeed(words[1])
		return err
	case words[0] == "jitter" && len(words) == 2:
		p.Jitter, err = sim.ParseDuration(words[1])
		return err
	case slices.Contains([]string{evidenceRules, keyRules, holdRules, feedbackRules}, strings.Join(words, " ")):
		// See adoptRules.
		return nil
	case strings.Join(words, " ") == neverHealLine:
		p.neverHeals = true
		return nil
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
	d := harness.Directive{At: sim.Time(at)}
	if err := parseDirective(&d, words[1], words[2:], findOp, nouns); err != nil {
		return fmt.Errorf("%s: %w", words[1], err)
	}
	p.Steps = append(p.Steps, d)
	return nil
}

// parseDirective parses a fault, or one of the test's own operations, into d. findOp looks up such an operation, and
// nouns validates the names of hosts.
func parseDirective(d *harness.Directive, verb string, operands []string, findOp opLookup, nouns harness.Nouns) error {
	fault, isFault := findFault(harness.CanonicalVerb(verb))
	// A test may have an operation named "lose", or named like the synonym of a fault ("partition"). Such a verb means
	// the operation if its operand is a number, and the fault otherwise.
	isSynonym := verb != harness.CanonicalVerb(verb)
	if ambiguous := verb == loseVerb || isSynonym; ambiguous {
		_, err := strconv.Atoi(strings.Join(operands, " "))
		hasNumber := err == nil
		isFault = !hasNumber
	}
	if isFault {
		d.Verb = fault.Usage.Verb()
		return fault.Usage.Read(d, operands, nouns)
	}
	return parseOperation(d, verb, operands, findOp, nouns)
}

// parseOperation parses one of the test's own operations into d, and checks that its argument, d.Count, is in range.
// findOp returns the exclusive upper bound of that argument, or 0 if it has none.
func parseOperation(d *harness.Directive, verb string, operands []string, findOp opLookup, nouns harness.Nouns) error {
	d.Verb = verb
	below, err := findOp(verb)
	if err != nil {
		return err
	}
	if err := opUsage(verb).Read(d, operands, nouns); err != nil {
		return err
	}
	if below > 0 && d.Count >= below {
		return fmt.Errorf("%d is too large (it takes numbers below %d)", d.Count, below)
	}
	return nil
}

// ParsePlan parses a plan without a world to check it against. It accepts any host name, and treats any unknown
// directive as an operation. To run a plan, pass its text to Replay, which also rejects unknown hosts and operations.
func ParsePlan(text string) (*Plan, error) {
	return parsePlanText(text, func(string) (int, error) { return 0, nil }, anyHost{})
}

// anyHost implements harness.Nouns for a world that is not known yet.
type anyHost struct{}

func (anyHost) Wrong(string, string) string { return "" }

func (anyHost) Several(string) bool { return false }
