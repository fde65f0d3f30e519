package history

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	"gyre/internal/display"
	"gyre/sim"
)

// The operations that checkers know.
const (
	verbGet     = "get"
	verbPut     = "put"
	verbCAS     = "cas"
	verbDelete  = "delete"
	verbAppend  = "append"
	verbAdd     = "add"
	verbMembers = "members"
	verbIncr    = "incr"
	verbCount   = "count"
	verbEnqueue = "enqueue"
	verbDequeue = "dequeue"
	verbTxn     = "txn"
)

// A Model is a kind of object with its consistency guarantee.
type Model struct {
	Name    string
	Options string // how they are written after the name; empty if there are none
	Text    string // one sentence for people
	// Calls says how its operations are written. A last word that ends in "..." stands for one or more words.
	Calls []string

	check func(c *Checker, ops []*Op) (Result, error)
}

// Models returns all models.
func Models() []Model {
	txn := []string{"txn STEPS..."}
	return []Model{
		{"linearizable", "", "The clients' operations on registers are linearizable.",
			[]string{"get KEY", "put KEY VALUE...", "cas KEY OLD NEW", "delete KEY", "append KEY VALUE..."}, checkRegisters},
		{"set", "[within=SPAN]", "Reads of a set have all elements that were added, and no others.",
			[]string{"add KEY ELEMENT", "members KEY"}, checkSets},
		{"counter", "[within=SPAN]", "Reads of a counter have each increment once, and are linearizable.",
			[]string{"incr KEY NUMBER", "count KEY"}, checkCounters},
		{"queue", "[fifo] [at-least-once] [within=SPAN]", "A queue loses, repeats and invents no element.",
			[]string{"enqueue KEY ELEMENT", "dequeue KEY"}, checkQueues},
		{"read-committed", "", "Transactions read only committed data.", txn, readCommitted.check},
		{"snapshot-isolation", "", "Transactions read from a snapshot, and lose no update.", txn, snapshotIsolation.check},
		{"serializable", "", "Transactions appear to run one at a time.", txn, serializable.check},
		{"strict-serializable", "", "Transactions are serializable in the order of time.", txn, strictSerializable.check},
	}
}

// Usage returns how the model is written in a scenario.
func (m Model) Usage() string { return strings.TrimSpace(m.Name + " " + m.Options) }

// usageOf returns how an operation of the model is written, if it has one with this verb.
func (m Model) usageOf(verb string) (usage string, ok bool) {
	for _, usage := range m.Calls {
		if first, _, _ := strings.Cut(usage, " "); first == verb {
			return usage, true
		}
	}
	return "", false
}

// Knows reports whether the model has an operation with this verb.
func (m Model) Knows(verb string) bool {
	_, ok := m.usageOf(verb)
	return ok
}

// FindModel returns the model with the given name.
func FindModel(name string) (Model, bool) {
	for _, m := range Models() {
		if m.Name == name {
			return m, true
		}
	}
	return Model{}, false
}

// A Checker is a model with its options.
type Checker struct {
	Model
	// FaultsEnd is when the last fault ended. The time that within= allows begins no earlier.
	FaultsEnd sim.Time

	options           []string
	within            sim.Duration // how long a write may take to become visible; 0 if it is visible once acknowledged
	fifo, atLeastOnce bool
}

// NewChecker returns a checker for the model with the given options, which are separated by spaces. An option is valid
// if the model's usage, m.Options, lists it in brackets.
func (m Model) NewChecker(options string) (*Checker, error) {
	c := &Checker{Model: m, options: strings.Fields(options)}
	for _, word := range c.options {
		span, isWithin := strings.CutPrefix(word, "within=")
		switch {
		case isWithin && strings.Contains(m.Options, "[within="):
			within, err := sim.ParseDuration(span)
			if err != nil || within <= 0 {
				return nil, fmt.Errorf("%s: bad duration %q (write within=5s)", m.Name, span)
			}
			c.within = within
		case !strings.Contains(m.Options, "["+word+"]"):
			return nil, fmt.Errorf("%s: unknown option %q (write %s)", m.Name, word, m.Usage())
		case word == "fifo":
			c.fifo = true
		case word == "at-least-once":
			c.atLeastOnce = true
		}
	}
	return c, nil
}

// String returns the model with its options, as NewChecker has got them.
func (c *Checker) String() string { return strings.Join(append([]string{c.Name}, c.options...), " ") }

// IsEventual reports whether writes may take some time to become visible, so that the verdict depends on FaultsEnd.
func (c *Checker) IsEventual() bool { return c.within > 0 }

// A Result is the verdict of a checker. The history satisfies the model if there is neither a violation nor a reason in
// Unknown or Omitted.
type Result struct {
	Violation *Violation // the one that was revealed first
	Unknown   string     // why there is no verdict
	Omitted   string     // which part of the model was not checked; it leaves only a generated run its verdict
	Note      string     // what the history could not show, although it has a verdict

	ofKeys []*Violation // the first violation of each key that has one
}

// add adds the first violation of a key. It may be nil.
func (r *Result) add(v *Violation) {
	if v != nil {
		r.Violation, r.ofKeys = earlier(r.Violation, v), append(r.ofKeys, v)
	}
}

// All returns the first violation of each class, in the order in which they were revealed. Of each key only the first
// violation counts, since what follows it may be its consequence. Transactions span keys, so they have at most one.
func (r *Result) All() (all []*Violation) {
	if r.Violation == nil {
		return nil
	}
	sorted := append([]*Violation{r.Violation}, r.ofKeys...)
	slices.SortStableFunc(sorted, func(a, b *Violation) int { return byReturn(a.Op, b.Op) })
	for _, v := range sorted {
		if !slices.ContainsFunc(all, func(other *Violation) bool { return other.Class == v.Class }) {
			all = append(all, v)
		}
	}
	return all
}

// A Violation is a few operations that contradict each other.
type Violation struct {
	Class string // the name of the anomaly
	Text  string
	Op    *Op      // the operation that revealed the violation
	Ops   []*Op    // all that are involved, including Op
	Lines []string // Ops for people, perhaps with the reasons why they conflict
}

// maxListed is the number of operations that a violation lists.
const maxListed = 12

// newViolation returns the violation that op revealed by contradicting others. It lists the operations in the order of
// their calls, and omits the earliest from the text if there are more than maxListed.
func newViolation(class, text string, op *Op, others ...*Op) *Violation {
	ops := append([]*Op{op}, others...)
	slices.SortFunc(ops, func(a, b *Op) int { return cmp.Compare(a.Call.Line, b.Call.Line) })
	v := &Violation{Class: class, Text: text, Op: op, Ops: slices.Compact(ops)}
	omitted := max(0, len(v.Ops)-maxListed)
	if omitted > 0 {
		v.Lines = []string{fmt.Sprintf("(%d earlier operations are not shown)", omitted)}
	}
	for _, o := range v.Ops[omitted:] {
		v.Lines = append(v.Lines, o.String())
	}
	return v
}

// earlier returns the violation that was revealed first. Either may be nil.
func earlier(a, b *Violation) *Violation {
	if a == nil || b != nil && b.Op.Return.Line < a.Op.Return.Line {
		return b
	}
	return a
}

// Validate returns an error that names the first operation that none of the models knows, or that has the wrong number
// of arguments. A checker that skipped such an operation would miss its effect, and give a wrong verdict.
func (h *History) Validate(models ...Model) error {
	if h.tooLong {
		return fmt.Errorf("the history has more than %d operations", MaxOps)
	}
	for _, o := range h.Ops {
		if err := validateCall(o, models); err != nil {
			return err
		}
	}
	return nil
}

// validateCall returns an error unless one of the models has the operation o, with that number of arguments. If there
// are no models, every operation is valid.
func validateCall(o *Op, models []Model) error {
	for _, m := range models {
		usage, ok := m.usageOf(o.Verb)
		if !ok {
			continue
		}
		wantArgs := strings.Count(usage, " ")
		isVariadic := strings.HasSuffix(usage, "...")
		if len(o.Args) < wantArgs || len(o.Args) > wantArgs && !isVariadic {
			return o.errorf("write call %s", usage)
		}
		return nil
	}
	if len(models) == 0 {
		return nil
	}

	// None of the given models has the operation. Suggest one that does, or else list what they have.
	for _, m := range Models() {
		if m.Knows(o.Verb) && o.Place != "" {
			return o.errorf("no model checks this operation (--expect %s would)", m.Name)
		}
		if m.Knows(o.Verb) {
			return o.errorf("no expectation of the scenario checks this operation (expect %s would)", m.Name)
		}
	}
	var known []string
	for _, m := range models {
		known = append(known, m.Calls...)
	}
	return o.errorf("unknown operation (have %s)", strings.Join(slices.Compact(known), ", "))
}

// IsKnownCall reports whether a line is the call of an operation that some model knows.
func IsKnownCall(line string) bool {
	words := strings.Fields(line)
	return len(words) > 1 && words[0] == "call" && validateCall(&Op{Verb: words[1], Args: words[2:]}, Models()) == nil
}

// IsWriteCall reports whether a line calls an operation of some model that stores or deletes a value. A dequeue is
// none, since it may find nothing.
func IsWriteCall(line string) bool {
	if !IsKnownCall(line) {
		return false
	}
	words := strings.Fields(line)
	switch words[1] {
	case verbPut, verbCAS, verbDelete, verbAppend, verbAdd, verbIncr, verbEnqueue:
		return true
	case verbTxn:
		return slices.Contains(txnWords(words[2:]), verbAppend)
	}
	return false
}

// errBadElement explains which words cannot be elements of a set, a queue or a list.
var errBadElement = errors.New(`an element has no comma or bracket, and is not the word "aborted"`)

// Check checks the operations of the checker's model, and ignores all others. The error names an operation that cannot
// be interpreted.
func (c *Checker) Check(h *History) (Result, error) {
	var ops []*Op
	completed := false
	for _, o := range h.Ops {
		if !c.Knows(o.Verb) {
			continue
		}
		if err := validateCall(o, []Model{c.Model}); err != nil {
			return Result{}, err
		}
		ops, completed = append(ops, o), completed || o.Status == Completed
	}
	switch {
	case len(ops) == 0:
		return Result{Unknown: "no client printed a line such as: call " + strings.TrimSuffix(c.Calls[0], "...")}, nil
	case !completed:
		return Result{Unknown: "no operation completed"}, nil
	}
	return c.check(c, ops)
}

// countVisible returns how many of n writes a read must see. knownAt returns when write i was first known to have taken
// effect, and increases with i.
func (c *Checker) countVisible(n int, knownAt func(i int) Moment, read *Op) int {
	return sort.Search(n, func(i int) bool { return !c.mustSee(knownAt(i), read) })
}

// mustSee reports whether a read must see a write that was known to have taken effect at the given moment.
func (c *Checker) mustSee(known Moment, read *Op) bool {
	if c.within == 0 {
		return known.Line < read.Call.Line
	}
	return read.Call.At.Sub(max(known.At, c.FaultsEnd)) >= c.within
}

// noEvidence returns the result for a history in which no read had to see any write.
func (c *Checker) noEvidence(readVerb string) Result {
	if c.within == 0 {
		return Result{Unknown: "no " + readVerb + " operation completed after a write"}
	}
	const format = "no %s operation began %s after a write and after the last fault"
	return Result{Unknown: fmt.Sprintf(format, readVerb, display.Time(c.within))}
}

// byReturn orders operations by their returns.
func byReturn(a, b *Op) int { return cmp.Compare(a.Return.Line, b.Return.Line) }
