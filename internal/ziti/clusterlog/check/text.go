package check

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// These limit the output unless --all is given.
const (
	findingsShown = 10      // lines
	servicesShown = 5       // names in a line
	suspectsShown = 5       // unknown errors before the answer
	passedShown   = 5       // files without events
	endless       = 1 << 20 // width of a line that does not go to a terminal, so that programs can search it
)

// textReport renders the report for people: unknown errors that could explain the rest, oscillations with a timeline
// and similar bugs, missing or orphaned terminators, explained replacements, diagnostic messages, gaps in the logs, and
// totals.
func (c *command) textReport(detector *oscillation.Detector, findings []oscillation.Finding, log *eventlog.Log) string {
	var b strings.Builder
	spins, nonSpins, explained := groupFindings(findings)
	stillWrong := slices.ContainsFunc(nonSpins, func(f oscillation.Finding) bool { return f.StillMissingOrOrphaned() })

	clues, suspects := c.weigh(detector, findings, log)
	explainer := newExplainer(detector.Versions(), clues, suspects)
	// The order matters: likelyCausesText uses up the log messages that explain a finding, and the rest stand alone.
	likelyCauses := explainer.likelyCausesText(nonSpins)
	messages := otherMessagesText(explainer, log)

	hasChanges := detector.Seen.Creates+detector.Seen.Deletes > 0
	onlyText := len(findings) == 0 && !hasChanges && !log.Lost()
	switch {
	case len(spins) > 0 || stillWrong: // These findings need no headline.
	case onlyText && messages != "": // They take the place of the headline, and are not repeated at the end.
		b.WriteString(strings.TrimPrefix(messages, "\n"))
		messages = ""
	case onlyText && hasErrors(log):
		b.WriteString("The log has errors that Gyre cannot explain, so the cause is not known.\n")
	default:
		b.WriteString(noOscillationText(detector, log) + "\n")
	}

	c.writeSpins(&b, detector, explainer, spins)
	if len(nonSpins) > 0 {
		if b.Len() > 0 {
			b.WriteString("\nMissing or left over:\n")
		}
		c.writeFindings(&b, nonSpins)
		b.WriteString(likelyCauses)
	}
	if len(explained) > 0 {
		b.WriteString("\nReplaced for a reason, or only a few times:\n")
		c.writeFindings(&b, explained)
	}
	c.writeLogRemarks(&b, detector, log, messages, suspects, stillWrong)
	return c.suspectsText(suspects) + b.String()
}

// otherMessagesText explains the diagnostic messages of the log that e has not used for a finding. It warns first if
// they may come from a program other than OpenZiti.
func otherMessagesText(e *explainer, log *eventlog.Log) string {
	text := e.cluesText()
	mayBeForeign := slices.ContainsFunc(log.Files, func(f *eventlog.File) bool { return f.Unnamed })
	if text != "" && mayBeForeign {
		return "\nThe text does not name OpenZiti. If one of its programs wrote it:\n" + text
	}
	return text
}

// writeSpins writes the oscillations, a timeline of the first ones, and the known bugs that they resemble.
func (c *command) writeSpins(
	b *strings.Builder, detector *oscillation.Detector, e *explainer, spins []oscillation.Finding,
) {
	if len(spins) == 0 {
		return
	}
	c.writeFindings(b, spins)
	shown := spins[:min(len(spins), findingsShown)]
	width := min(cli.Width(cli.PageWidth), cli.PageWidth)
	b.WriteString("\n" + drawTimelines(detector, shown, width))
	b.WriteString(e.knownBugsText(spins))
}

// groupFindings sorts findings into three groups. spins are oscillations (a terminator created and deleted over and
// over) without a known cause, nonSpins are terminators that were missing or orphaned, and explained are repeated
// replacements that are no violation.
func groupFindings(findings []oscillation.Finding) (spins, nonSpins, explained []oscillation.Finding) {
	for _, f := range findings {
		switch {
		case f.Verdict.Property != oscillation.NoSpin:
			nonSpins = append(nonSpins, f)
		case f.Verdict.Status == verdict.Holds:
			explained = append(explained, f)
		default:
			spins = append(spins, f)
		}
	}
	return spins, nonSpins, explained
}

// writeLogRemarks ends the report with remarks on the log as a whole, and the totals. explanations is the text about
// the log's diagnostic messages, and stillWrong says whether a terminator is still missing or orphaned.
func (c *command) writeLogRemarks(b *strings.Builder, detector *oscillation.Detector, log *eventlog.Log,
	explanations string, suspects []suspect, stillWrong bool) {
	if text := unreadText(log); text != "" {
		b.WriteString("\n" + cli.Hang(text, cli.Width(endless), 0))
	}
	b.WriteString(explanations)
	if text := c.unknownLinesText(log, suspects); text != "" {
		b.WriteString("\n" + text)
	}
	b.WriteString(flappingText(detector))
	// Advise on getting better logs, unless a log without terminator changes has shown a problem anyway.
	needsAdvice := detector.ShowsTerminators() || !stillWrong
	advice := []string{missingLogsText(detector), omissionsText(detector)}
	if !slices.ContainsFunc(log.Files, func(f *eventlog.File) bool { return f.Events > 0 }) { // only unknown errors
		advice = []string{textLogAdvice}
	}
	for _, text := range advice {
		if text != "" && needsAdvice {
			b.WriteString("\n" + cli.Hang(text, min(cli.Width(cli.PageWidth), cli.PageWidth), 0))
		}
	}
	b.WriteString("\n" + cli.Hang(totalsText(detector, log), cli.Width(endless), 0))
}

// flappingText names the routers that disconnected repeatedly, or returns "".
func flappingText(detector *oscillation.Detector) string {
	lines := detector.Flapping()
	if lines == nil {
		return ""
	}
	text := strings.Join(lines[:min(len(lines), servicesShown)], "; ") +
		". While a router is disconnected, clients cannot use its terminators."
	return "\n" + cli.Hang(text, min(cli.Width(cli.PageWidth), cli.PageWidth), 0)
}

// noOscillationText returns the headline for a log without an oscillation. If the log cannot rule one out, the
// headline says why.
func noOscillationText(detector *oscillation.Detector, log *eventlog.Log) string {
	switch {
	case log.Lost():
		return "It is not known whether a terminator oscillates: events could not be read."
	case detector.OnlyTextLogs() && detector.Seen.Creates+detector.Seen.Deletes > 0: // only text logs, no event logs
		return "No terminator oscillates in these text logs, but they do not show everything."
	case !detector.ShowsTerminators():
		return "The log does not show what happens to terminators."
	case len(detector.MissingLeaderLogs()) > 0:
		return "It is not known whether a terminator oscillates: a log is missing."
	case detector.TooShort():
		return fmt.Sprintf("The events span only %s, so the log does not say whether a terminator oscillates.",
			detector.To.Sub(detector.From).Round(time.Millisecond))
	// Diagnostic messages near the end of the log hint at a missing terminator.
	case detector.HintsAtMissing():
		return "It is not known whether each service has its terminator: the log ends with messages that suggest " +
			"otherwise. None oscillates."
	default:
		return "No terminator oscillates."
	}
}

// unreadText lists the files and lines where events could not be read, and why. It returns "" if everything was
// read.
func unreadText(log *eventlog.Log) string {
	var locations []string
	for _, f := range log.Files {
		if f.Err != nil {
			locations = append(locations, fmt.Sprintf("%s: %s", f.Title(), safefile.Reason(f.Err)))
		}
		for _, b := range f.Bad {
			if b.Lost {
				locations = append(locations, fmt.Sprintf("%s:%d: %s (%s)", f.Title(), b.First, b.Reason,
					cli.Plural(int(b.Lines), "line")))
			}
		}
	}
	if locations == nil {
		return ""
	}
	return "Not read: " + strings.Join(locations, "; ") + "."
}

const textLogAdvice = "A program's text log shows only its own actions. The controllers' event logs show more, " +
	"including who changes what: gyre check --print-config."

// missingLogsText returns advice on which further logs the user must supply for a verdict, or "" if none are
// needed. Only the leading controller logs changes of terminators, so the log of every leader is required.
func missingLogsText(detector *oscillation.Detector) string {
	if detector.OnlyTextLogs() { // there are only text logs, no event logs
		return textLogAdvice
	}
	during := func(m oscillation.Blind) string {
		return fmt.Sprintf("between %s and %s", m.From.Format(detector.TimeLayout()), m.To.Format(detector.TimeLayout()))
	}
	var logs []string
	for _, m := range detector.MissingLeaderLogs() {
		logs = append(logs, fmt.Sprintf("that of %s, which led %s", m.Leader, during(m)))
	}
	// quiet is a long interval in which the leader's log is present but has no line.
	quiet := detector.LongestLeaderSilence()
	switch {
	case logs != nil:
		return "Only the controller that leads the cluster writes what happens to terminators. Give this log, too: " +
			strings.Join(logs, "; ") + "."
	case quiet.Leader != "" && detector.ShowsTerminators():
		return fmt.Sprintf("%s led the cluster, but its log has no line %s. Either nothing happened to terminators, or a "+
			"part of that log is missing.", quiet.Leader, during(quiet))
	case !detector.ShowsTerminators():
		return "Only the controller that leads a cluster writes what happens to terminators. " +
			"Give the logs of all controllers."
	default:
		return ""
	}
}

// omissionsText says which kinds of events the controllers are not configured to log, or returns "".
func omissionsText(detector *oscillation.Detector) string {
	omitted := detector.Omissions()
	if omitted == nil || detector.OnlyTextLogs() {
		return ""
	}
	return "The log does not show " + strings.Join(omitted, " and ") + ". gyre check --print-config prints what the " +
		"controllers' configuration needs for that."
}

// writeFindings writes a line per finding, up to findingsShown without --all. Services with the same router, host
// and text share a line.
func (c *command) writeFindings(b *strings.Builder, findings []oscillation.Finding) {
	type groupKey struct{ router, host, text string }
	var groups []groupKey
	services := map[groupKey][]string{}
	for i := range findings {
		f := &findings[i]
		group := groupKey{f.Names.Router, f.Names.Host, f.Text()}
		if services[group] == nil {
			groups = append(groups, group)
		}
		services[group] = append(services[group], f.Names.Service)
	}
	for i, group := range groups {
		if i == findingsShown && !c.All {
			fmt.Fprintf(b, "and %d more (--all shows them)\n", len(groups)-i)
			return
		}
		names := services[group]
		if more := len(names) - servicesShown; more > 0 && !c.All {
			names = append(names[:servicesShown:servicesShown], fmt.Sprintf("%d more", more))
		}
		place := oscillation.Place{Service: strings.Join(names, ", "), Router: group.router, Host: group.host}
		b.WriteString(cli.Hang(place.String()+": "+group.text, cli.Width(endless), 2))
	}
}

// coveredPeriod returns the period of all lines that were read. Verdicts rest only on the period of the events, which
// may be shorter.
func coveredPeriod(detector *oscillation.Detector, log *eventlog.Log) eventlog.Period {
	period := log.TextPeriod()
	period.Add(detector.From)
	period.Add(detector.To)
	if countsFromStart := !detector.To.IsZero() && eventlog.Undated(detector.To); countsFromStart || period.To.IsZero() {
		return eventlog.Period{From: detector.From, To: detector.To}
	}
	return period
}

// totalsText summarizes what was read: lines, files, time span, creates and deletes, and the files without events.
func totalsText(detector *oscillation.Detector, log *eventlog.Log) string {
	lines := uint64(0)
	for _, f := range log.Files {
		lines += f.Lines
	}
	text := fmt.Sprintf("%s in %s", cli.Plural(int(lines), "line"), cli.Plural(len(log.Files), "file"))
	if period := coveredPeriod(detector, log); !period.From.IsZero() {
		during := fmt.Sprintf("from %s to %s UTC", period.From.Format(time.DateTime), period.To.Format(time.DateTime))
		if eventlog.Undated(period.To) {
			during = "without dates, so times count from the start of the program"
		}
		text += fmt.Sprintf(", %s: %s, %s", during, cli.Plural(int(detector.Seen.Creates), "create"),
			cli.Plural(int(detector.Seen.Deletes), "delete"))
	}
	if n := len(log.Passed); n > 0 { // files that were skipped because they are not logs
		names := log.Passed
		if n > passedShown {
			names = append(names[:passedShown:passedShown], fmt.Sprintf("%d more", n-passedShown))
		}
		text += "; no events in " + strings.Join(names, ", ")
	}
	return text
}

// drawTimelines draws a row of shaded blocks for each service and router that has a finding. A row spans the log
// from start to end; the lighter a block, the longer there was no terminator in its time slot.
func drawTimelines(detector *oscillation.Detector, findings []oscillation.Finding, width int) string {
	var places []oscillation.Place
	// A Comb is a histogram of outage time over the log; DarkBetween sums it over an interval.
	histograms := map[oscillation.Place][]oscillation.Comb{}
	nameWidth := 0
	for _, f := range findings {
		if histograms[f.Names] == nil {
			places = append(places, f.Names)
			nameWidth = max(nameWidth, len([]rune(f.Names.String())))
		}
		histograms[f.Names] = append(histograms[f.Names], f.Comb)
	}

	const gap, columnsMin = 2, 20 // the gap is between a name and its row
	columns := max(width-nameWidth-gap, columnsMin)
	from, to := detector.From.Format(detector.TimeLayout()), detector.To.Format(detector.TimeLayout())
	var b strings.Builder
	fmt.Fprintf(&b, "%-*s  %s%*s\n", nameWidth, "", from, columns-len(from), to)
	slotLength := detector.To.Sub(detector.From) / time.Duration(columns)
	for _, p := range places {
		fmt.Fprintf(&b, "%-*s  ", nameWidth, p)
		for i := range columns {
			at, outage := detector.From.Add(time.Duration(i)*slotLength), time.Duration(0)
			for _, histogram := range histograms[p] {
				outage += histogram.DarkBetween(at, at.Add(slotLength))
			}
			b.WriteRune(shade(outage, slotLength))
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// shade returns the block for a time slot of length total with the given outage. The shorter the outage, the more
// solid the block.
func shade(outage, total time.Duration) rune {
	blocks := []rune("█▓▒░ ")
	if outage <= 0 || total <= 0 {
		return blocks[0]
	}
	return blocks[min(1+int(outage*4/total), len(blocks)-1)]
}
