package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/known"
	"gyre/internal/ziti/clusterlog/message"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// An explainer writes the paragraphs of a report that give causes and advice. It joins findings with the messages that
// can explain them, and mentions each cause once.
type explainer struct {
	versions  message.Versions
	clues     []oscillation.Clue // the earliest first
	suspects  []suspect
	mentioned map[string]bool // causes, by their text
	explained map[string]bool // clues that have a paragraph or are part of another's, by their text
}

func newExplainer(versions message.Versions, clues []oscillation.Clue, suspects []suspect) *explainer {
	slices.SortStableFunc(clues, func(a, b oscillation.Clue) int { return a.From.Compare(b.From) })
	return &explainer{versions, clues, suspects, map[string]bool{}, map[string]bool{}}
}

// knownBugsText returns a paragraph for each finding in which a terminator is created and deleted over and over. It
// names the most similar known OpenZiti bug and gives advice. Each bug is mentioned only once, and so is the lack of a
// match.
func (e *explainer) knownBugsText(findings []oscillation.Finding) string {
	var b strings.Builder
	named, saidUnknown := map[string]bool{}, false
	for i := range findings {
		if !findings[i].Oscillates() {
			continue
		}
		bug, similarity := known.Nearest(&findings[i])
		switch {
		case bug == nil && !saidUnknown:
			saidUnknown = true
			ofVersion := ""
			if version := findings[i].Version; version != "" {
				ofVersion = " of " + version
			}
			fmt.Fprintf(&b, "\n%s looks like no known bug%s.\n", findings[i].Names, ofVersion)
		case bug != nil && !named[bug.Name]:
			named[bug.Name] = true
			names := strings.Join(append([]string{bug.Name}, bug.Like...), " or ")
			writeParagraph(&b, fmt.Sprintf("%s looks like %s (%d%%): %s", findings[i].Names, names, similarity, bug.Why), 0)
			writeAdvice(&b, bug, e.versions)
		}
	}
	return b.String()
}

// likelyCausesText returns a paragraph with the likely cause of each missing or orphaned terminator, and advice. If a
// diagnostic message in the log (a clue) can explain a finding, it is preferred to a cause that is only a general
// guess. No cause is given twice, and no general one for a finding that an unknown error could explain.
func (e *explainer) likelyCausesText(findings []oscillation.Finding) string {
	var b strings.Builder
	for i := range findings {
		f := &findings[i]
		bug := known.Explain(f)
		if isSuspected(e.suspects, f.Names.String()) && (bug == nil || bug.General) {
			continue
		}
		if clue := e.clueBehind(f); clue != nil && (bug == nil || bug.General) {
			// The wording is cautious, because a text log does not say which program should host a service.
			lead := "%s, likely cause, if this concerns its host: "
			if clue.From.After(f.From) { // A program may log a failure only after a timeout.
				lead = "%s, possible cause, although it was logged only later: "
			}
			e.writeClue(&b, clue, fmt.Sprintf(lead, f.Names))
			continue
		}
		if bug == nil || e.mentioned[bug.Why] {
			continue
		}
		e.mentioned[bug.Why] = true
		text := fmt.Sprintf("%s, likely cause: %s", f.Names, bug.Why)
		if bug.Name != "" {
			text = fmt.Sprintf("%s looks like %s: %s", f.Names, bug.Name, bug.Why)
		}
		if f.SDK != "" {
			text += fmt.Sprintf(" The program uses %s.", f.SDK)
		}
		writeParagraph(&b, text, 0)
		writeAdvice(&b, bug, e.versions)
	}
	return b.String()
}

// clueBehind returns the earliest diagnostic message of the log (a clue) that can explain the finding f, or nil. It
// applies only if a service still has no usable terminator when the log ends. A message that gives a cause is preferred
// to one that reports a consequence.
func (e *explainer) clueBehind(f *oscillation.Finding) *oscillation.Clue {
	stillMissing := f.Verdict.Property == oscillation.NoMissing && f.Going
	if !stillMissing {
		return nil
	}
	// Each entry lists what a message must be able to affect. The entries are tried in order.
	preferences := [][]message.Impact{{message.OnHosting, message.OnRouter}, {message.Consequence}}
	if f.Offline() { // The terminator exists, so only a problem of its router explains the finding.
		preferences = [][]message.Impact{{message.OnRouter}}
	}
	for _, impacts := range preferences {
		for i := range e.clues {
			if c := &e.clues[i]; c.MayHave(impacts...) && c.Precedes(f.From) {
				return c
			}
		}
	}
	return nil
}

// cluesText explains the messages that no finding has taken. Those that give a cause come first, each with the
// messages that may be its consequences.
func (e *explainer) cluesText() string {
	var b strings.Builder
	for _, consequences := range []bool{false, true} {
		for i := range e.clues {
			if c := &e.clues[i]; c.MayHave(message.Consequence) == consequences {
				e.writeClue(&b, c, "")
			}
		}
	}
	return b.String()
}

// writeClue explains a diagnostic message of the log (a clue), in a paragraph that begins with lead, followed by
// advice. It leaves out the causes that have been mentioned already, and writes nothing if none is left or the message
// has been explained before.
func (e *explainer) writeClue(b *strings.Builder, c *oscillation.Clue, lead string) {
	causes := e.unmentionedCauses(c)
	if e.explained[c.Text] || len(causes) == 0 {
		return
	}
	e.explained[c.Text] = true
	for _, cause := range causes {
		e.mentioned[cause.Why] = true
	}

	mostLikely := causes[0]
	e.writeClueParagraph(b, c, lead, mostLikely.Why)
	for _, cause := range causes {
		writeCauseAdvice(b, c, cause)
	}
}

// unmentionedCauses returns the possible causes of the message c that the report has not mentioned yet. If the log
// excludes all known causes or puts them in doubt, c has only a stand-in that says so, and that may be repeated.
func (e *explainer) unmentionedCauses(c *oscillation.Clue) []message.Cause {
	if c.Basis == message.Excluded || c.Basis == message.Doubted {
		return c.Causes
	}
	return slices.DeleteFunc(slices.Clone(c.Causes), func(cause message.Cause) bool { return e.mentioned[cause.Why] })
}

// writeCauseAdvice writes the bugs behind one cause of the message c, and advice on it. If c has several causes, it
// writes the cause itself first, as an item of a list.
func writeCauseAdvice(b *strings.Builder, c *oscillation.Clue, cause message.Cause) {
	oneOfSeveral, mayHaveUnknownCauses := len(c.Causes) > 1, c.Basis == message.Possible
	if oneOfSeveral {
		writeParagraph(b, "- "+cause.Why, 2)
	}
	if bugs := strings.Join(cause.Bugs(), " "); bugs != "" {
		writeLabelled(b, "bug", fmt.Sprintf("%s (gyre list bugs %[1]s)", bugs))
	}
	advice := known.Bug{Scenario: cause.Scenario, Versions: cause.Versions(), Until: cause.Until}
	if oneOfSeveral || mayHaveUnknownCauses {
		advice.If = cause.If // how to tell it from the other causes
	}
	writeAdvice(b, &advice, c.Versions)
}

// writeClueParagraph writes the paragraph that explains a diagnostic message of the log. It begins with lead, and why
// describes the most likely cause.
//
// The wording follows c.Basis, the strength of the evidence. The cause is Certain if OpenZiti's sources show no other,
// Indicated if the rest of the log points to it, and otherwise only Possible. Excluded means that the log rules out all
// known causes, and Doubted that an unknown error could explain the message.
func (e *explainer) writeClueParagraph(b *strings.Builder, c *oscillation.Clue, lead, why string) {
	// Say what the message means in any case (c.Sure), quote it and its possible consequences, and name the causes that
	// the log excludes.
	says := strings.TrimSpace(fmt.Sprintf("%s The log says %s.", c.Sure, quoteClue(c)))
	for _, consequence := range e.takeConsequences(c) {
		says += " That may be why it also says " + quoteClue(consequence) + "."
	}
	if c.RuledOut != nil {
		says += " It is not " + strings.Join(c.RuledOut, ", nor ") + "."
	}

	switch {
	case c.Basis == message.Certain:
		writeParagraph(b, lead+why+" "+says, 0)
	case c.Basis == message.Excluded || c.Basis == message.Doubted:
		writeParagraph(b, lead+says+" "+why, 0)
	case len(c.Causes) > 1: // The caller lists them.
		writeParagraph(b, lead+says+" The message has several known causes, the most likely first:", 0)
	case c.Basis == message.Indicated:
		writeParagraph(b, lead+says+" The rest of the log points to this cause: "+why, 0)
	default:
		writeParagraph(b, lead+says+" One known cause fits, and there may be others: "+why, 0)
	}
}

// takeConsequences returns the log's diagnostic messages that may be consequences of the message c and have not been
// explained yet. It marks them as explained, so that they get no paragraph of their own. Only a problem with hosting or
// with a router has consequences.
func (e *explainer) takeConsequences(c *oscillation.Clue) (taken []*oscillation.Clue) {
	if !c.MayHave(message.OnHosting, message.OnRouter) {
		return nil
	}
	for i := range e.clues {
		other := &e.clues[i]
		if c.MayCause(other) && !e.explained[other.Text] {
			e.explained[other.Text] = true
			taken = append(taken, other)
		}
	}
	return taken
}

// quoteClue quotes a message, and says how often it occurred and when, as in "3 times from 12:00:01 to 12:00:05".
func quoteClue(c *oscillation.Clue) string {
	times := "once"
	if c.Times > 1 {
		times = cli.Plural(int(c.Times), "time")
	}
	from, to := c.From.Format(c.Layout), c.To.Format(c.Layout)
	var when string
	switch {
	case c.To.IsZero(): // The log has no times.
	case c.Times <= 1:
		when = " at " + to
	case c.From.IsZero() || from == to:
		when = " until " + to
	default:
		when = " from " + from + " to " + to
	}
	if c.Function != "" {
		when += ", in " + c.Function
	}
	return fmt.Sprintf("%q, %s%s", cmp.Or(c.Quote, c.Text), times, when)
}

func writeParagraph(b *strings.Builder, text string, indent int) {
	b.WriteString("\n" + cli.Hang(text, min(cli.Width(cli.PageWidth), cli.PageWidth), indent))
}

func writeLabelled(b *strings.Builder, label, text string) {
	if text != "" {
		fmt.Fprintf(b, "  %-10s  %s", label, cli.Hang(text, min(cli.Width(cli.PageWidth), cli.PageWidth), 14))
	}
}

// writeAdvice writes a labelled line for each known fact about a bug: how to recognize it, the affected versions, the
// workaround, the harm that its commands can do in these versions, and the command that simulates the bug.
func writeAdvice(b *strings.Builder, bug *known.Bug, versions message.Versions) {
	writeLabelled(b, "likely if", bug.If)
	writeLabelled(b, "versions", bug.Versions)
	writeLabelled(b, "workaround", bug.Until)
	for _, caution := range message.Cautions(bug.Until, versions) {
		writeLabelled(b, "caution", caution)
	}
	if bug.Scenario == "" {
		return
	}
	compare := "gyre run " + bug.Scenario
	if bug.Release != "" {
		compare += " -a " + bug.Release
	}
	writeLabelled(b, "compare", compare)
}

// unknownLinesMax limits the quoted lines of all files together, unless --all is given.
const unknownLinesMax = 10

// unknownLines returns excerpts of the first log lines that Gyre cannot explain, without duplicates, and up to
// unknownLinesMax unless --all is given. With --anonymous it returns none, because a line may contain any name.
func (c *command) unknownLines(log *eventlog.Log) (lines []string) {
	if c.Anonymous {
		return nil
	}
	for _, f := range log.Files {
		for _, line := range f.UnknownLines() {
			if !slices.Contains(lines, line) && (c.All || len(lines) < unknownLinesMax) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// unknownLinesText quotes the first lines that Gyre cannot explain, or returns "". It leaves out the suspects that the
// report has quoted already, and says where an error is from.
func (c *command) unknownLinesText(log *eventlog.Log, suspects []suspect) string {
	var b strings.Builder
	failures := log.Failures()
	for _, line := range c.unknownLines(log) {
		if slices.ContainsFunc(c.shownSuspects(suspects), func(s suspect) bool { return s.Text == line }) {
			continue
		}
		if b.Len() == 0 {
			b.WriteString("These lines are unknown to Gyre, and may or may not matter:\n")
		}
		b.WriteString("  " + cli.Hang(line, cli.Width(endless), 4))
		if i := slices.IndexFunc(failures, func(l eventlog.Line) bool { return l.Text == line }); i >= 0 {
			b.WriteString("    " + origin(&failures[i]) + "\n")
		}
	}
	return b.String()
}
