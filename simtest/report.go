package simtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/redact"
	"gyre/internal/trace"
	"gyre/sim"
)

// Report is the result of a search.
type Report struct {
	Seeds   int            // seeds run
	Events  uint64         // simulated events
	Virtual sim.Duration   // virtual time
	Resting int            // runs that provably converged
	Twice   int            // runs that were repeated with the same result
	Lossy   int            // runs that repeated the plan of a seed with some datagrams lost
	Drawn   map[string]int // how often each kind of fault and operation was injected, by its verb
	Finding *Finding       // the first one; nil if there is none

	outages                     int  // runs of the second plan of a seed
	lagging                     int  // runs with a lagging link
	longLags                    int  // those of them that were repeated with a longer lag
	long                        int  // runs with a fault that comes late or never heals
	lasting                     int  // runs of the cases of enumerate.Lasting
	hasAllLasting               bool // each of those cases has been run
	gaps                        gaps
	checks                      checkTally
	histories, checkedHistories int
	canonGap                    string // see subject.canonGap
}

// String formats the report in two lines: totals, and how often each fault and operation was injected. The second
// line reveals kinds that were never exercised. Further lines say what each check has shown, and what the search has
// left untested or undecided.
func (r *Report) String() string {
	var drawn []string
	for _, verb := range slices.Sorted(maps.Keys(r.Drawn)) {
		drawn = append(drawn, fmt.Sprintf("%s %d", verb, r.Drawn[verb]))
	}
	further, note := "", ""
	if r.outages > 0 {
		further = fmt.Sprintf(", %d rerun with outages", r.outages)
	}
	if r.lagging > 0 {
		further += fmt.Sprintf(", %d rerun with a lagging link", r.lagging)
	}
	if r.longLags > 0 {
		further += fmt.Sprintf(", %d with a longer lag", r.longLags)
	}
	if r.long > 0 {
		further += fmt.Sprintf(", %d with a fault that comes late or never heals", r.long)
	}
	if r.lasting > 0 && !r.hasAllLasting {
		further += fmt.Sprintf(", %d with small lasting faults (more seeds try more)", r.lasting)
	} else if r.lasting > 0 {
		further += fmt.Sprintf(", %d with all small lasting faults", r.lasting)
	}
	if r.Lossy > 0 {
		further += fmt.Sprintf(", %d rerun with lost datagrams", r.Lossy)
	}
	if r.histories > 0 {
		further += fmt.Sprintf(", %d of %d histories had results to check", r.checkedHistories, r.histories)
	}
	if r.canonGap != "" { // The checks still have their deadlines.
		note = "\n" + cli.Remark(cli.Advice, "%s", r.canonGap).String()
	}
	for _, n := range r.gaps.notes(r.Drawn) {
		note += "\n" + n.String()
	}
	return fmt.Sprintf("%s, %d events in %s of virtual time, %d run twice%s\ninjected: %s%s%s",
		cli.Plural(r.Seeds, "seed"), r.Events, display.Time(r.Virtual), r.Twice, further,
		strings.Join(drawn, ", "), r.describeChecks(), note)
}

// Finding is a plan that makes a check fail.
type Finding struct {
	Property string // name of the check, or Panic, Determinism, Stuck, Limit, Aliasing
	// kind of evidence: witness, lasso, closure, deadline; empty if the property is not a check
	Rung   string
	Text   string // error of the check
	Seed   sim.Seed
	At     sim.Time
	Event  uint64
	Digest uint64   // of the run of Plan
	Plan   *Plan    // shrunk
	From   int      // directives before shrinking
	Plays  int      // runs spent on shrinking
	Trace  []string // the last lines of the trace
	Stack  string   // only of a panic
	Repeat string   // a command that reproduces it, for String to print; Run and Replay leave it empty

	explanation *explain.Explanation // the causes of the step in which the failure shows or begins
	cycle       string               // of a check that keeps changing
	beginning   []string             // the trace around the beginning of a failure of liveness
	width       int                  // of the explanation; 0 is that of a page
	lacksRerun  bool                 // a stuck step has prevented the run that At and Event come from
	goesOn      bool                 // At and Event are those of an early change of a Stable value, which has failed later
}

// String renders the finding with its trace.
func (f *Finding) String() string { return f.format(f.Plan.String(), len(f.Plan.Steps)) }

// testWidth fits a message into 80 columns after go test has indented it.
const testWidth = 72

// brief renders the finding for one screen, if its chain of causes can stand for the trace.
func (f *Finding) brief() string {
	if f.explanation == nil {
		return f.String()
	}
	short := *f
	short.Trace, short.beginning, short.Stack, short.width = nil, nil, userFrames(f.Stack), testWidth
	headline, rest, _ := strings.Cut(short.String(), "\n")
	return "\n" + wrapLines(headline) + rest
}

// userFrames returns the part of the stack of a panic that lies between the panic and the simulator's event loop.
func userFrames(stack string) string {
	lines := slices.Collect(strings.Lines(stack))
	start := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "panic(") })
	var frames string
	for i := start + 2; start >= 0 && i+1 < len(lines); i += 2 { // A frame is a function and its place.
		if !strings.HasPrefix(lines[i], "gyre/sim.") && !strings.HasPrefix(lines[i], "gyre/simtest.") {
			frames += lines[i] + lines[i+1]
		} else if frames != "" {
			return frames
		}
	}
	return stack
}

func wrapLines(text string) (wrapped string) {
	for line := range strings.SplitSeq(text, "\n") {
		wrapped += cli.Hang(line, testWidth, 2)
	}
	return wrapped
}

// format renders the failure message: the violation, the shrunk plan, the chain of causes, the end of the trace, and
// the command that reproduces the failure.
//
// The arguments are the text of the shrunk plan and its number of directives.
func (f *Finding) format(plan string, steps int) string {
	var b strings.Builder
	evidence := ""
	if f.Rung != "" { // the kind of evidence for the violation, such as a missed deadline
		evidence = " (" + display.Evidence(f.Rung) + ")"
	}
	fmt.Fprintf(&b, "seed %s, %s%s: %s\n", f.Seed, f.Property, evidence, redact.Text(f.Text))
	// A run that hung is neither shrunk nor rerun, so it has no such details.
	if f.Property != Stuck && !f.lacksRerun {
		if f.goesOn {
			b.WriteString("its first changes are shown, the last ")
		}
		fmt.Fprintf(&b, "at %s, event %d", display.Time(f.At), f.Event)
		if wasShrunk := f.Plays > 0; wasShrunk {
			fmt.Fprintf(&b, "; %s in %s", cli.Shrunk(f.From, steps), cli.Plural(f.Plays, "run"))
		}
		b.WriteByte('\n')
	}
	b.WriteString("\n" + indent(display.Scenario(plan)))
	b.WriteString(redact.Text(f.cycle))
	switch width := cmp.Or(f.width, cli.PageWidth); {
	case f.explanation != nil && f.cycle != "": // Any change of a cycle may be the wrong one, so none is left out.
		b.WriteString("\n" + strings.Join(f.explanation.AllLines(width), "\n") + "\n")
	case f.explanation != nil:
		b.WriteString("\n" + f.explanation.Text("", width))
	}
	if len(f.beginning) > 0 {
		fmt.Fprintf(&b, "\nWhere it began:\n%s\n\nThe end of the run:", strings.Join(f.beginning, "\n"))
	}
	if len(f.Trace) > 0 {
		fmt.Fprintf(&b, "\n# %s\n%s\n", trace.Legend, strings.Join(f.Trace, "\n"))
	}
	if f.Stack != "" {
		fmt.Fprintf(&b, "\n%s", f.Stack)
	}
	if f.Repeat != "" {
		fmt.Fprintf(&b, "\nreproduce: %s\n", f.Repeat)
	}
	return b.String()
}

func indent(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n    ") + "\n"
}
