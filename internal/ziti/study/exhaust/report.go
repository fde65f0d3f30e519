package exhaust

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/zitibase/steering"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Schema names the JSON that a Command prints.
const Schema = "gyre.all/1"

// Usage explains the flag that asks for a search.
const Usage = "explore every order of messages, and one crash at every point; random\n" +
	"values come from one seed, and messages are never delayed"

// DefaultTimeLimit is the default time limit of a search.
const DefaultTimeLimit = 30 * time.Second

// Command is a search in several releases, as gyre run --all makes and prints it.
type Command struct {
	Plan        *plan.Plan
	TimeLimit   time.Duration // for each release
	JSON        bool
	Out, Err    io.Writer
	CommandLine func(play.Options) string // returns the command line that runs the scenario with these options
}

// A releaseReport is the result for one release, in the form printed as JSON.
type releaseReport struct {
	Schema    string   `json:"schema"`
	Scenario  string   `json:"scenario"`
	Algorithm string   `json:"algorithm"`
	Status    string   `json:"status"`
	Violated  []string `json:"violated,omitempty"`
	States    int      `json:"states"`
	Runs      int      `json:"runs"`
	Compared  int      `json:"compared"`
	Switches  int      `json:"complete_switches"`
	Text      string   `json:"text"`
	Replay    string   `json:"replay,omitempty"`
}

// Run model-checks the scenario with each of the releases that can run it, and prints the results. The returned
// error carries the worst of their outcomes.
func (c Command) Run(releases []play.Options) error {
	if c.TimeLimit <= 0 {
		return cli.Usage("--for %s: give a duration above 0, as in 1m", c.TimeLimit)
	}
	var last *Result
	var refused error
	occurred, comparisons := map[cli.Outcome]bool{}, 0
	for _, release := range releases {
		// Skip a release that cannot run this scenario. That is an error only if no release can.
		if err := c.Plan.Plays(release.Algorithm); err != nil {
			refused = err
			continue
		}
		result, err := c.search(release)
		if err != nil {
			return cli.Usage("--all: %w", err)
		}
		if err := c.printResult(release, result); err != nil {
			return err
		}
		_, _, outcome := result.status()
		last, occurred[outcome] = result, true
		comparisons += result.Compared
	}
	if last == nil {
		return cli.Exit(cli.BadUsage, refused)
	}
	if !c.JSON {
		fmt.Fprintf(c.Out, "\nExplored message orders from %s to %s, and crashes until %s.\n", display.Time(last.From),
			display.Time(last.Until), display.Time(last.Crashes))
	}
	if !c.JSON && comparisons > 0 {
		fmt.Fprintf(c.Out, "Equal states had equal futures in %s.\n", cli.Plural(comparisons, "comparison"))
	}
	// Exit with the worst outcome that occurred.
	for _, worst := range []cli.Outcome{cli.InternalError, cli.Violated, cli.Inconclusive} {
		if occurred[worst] {
			return cli.Exit(worst, nil)
		}
	}
	return nil
}

func (c Command) search(o play.Options) (*Result, error) {
	live, end := cli.NewLive(c.Err, false), time.Now().Add(c.TimeLimit)
	defer live.Clear()
	return Search(&Config{Plan: c.Plan, Options: o, GiveUp: func(r *Result) bool {
		live.Show(func() string {
			return fmt.Sprintf("%s: %s, %s", o.Algorithm.Label(), cli.Plural(r.States, "state"), cli.Plural(r.Runs, "run"))
		})
		return time.Now().After(end)
	}})
}

// printResult prints the result of model-checking one release, as text or JSON. If the search ended at a schedule that
// failed, had no verdict or exposed a flaw in state hashing (r.Diverged), it adds the command that reproduces that
// schedule.
func (c Command) printResult(o play.Options, r *Result) error {
	const indent = 6
	mark, status, _ := r.status()
	report := releaseReport{Schema: Schema, Scenario: c.Plan.Name, Algorithm: o.Algorithm.Label(), Status: status,
		States: r.States, Runs: r.Runs, Compared: r.Compared, Switches: r.CompleteLevel, Text: r.String()}
	if r.Failure != nil {
		report.Violated = failedProperties(r.Failure)
	}
	text := fmt.Sprintf("%-*s%s", indent, mark,
		cli.Hang(report.Algorithm+": "+report.Text, cli.Width(cli.PageWidth), indent))
	endedBySchedule := r.Failure != nil || r.Diverged || r.UnknownReason != ""
	if endedBySchedule {
		report.Replay = c.CommandLine(o)
		if r.Order != nil {
			report.Replay += " --order " + r.Order.String()
		}
		text += fmt.Sprintf("%*s%s\n", indent, "", report.Replay)
	}
	if c.JSON {
		return json.NewEncoder(c.Out).Encode(report)
	}
	_, err := io.WriteString(c.Out, text)
	return err
}

// status returns the result as a mark for people, a word for programs, and an exit code.
func (r *Result) status() (mark, word string, code cli.Outcome) {
	switch {
	case r.Exhaustive:
		return "ok", "holds", cli.Holds
	case r.Failure != nil && r.Failure.Fault != nil:
		return "FAIL", "fault", cli.InternalError
	case r.Failure != nil:
		return "FAIL", "violated", cli.Violated
	case r.Diverged, r.UnknownReason != "", r.CompleteLevel == noLevel:
		return "-", "unknown", cli.Inconclusive
	}
	// Nothing failed, but the budget ran out before all schedules had run.
	return "ok?", "unknown", cli.Inconclusive
}

// String describes in one sentence what failed, or how much of the state space passed. Schedules are explored by
// their number of switches (deviations from the default order); r.CompleteLevel is the highest number
// that was completed.
func (r *Result) String() string {
	counts := fmt.Sprintf("(%s, %s)", cli.Plural(r.States, "state"), cli.Plural(r.Runs, "run"))
	switch {
	case r.Exhaustive:
		return "all interleavings pass " + counts
	case r.Failure != nil:
		property := slices.MinFunc(failedProperties(r.Failure), func(a, b string) int {
			return cmp.Compare(verdict.About(a).Rank, verdict.About(b).Rank)
		})
		return fmt.Sprintf("%s is violated with %s: %s", property, describeSchedule(r.Order), r.Failure.Why(property))
	case r.Diverged:
		return "unknown: two states with equal hashes behaved differently, so none can be skipped"
	case r.UnknownReason != "":
		return "unknown: " + r.UnknownReason
	case r.CompleteLevel == noLevel:
		return "unknown: no schedule ran to its end"
	}
	text := "the default schedule passes"
	if r.CompleteLevel > 0 {
		text = "all schedules with at most " + countSwitches(r.CompleteLevel) + " pass"
	}
	if r.NextLevelPercent > 0 {
		text += fmt.Sprintf(", and %d%% of those with %s", r.NextLevelPercent, countSwitches(r.CompleteLevel+1))
	}
	return "incomplete: " + text + " " + counts
}

// describeSchedule summarizes a schedule for messages, as in "a crash and 2 switches". A switch is a deviation
// from the default order of steps, and at most one of them is a crash. nil stands for the run with the seed's own
// message delays.
func describeSchedule(o *steering.Order) string {
	if o == nil {
		return "the seed's own delays"
	}
	isCrash := func(s steering.Switch) bool { return s.Kind != steering.OtherMove }
	switch {
	case !slices.ContainsFunc(o.Switches, isCrash):
		return countSwitches(len(o.Switches))
	case len(o.Switches) == 1:
		return "a crash"
	default:
		return "a crash and " + countSwitches(len(o.Switches)-1)
	}
}

func countSwitches(n int) string {
	switch n {
	case 0:
		return "no switch"
	case 1:
		return "1 switch"
	}
	return fmt.Sprintf("%d switches", n)
}
