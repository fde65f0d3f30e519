package scenario

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/history"
	"gyre/sim"
)

// Expectation is a property that the scenario asks to check, in addition to the built-in one that no server fails.
type Expectation struct {
	Kind string // see Expectations
	Text string // a regular expression or a command
}

func (e Expectation) String() string { return strings.TrimSpace("expect " + e.Kind + " " + e.Text) }

// The kinds of expectations.
const (
	KindNever    = "never"
	KindSays     = "says"
	KindEach     = "each"
	KindSome     = "some"
	KindRests    = "rests"
	KindSucceeds = "succeeds"
)

// The kinds of expectations that compare hosts.
const (
	KindAgree = "agree"
	KindOne   = "one"
)

// The expectation that operations are answered while faults go on.
const (
	KindProgress  = "progress"
	progressUsage = "progress within SPAN while N of NODES [despite stalls] [says REGEXP]"
	// answeredPattern matches the line with which a client reports that an operation was answered.
	answeredPattern = `^return\b`
)

// MaxQuorumHosts limits the hosts of an "expect progress", since all their subsets are tried.
const MaxQuorumHosts = 12

// Failed is the property that is violated if a server ends by itself with an error.
const Failed = "no server fails"

// TestPasses is the property that a test program exits with status 0 in time.
const TestPasses = "the test passes"

// HistoryPlaceholder, in the command of "expect succeeds", stands for HistoryFile, which then has the history as JSON.
const (
	HistoryPlaceholder = "{history}"
	HistoryFile        = "history.jsonl"
)

// ProgressRule is a parsed "expect progress".
type ProgressRule struct {
	Within sim.Duration
	Quorum
	// DespiteStalls means that a stall excuses the programs only when it begins, since they can open new connections.
	DespiteStalls bool
}

// ProgressRules returns the rules of the plan's "expect progress" lines.
func (p *Plan) ProgressRules() (rules []ProgressRule) {
	for _, e := range p.Expect {
		if e.Kind == KindProgress {
			rule, _ := p.ParseProgress(e.Text) // validated by Parse
			rules = append(rules, rule)
		}
	}
	return rules
}

// Expectations returns the usage and description of each kind of expectation.
func Expectations() [][2]string {
	return append([][2]string{
		{KindNever + " REGEXP", "No program prints a matching line."},
		{KindSays + " REGEXP", "Some program prints a matching line after the last fault has ended."},
		{KindEach + " NODES says REGEXP", "Each of these hosts prints a matching line at some time."},
		{KindSome + " NODES says REGEXP", "At least one of these hosts prints a matching line at some time."},
		{KindRests + " REGEXP", "Matching lines stop within the settle time after the last fault has ended."},
		{progressUsage, "While that many of the hosts are up and connected, an operation is answered this often."},
		{KindAgree + " REGEXP", "Matching lines with the same first group also agree in the other groups."},
		{KindOne + " REGEXP", "At most one host at a time is in a matching state. Programs print: state TEXT."},
		{KindSucceeds + " COMMAND", "The command, run at the end, exits with 0 within the settle time."},
	}, historyExpectations()...)
}

// historyExpectations returns the usage and description of the expectations about the history.
func historyExpectations() (all [][2]string) {
	for _, m := range history.Models() {
		all = append(all, [2]string{m.Usage(), m.Text})
	}
	return all
}

// HasPattern reports whether the expectation is about the lines that match a regular expression.
func (e Expectation) HasPattern() bool {
	kinds := []string{KindNever, KindSays, KindEach, KindSome, KindRests, KindAgree, KindOne, KindProgress}
	return slices.Contains(kinds, e.Kind)
}

// NamesHosts reports whether the expectation names hosts.
func (e Expectation) NamesHosts() bool { return e.Kind == KindEach || e.Kind == KindSome }

// Pattern returns the regular expression of an expectation.
func (e Expectation) Pattern() string {
	if _, text, ok := strings.Cut(e.Text, " says "); ok && (e.NamesHosts() || e.Kind == KindProgress) {
		return strings.TrimSpace(text)
	}
	if e.Kind == KindProgress {
		return answeredPattern
	}
	return e.Text
}

// checkPattern rejects an invalid regular expression, and one of "expect agree" that has too few capture groups.
func (e Expectation) checkPattern() error {
	r, err := regexp.Compile(e.Pattern())
	if err == nil && e.Kind == KindAgree && r.NumSubexp() < 2 {
		return fmt.Errorf(`expect agree: %q needs two groups (write expect agree term (\d+) has leader (\S+))`,
			strings.TrimSpace(e.Text))
	}
	return err
}

// IsAboutHistory reports whether the expectation names a consistency model.
func (e Expectation) IsAboutHistory() bool {
	_, ok := history.FindModel(e.Kind)
	return ok
}

// Checker returns the checker of an expectation about the history.
func (e Expectation) Checker() (*history.Checker, error) {
	m, _ := history.FindModel(e.Kind)
	return m.NewChecker(e.Text)
}

// CountsAnswers reports whether e is an "expect progress" with the default pattern.
func (e Expectation) CountsAnswers() bool {
	return e.Kind == KindProgress && e.Pattern() == answeredPattern
}

// CountsAnswers reports whether p has an "expect progress" with the default pattern.
func (p *Plan) CountsAnswers() bool { return slices.ContainsFunc(p.Expect, Expectation.CountsAnswers) }

// IsRefusal reports whether a line that matches the default pattern of "expect progress" says that the operation was
// aborted. A system that refuses every operation makes no progress.
func (e Expectation) IsRefusal(line string) bool {
	return e.CountsAnswers() && slices.Equal(strings.Fields(line), []string{"return", string(history.Aborted)})
}
