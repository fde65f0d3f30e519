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
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Schema names the JSON that a Command prints.
const Schema = "gyre.all/1"

// Usage explains the flag that asks for a search.
const Usage = "play every order of messages, and one crash at every point, with one\n" +
	"seed's random numbers, on a network that is never late"

// Patience is how long a search goes on by default.
const Patience = 30 * time.Second

// Command is a search in several releases, as gyre run --all makes and prints it.
type Command struct {
	Plan     *plan.Plan
	For      time.Duration // for each release
	JSON     bool
	Out, Err io.Writer
	Repeat   func(play.Options) string // returns the command line that plays the scenario so
}

// answer is what is printed of one release.
type answer struct {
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

// Run searches in each release that can play the scenario. The error has the exit code.
func (c Command) Run(all []play.Options) error {
	if c.For <= 0 {
		return cli.Usage("--for %s: write a time above 0, as in 1m", c.For)
	}
	var last *Result
	var refused error
	codes, compared := map[cli.Outcome]cli.Outcome{}, 0
	for _, o := range all {
		if err := c.Plan.Plays(o.Algorithm); err != nil {
			refused = err
			continue
		}
		r, err := c.search(o)
		if err != nil {
			return cli.Usage("--all: %w", err)
		}
		if err := c.print(o, r); err != nil {
			return err
		}
		_, _, code := r.status()
		last, codes[code], compared = r, code, compared+r.Compared
	}
	if last == nil {
		return cli.Exit(cli.BadUsage, refused)
	}
	if !c.JSON {
		fmt.Fprintf(c.Out, "\nOrders were tried from %s to %s, and a crash until %s.\n", sim.Duration(last.From),
			sim.Duration(last.Until), sim.Duration(last.Crashes))
	}
	if !c.JSON && compared > 0 {
		fmt.Fprintf(c.Out, "Equal states went on equally in %s.\n", cli.Plural(compared, "comparison"))
	}
	if code := cmp.Or(codes[cli.Fault], codes[cli.Violated], codes[cli.Unknown]); code != "" {
		return cli.Exit(code, nil)
	}
	return nil
}

func (c Command) search(o play.Options) (*Result, error) {
	live, end := cli.NewLive(c.Err, false), time.Now().Add(c.For)
	defer live.Clear()
	return Search(&Config{Plan: c.Plan, Options: o, Over: func(r *Result) bool {
		live.Show(func() string { return fmt.Sprintf("%s: %d states, %d runs", o.Algorithm.Label(), r.States, r.Runs) })
		return time.Now().After(end)
	}})
}

func (c Command) print(o play.Options, r *Result) error {
	const indent = 6
	mark, status, _ := r.status()
	a := answer{Schema: Schema, Scenario: c.Plan.Name, Algorithm: o.Algorithm.Label(), Status: status, States: r.States,
		Runs: r.Runs, Compared: r.Compared, Switches: r.Switches, Text: r.String()}
	if r.Failure != nil {
		a.Violated = failed(r.Failure)
	}
	text := fmt.Sprintf("%-*s%s", indent, mark, cli.Hang(a.Algorithm+": "+a.Text, cli.Width(cli.PageWidth), indent))
	if r.Failure != nil || r.Diverged || r.Unknown != "" {
		a.Replay = c.Repeat(o)
		if r.Order != nil {
			a.Replay += " --order " + r.Order.String()
		}
		text += fmt.Sprintf("%*s%s\n", indent, "", a.Replay)
	}
	if c.JSON {
		return json.NewEncoder(c.Out).Encode(a)
	}
	_, err := io.WriteString(c.Out, text)
	return err
}

// status returns the result as a mark for people, a word for programs, and an exit code.
func (r *Result) status() (mark, word string, code cli.Outcome) {
	switch {
	case r.All:
		return "ok", "holds", cli.Holds
	case r.Failure != nil && r.Failure.Fault != nil:
		return "FAIL", "fault", cli.Fault
	case r.Failure != nil:
		return "FAIL", "violated", cli.Violated
	case r.Diverged, r.Unknown != "", r.Switches < 0:
		return "-", "unknown", cli.Unknown
	}
	return "ok?", "unknown", cli.Unknown
}

// String says what is known.
func (r *Result) String() string {
	counts := fmt.Sprintf("(%s, %s)", cli.Plural(r.States, "state"), cli.Plural(r.Runs, "run"))
	switch {
	case r.All:
		return "no order fails " + counts
	case r.Failure != nil:
		property := slices.MinFunc(failed(r.Failure), func(a, b string) int {
			return cmp.Compare(verdict.About(a).Rank, verdict.About(b).Rank)
		})
		return fmt.Sprintf("%s is violated with %s: %s", property, describe(r.Order), r.Failure.Why(property))
	case r.Diverged:
		return "not known: two states that seemed equal went on differently, so none may be left out"
	case r.Unknown != "":
		return "not known: " + r.Unknown
	case r.Switches < 0:
		return "not known: not even one order was played to its end"
	}
	text := "without a switch"
	if r.Switches > 0 {
		text = "with up to " + switches(r.Switches)
	}
	if r.Part > 0 {
		text += fmt.Sprintf(", nor in %d %% of the runs with %d", r.Part, r.Switches+1)
	}
	return "too many orders; none fails " + text + " " + counts
}

// describe counts the switches of an order.
func describe(o *play.Order) string {
	if o == nil {
		return "the delays of the seed"
	}
	for _, s := range o.Switches {
		switch {
		case s.Kind == play.OtherMove:
		case len(o.Switches) == 1:
			return "a crash"
		default:
			return "a crash and " + switches(len(o.Switches)-1)
		}
	}
	return switches(len(o.Switches))
}

func switches(n int) string {
	switch n {
	case 0:
		return "no switch"
	case 1:
		return "1 switch"
	}
	return fmt.Sprintf("%d switches", n)
}
