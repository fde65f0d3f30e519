package testreport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/redact"
)

// A failureKind is a set of failures whose reports read alike.
type failureKind struct {
	pkg, kind string
	rank      finding.Rank
	fails     bool
}

// Found prints a failure of a search. Without -v, only the first timing assumption of a package and its first three
// failures of any other kind are printed in full. The others get a line each, with the command that prints the rest.
func (c *Command) Found(w io.Writer, f *investigate.Failure) {
	kind, inFull := failureKind{f.Package.Path, f.Cause().Kind, f.Rank(), f.Finding.Fails}, 3
	if kind.rank == finding.Timing {
		inFull = 1
	}
	if c.kinds == nil {
		c.kinds = map[failureKind]int{}
	}
	if c.kinds[kind] < inFull || c.Verbose || f.SavedTo == "" || f.SaveErr != nil || f.UnderGoTest || f.IsGenerated() {
		if f.SameAs == "" && !f.UnderGoTest {
			c.kinds[kind]++
		}
		c.Failure(w, f)
		return
	}
	header, _, _ := strings.Cut(headerAndMessages(f, c.Color), "\n")
	fmt.Fprintf(w, "%s: %s; for details: %s\n", header, redact.Text(f.Summary()), c.reproduceCommand(f))
}

// Failure prints a failure: how often the test fails, its own messages, its explanation, and the command that
// reproduces it. The trace follows with -v, and tracebacks come last.
func (c *Command) Failure(w io.Writer, f *investigate.Failure) {
	const maxStacks = 8
	// One run can have several findings. If no schedule is to blame, its output says all there is to say about them.
	key := f.Package.Path + "." + f.Name + "\n" + string(f.Finding.State) + "\n" + f.Messages()
	if c.printed[key] && (f.UnderGoTest && f.ByDefault || f.SameAs != "") && f.SavedTo+f.UnsavedText == "" {
		return
	}
	if c.printed == nil {
		c.printed = map[string]bool{}
	}
	isFirst := len(c.printed) == 0
	c.printed[key] = true
	if f.Unexplained && f.SavedTo != "" && (f.Unshrunk || !isFirst) && !c.Verbose {
		header, _, _ := strings.Cut(headerAndMessages(f, c.Color), "\n")
		fmt.Fprintf(w, "%s: %s\n", header, redact.Text(f.Summary()))
		fmt.Fprintf(w, "    No time was left to explain it. Continue: %s\n\n", c.reproduceCommand(f))
		return
	}
	fmt.Fprintln(w, redact.Text(headerAndMessages(f, c.Color)))
	printChangedLines(w, f)
	if f.SameAs != "" {
		fmt.Fprintf(w, "    The same operations decide it as the failure of %s above.\n", f.SameAs)
		if blocked := blockedGoroutines(f); len(blocked.rows) > 0 {
			blocked.print(w, 4)
		}
		printFile(w, f)
		fmt.Fprintf(w, "    Reproduce: %s\n\n", c.reproduceCommand(f))
		return
	}
	// Of a data race, the order of operations only tells why the detector has noticed it in this run.
	if c.Verbose || len(f.RacingAccesses()) == 0 {
		fmt.Fprint(w, f.Explanation.Text("    ", cli.Width(cli.PageWidth)))
	}
	if f.Unexplained && !f.Unshrunk { // circumstances reports the other case
		fmt.Fprintln(w, "    No time was left to find the operations that decide it.")
	}
	for _, p := range circumstances(f, c.Verbose) {
		p.print(w, 4)
	}
	printFile(w, f)
	fmt.Fprintf(w, "    Reproduce: %s\n", c.reproduceCommand(f))
	c.printDebugCommand(w, f)
	if c.Verbose {
		printTrace(w, f.Trace())
	} else if f.HasTrace() {
		fmt.Fprintln(w, "    Add -v for the full trace.")
	}
	printGoTest(w, f)
	stacks := f.Stacks()
	if f.Cause().Notation == finding.OfCalls && !c.Verbose { // The table and the blocked goroutines have said it all.
		stacks = nil
	}
	for i, s := range stacks {
		if i == maxStacks && !c.Verbose {
			fmt.Fprintf(w, "\nAdd -v for %s.\n", cli.Plural(len(stacks)-maxStacks, "more stack"))
			break
		}
		fmt.Fprintf(w, "\n%s", s)
	}
	fmt.Fprintln(w)
}

// printChangedLines prints the lines of the change at which a failure is decided, unless it is older than the change.
func printChangedLines(w io.Writer, f *investigate.Failure) {
	if len(f.Changed) == 0 || !f.Finding.Fails || f.SameAs != "" {
		return
	}
	p := paragraph{text: "It is decided where the code has changed:"}
	for _, line := range f.Changed {
		at := source.Location{Position: fmt.Sprintf("%s:%d", line.File, line.Line), Code: strings.TrimSpace(line.Diff[1:])}
		at.Code = source.Printable(at.Code)
		p.rows = append(p.rows, source.Row{Location: at})
	}
	p.print(w, 4)
}

// headerAndMessages returns the "--- FAIL" line and what the test printed. A failure that does not fail the run has
// KNOWN, PRE-EXISTING or WARN there. The line has the failure rate or, if none of the sampled seeds failed, the
// origin of the failing schedule.
func headerAndMessages(f *investigate.Failure, color bool) string {
	rate := fmt.Sprintf("%d of %s", f.Failing, cli.Plural(int(f.Sampled), "schedule"))
	if f.Failing == 0 {
		rate = scheduleOrigin(f)
	}
	verdict := "FAIL"
	switch {
	case f.Finding.State == finding.Known:
		verdict = "KNOWN"
	case f.Finding.State == finding.Preexisting:
		verdict = "PRE-EXISTING"
	case f.Finding.IsWarning():
		verdict = "WARN"
	}
	header := fmt.Sprintf("--- %s: %s (%s)\n", paint(color, verdict), f.Name, rate)
	return strings.TrimSuffix(header+f.Messages(), "\n")
}

// scheduleOrigin says in a few words how the search came upon the failing schedule.
func scheduleOrigin(f *investigate.Failure) string {
	switch {
	case f.UnderGoTest && f.RealTime:
		return "as under go test"
	case f.ByDefault:
		return "default schedule"
	case f.Replayed:
		return "saved schedule"
	case f.Hinted: // by repeating a scheduling decision that has made another test fail
		return "tried where another test fails"
	case f.Starved:
		return "found by starting a goroutine late"
	case f.FoundExhaustively():
		return "found by reversing races"
	}
	return fmt.Sprintf("seed %d", f.Seed)
}

// circumstances returns what the terminal and CI reports say about a failure besides its explanation: the blocked
// goroutines, what triggers the failure, and any caveats about reproducing it.
func circumstances(f *investigate.Failure, verbose bool) (all []paragraph) {
	add := func(format string, args ...any) { all = append(all, paragraph{text: fmt.Sprintf(format, args...)}) }
	accesses := f.RacingAccesses()
	if len(accesses) > 0 {
		all = append(all, paragraph{"These accesses race:", accesses})
	}
	if blocked := blockedGoroutines(f); len(blocked.rows) > 0 {
		all = append(all, blocked)
	}
	// None of the random schedules that were sampled to measure the failure rate failed.
	if f.Failing == 0 && f.Sampled > 0 {
		which := "This"
		if f.SavedTo != "" {
			which = "The saved"
		}
		add("%s schedule fails; %s passed.", which, cli.Plural(int(f.Sampled), "random schedule"))
	}
	if others := f.Companions(); len(others) > 0 {
		add("It fails when it runs together with %s, as under go test.", cli.Few(others))
	}
	// The triggers are where the schedule happens to switch, which says less than the operations that then race.
	// A single hold is the cause itself.
	triggers := f.Triggers()
	needsTriggers := f.Explanation == nil || len(triggers) == 1 && triggers[0].Kind == investigate.Hold
	if verbose || f.ByDefault || needsTriggers && (len(accesses) == 0 || len(triggers) == 0) {
		all = append(all, explainCause(f, verbose))
	}
	if f.DemandsParallelism() {
		add("This is a timing assumption: the test demands real parallelism. It fails in every order that Gyre tried " +
			"without preemptions, and passes if goroutines overlap.")
	} else if f.Rank() == finding.Timing {
		add("This is a timing assumption: Gyre found no schedule that fails without a delay.")
	}
	if f.InBetween {
		add("This is a race, and no timing assumption: the test passes if the delayed operation comes early or late.")
	}
	if f.WaitsInVain {
		add("This is a hang, and no timing assumption: the test also fails if it waits %s longer.", investigate.ExtraWait)
	}
	if f.MayNeedNoDelay {
		add("Time ran out before it was clear whether this is a race or a timing assumption. The next run goes on from " +
			"the saved file.")
	}
	if f.Diverged {
		add("A replay ran differently: the test depends on something that the seed does not control.")
	}
	// f.After names the earlier tests that had to run first.
	if f.After != "" {
		add("It %s", needsEarlierTests)
	}
	if f.SaveErr != nil {
		add("The schedule could not be saved: %v", f.SaveErr)
	}
	return all
}

func blockedGoroutines(f *investigate.Failure) paragraph {
	heading := "Blocked goroutines:"
	if slices.ContainsFunc(f.Symptoms, func(s diagnose.Symptom) bool { return s.Consequence }) {
		heading = "After the test has failed, its cleanup hangs:"
	} else if f.TimedOut() {
		heading = "Blocked goroutines when the test's timer fired:"
	}
	return paragraph{heading, f.Blocked()}
}

// explainCause says what makes the test fail. That is usually a table of triggers: the preemptions, delays and other
// scheduling decisions that remain after shrinking. If there are none, it is a sentence about what else may be
// responsible.
func explainCause(f *investigate.Failure, verbose bool) paragraph {
	const noPreemption = "It needs no preemption"
	triggers := f.Triggers()
	switch {
	case f.UnderGoTest && f.RealTimeReason == "" && f.RealTime:
		return paragraph{text: "It passes alone in virtual time, but fails in real time and under plain go test."}
	case f.UnderGoTest && f.ByDefault:
		return paragraph{text: "It fails under the default schedule, and under plain go test too."}
	case f.RealTime:
		return paragraph{text: "It ran in real time, where a seed does not always reproduce a run. " +
			"It fails in virtual time: " + f.RealTimeReason}
	case f.ByDefault:
		return paragraph{text: "It fails under the default schedule, which has no preemptions."}
	case f.Unshrunk && !verbose:
		return paragraph{text: "No time was left to shrink its schedule. Reproducing it continues that."}
	case f.Unshrunk && len(triggers) > 0:
		p := listTriggers(triggers, verbose)
		p.text = "No time was left to shrink its schedule, so most of these may be needless:"
		return p
	case f.FromSeed: // only the seed reproduces it, and not its list of decisions
		return paragraph{text: "The schedule could not be shrunk."}
	case len(triggers) > 0:
		return listTriggers(triggers, verbose)
	case f.Failing == f.Sampled || f.DataRace: // it fails with every seed, or the race detector reports it
		return paragraph{text: noPreemption + "."}
	case f.FoundExhaustively():
		return paragraph{text: noPreemption + " if each select takes a particular ready case, runtime.Gosched lets " +
			"no other goroutine run, and timers that are due fire last."}
	}
	return paragraph{text: fmt.Sprintf("%s: the seed's random values or its start time (%s) trigger it.", noPreemption,
		f.StartTime().Format("2006-01-02 15:04:05.000"))}
}

// listTriggers returns a table of the scheduling decisions that trigger a failure. Without verbose it has only the last
// eight. With verbose it has all, each with its caller and the go statement of its goroutine.
func listTriggers(triggers []investigate.Trigger, verbose bool) paragraph {
	const maxListed = 8
	p := paragraph{text: countTriggers(triggers) + " trigger it:"}
	switch {
	case len(triggers) == 1:
		p.text = countTriggers(triggers) + " triggers it:"
	case len(triggers) > maxListed && !verbose:
		p.text = fmt.Sprintf("%s trigger it. The last %d (-v shows all):", countTriggers(triggers), maxListed)
		triggers = triggers[len(triggers)-maxListed:]
	}
	for _, t := range triggers {
		p.rows = append(p.rows, t.Row)
		if (verbose || t.Kind == investigate.Hold) && t.Caller.Position != "" {
			p.rows = append(p.rows, source.Row{Location: t.Caller, Note: "caller"})
		}
		if verbose && t.Origin.Position != "" {
			p.rows = append(p.rows, source.Row{Location: t.Origin, Note: "starts " + t.Who})
		}
	}
	return p
}

var (
	triggerNouns = [...]string{
		investigate.Preemption: "preemption", investigate.Reordering: "reordering", investigate.SelectCase: "select choice",
		investigate.Delay: "delay", investigate.Hold: "hold",
	}
	numberWords = [...]string{1: "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"}
)

// countTriggers summarizes the scheduling decisions that trigger a failure by kind, as in "Two preemptions and one
// delay". triggers must not be empty.
func countTriggers(triggers []investigate.Trigger) string {
	var counts [len(triggerNouns)]int
	for _, t := range triggers {
		counts[t.Kind]++
	}
	var parts []string
	for kind, n := range counts {
		if n == 0 {
			continue
		}
		part := cli.Plural(n, triggerNouns[kind])
		if n < len(numberWords) {
			// Spell out the single digit with which part begins.
			part = numberWords[n] + part[1:]
		}
		parts = append(parts, part)
	}
	text := parts[len(parts)-1]
	if len(parts) > 1 {
		text = strings.Join(parts[:len(parts)-1], ", ") + " and " + text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// printTrace prints up to 80 steps of a trace. If it is merged with a passing run, printing starts ten steps before the
// first difference.
func printTrace(w io.Writer, rows []source.Row) {
	const contextRows, maxRows = 10, 80
	if len(rows) == 0 {
		return
	}
	heading := "Trace"
	firstDifference := slices.IndexFunc(rows, func(r source.Row) bool { return r.Side != source.Both })
	if firstDifference >= 0 {
		heading += ", merged with that of a passing schedule"
	}
	if skipped := firstDifference - contextRows; skipped > 0 {
		heading += ", after " + cli.Plural(skipped, "common step")
		rows = rows[skipped:]
	}
	paragraph{heading + ":", rows[:min(len(rows), maxRows)]}.print(w, 4)
	if n := len(rows) - maxRows; n > 0 {
		fmt.Fprintf(w, "      and %s\n", cli.Plural(n, "more step"))
	}
}

// beginCommand returns the first words of a command line that tests p as this command has.
func (c *Command) beginCommand(p *build.Package) []string {
	words := []string{"gyre", "test"}
	if c.Dir != "" {
		words = append(words, "-C", c.Dir)
	}
	words = slices.Concat(words, p.Flags, c.Flags.Words())
	if c.Shuffle != nil {
		words = append(words, fmt.Sprint("-shuffle=", *c.Shuffle))
	}
	if c.Vet != "" {
		words = append(words, "-vet="+c.Vet)
	}
	if c.Short {
		words = append(words, "-short")
	}
	if p.OnlyTypes {
		words = append(words, "--types")
	}
	if c.Leaks {
		words = append(words, "--leaks")
	}
	if c.Network {
		words = append(words, "--network")
	}
	return words
}

// finishCommand adds the package p and the arguments of its tests to the words of a command line, and quotes them.
func finishCommand(words []string, p *build.Package, args []string) string {
	words = append(words, p.Args...)
	if len(args) > 0 {
		words = append(append(words, "-args"), args...)
	}
	for i, w := range words {
		words[i] = cli.Quote(w)
	}
	return redact.Text(strings.Join(words, " "))
}

// reproduceCommand returns the command line that reproduces a failure, with every flag that affects the run. It names
// the seed only if no saved or default schedule fails.
func (c *Command) reproduceCommand(f *investigate.Failure) string {
	words := c.beginCommand(f.Package)
	if f.Finding.State == finding.Known { // otherwise it is only listed
		words = append(words, "-v")
	}
	// Only a pattern that skips subtests matters, since the command names a single test.
	if strings.Contains(c.Skip, "/") {
		words = append(words, "-skip", c.Skip)
	}
	// In real time a seed does not always reproduce the failure, so repeat the run.
	if f.RealTime && !f.UnderGoTest {
		words = append(words, "--count", "20")
	}
	if f.SavedTo == "" && !f.ByDefault && !(f.RealTime && f.UnderGoTest) {
		words = append(words, "--seeds", fmt.Sprintf("%d..%d", f.Seed, f.Seed))
	}
	run := "^" + f.Name + "$"
	// A failure that needs other tests in the same process must select them too, unless its saved schedule names them.
	if len(f.Together) > 0 && (f.SavedTo == "" || f.RealTime) {
		run = "^(" + strings.Join(f.Together, "|") + ")$"
	} else if f.After != "" {
		run = "^(" + f.After + "|" + f.Name + ")$"
	}
	if f.Test.Sub != "" {
		run += "/" + f.Test.Sub
	}
	return finishCommand(append(words, "-run", run), f.Package, f.FocusOnSpecs(c.Args))
}
