package check

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/message"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// A suspect is an error that Gyre does not know, and that could explain a symptom: a known message, or a finding. The
// known causes of that symptom would be a guess, so the report quotes the suspect and says that the cause is not known.
type suspect struct {
	eventlog.Line          // its first occurrence that fits a symptom
	symptoms      []string // the keys of messages, and the names of the places of findings
}

// How long before a symptom an error can explain it. One about the same subject may also come a little later, because
// programs log some failures only after a timeout.
const (
	sameSubjectBefore = time.Hour
	sameSubjectAfter  = time.Minute
	sameTopicBefore   = 5 * time.Minute
	anyBefore         = 10 * time.Second
	untimedBefore     = 3 // lines, in a text without times
)

// What a line is about, by the words of its source and its message. The first that matches counts.
var (
	housekeeping = regexp.MustCompile(`(?i)metric|usage|profil|telemetry|rotat(e|ing) log|log ?file|update check|` +
		`(latest|new) (version|release)`)
	aboutCalls   = regexp.MustCompile(`(?i)link\b|circuit|forwarder|payload|intercept|tproxy|\bdns\b`)
	aboutHosting = regexp.MustCompile(`(?i)token|jwt|auth|session|login|oidc|cert|\bkey|sign|credential|identit|polic|` +
		`posture|bind|terminator|listen|host|data ?model|raft|leader|\bctrl|control channel`)
)

// findSuspects returns the unknown errors of the log that could explain one of the messages or findings.
func (c *command) findSuspects(log *eventlog.Log, clues []oscillation.Clue, findings []oscillation.Finding) []suspect {
	failures := log.Failures()
	var suspects []suspect
	add := func(failure eventlog.Line, symptom string) {
		i := slices.IndexFunc(suspects, func(s suspect) bool { return s.Text == failure.Text })
		if i < 0 {
			i, suspects = len(suspects), append(suspects, suspect{Line: failure})
		}
		if !slices.Contains(suspects[i].symptoms, symptom) {
			suspects[i].symptoms = append(suspects[i].symptoms, symptom)
		}
	}
	for i := range clues {
		for _, failure := range accompanying(failures, &clues[i], log.Occurrences(clues[i].Text)) {
			add(failure, clues[i].Text)
		}
	}
	for i := range findings {
		for _, failure := range failures {
			if c.couldExplainFinding(&failure, &findings[i]) {
				add(failure, findings[i].Names.String())
			}
		}
	}
	return suspects
}

// weigh returns the known messages of the log, and the unknown errors that could explain one of them or a finding. A
// message with such an error has no known cause, unless --all is given.
func (c *command) weigh(
	detector *oscillation.Detector, findings []oscillation.Finding, log *eventlog.Log,
) ([]oscillation.Clue, []suspect) {
	clues := detector.Clues()
	suspects := c.findSuspects(log, clues, findings)
	for i := range clues {
		if !c.All && isSuspected(suspects, clues[i].Text) {
			clues[i].Doubt()
		}
	}
	return clues, suspects
}

// accompanying returns the failures that could explain the occurrences of a message. In a long log some error precedes
// some occurrence by chance, so failures count only if they explain the first occurrence, or if those from one source
// explain half of all.
func accompanying(failures []eventlog.Line, clue *oscillation.Clue, occurrences []eventlog.Line) []eventlog.Line {
	var fitting []eventlog.Line
	explained := map[string]map[int]bool{} // by source, the indexes of occurrences
	for _, failure := range failures {
		fits := false
		for i := range occurrences {
			if !couldExplain(&failure, &occurrences[i], clue) {
				continue
			}
			if explained[failure.Source] == nil {
				explained[failure.Source] = map[int]bool{}
			}
			explained[failure.Source][i], fits = true, true
		}
		if fits {
			fitting = append(fitting, failure)
		}
	}
	return slices.DeleteFunc(fitting, func(failure eventlog.Line) bool {
		return !explained[failure.Source][0] && 2*len(explained[failure.Source]) < len(occurrences)
	})
}

// couldExplain reports whether an unknown failure could be the cause of symptom, a line with the message clue.
func couldExplain(failure, symptom *eventlog.Line, clue *oscillation.Clue) bool {
	lead := symptom.Time.Sub(failure.Time)
	timed := !failure.Time.IsZero() && !symptom.Time.IsZero()
	same, other := compareSubjects(failure, symptom)
	if same {
		return !timed || -sameSubjectAfter <= lead && lead <= sameSubjectBefore
	}
	// Otherwise only the order of the lines of one program relates the two. That is too little to doubt a message which
	// gives its own cause.
	givesCause := clue.Basis == message.Certain && !clue.MayHave(message.Consequence)
	follows := lead < 0 && timed || (lead == 0 || !timed) && failure.Number > symptom.Number
	if other || givesCause || follows || failure.File != symptom.File {
		return false
	}
	if !timed && symptom.Number-failure.Number > untimedBefore || timed && lead > sameTopicBefore {
		return false
	}
	justBefore := !timed || lead <= anyBefore
	switch words := failure.Source + " " + failure.Text; {
	case housekeeping.MatchString(words):
		return false
	case aboutCalls.MatchString(words):
		return justBefore && aboutCalls.MatchString(symptom.Source+" "+symptom.Text)
	default:
		return justBefore || aboutHosting.MatchString(words)
	}
}

// compareSubjects reports whether two lines name the same connection, session, service or the like. If they do not,
// other says whether they name different ones.
func compareSubjects(a, b *eventlog.Line) (same, other bool) {
	differentService := false
	for _, x := range a.About {
		if !slices.ContainsFunc(b.About, func(y eventlog.Subject) bool { return y.Kind == x.Kind }) {
			continue
		}
		// A router has its id in most of its lines, and every program counts its connections from 1.
		isCounter := strings.Trim(x.ID, "0123456789.") == ""
		switch {
		case !slices.Contains(b.About, x):
			other = true
			differentService = differentService || strings.HasPrefix(x.Kind, "service")
		case x.Kind != "routerId" && (!isCounter || a.File == b.File):
			same = true
		}
	}
	return same && !differentService, other
}

// couldExplainFinding reports whether an unknown failure could be the cause of a finding. It must name the service,
// or else be about hosting and come shortly before a terminator went missing.
func (c *command) couldExplainFinding(failure *eventlog.Line, f *oscillation.Finding) bool {
	if f.Verdict.Status == verdict.Holds {
		return false
	}
	lead, namesOther := f.From.Sub(failure.Time), false
	for _, s := range failure.About {
		if !strings.HasPrefix(s.Kind, "service") {
			continue
		}
		if id := c.aliases.Word("service", s.ID); id == f.Service || id == f.Names.Service {
			return failure.Time.IsZero() || -sameSubjectAfter <= lead && lead <= sameSubjectBefore
		}
		namesOther = true
	}
	words := failure.Source + " " + failure.Text
	return f.Verdict.Property == oscillation.NoMissing && !namesOther && 0 <= lead && lead <= sameTopicBefore &&
		aboutHosting.MatchString(words) && !housekeeping.MatchString(words) && !aboutCalls.MatchString(words)
}

// isSuspected reports whether one of the suspects could explain a symptom.
func isSuspected(suspects []suspect, symptom string) bool {
	return slices.ContainsFunc(suspects, func(s suspect) bool { return slices.Contains(s.symptoms, symptom) })
}

// shownSuspects returns the suspects that a report quotes. With --anonymous there are none, because a line may contain
// any name.
func (c *command) shownSuspects(suspects []suspect) []suspect {
	switch {
	case c.Anonymous:
		return nil
	case c.All:
		return suspects
	}
	return suspects[:min(len(suspects), suspectsShown)]
}

// suspectsText returns the paragraph with which a report begins if there are suspects.
func (c *command) suspectsText(suspects []suspect) string {
	if suspects == nil {
		return ""
	}
	const head = "The cause is not known: errors that are unknown to Gyre could explain what follows"
	if c.Anonymous {
		return cli.Hang(head+". --anonymous does not quote them.", cli.Width(endless), 0) + "\n"
	}
	text := cli.Hang(head+".", cli.Width(endless), 0)
	shown := c.shownSuspects(suspects)
	for _, s := range shown {
		text += "  " + cli.Hang(s.Text, cli.Width(endless), 4) + "    " + origin(&s.Line) + "\n"
	}
	if more := len(suspects) - len(shown); more > 0 {
		text += fmt.Sprintf("  and %d more (--all shows them)\n", more)
	}
	return text + "\n"
}

// origin says where a line is and what logged it, as in "router.log:12, from state.GetApiSession".
func origin(line *eventlog.Line) string {
	place := line.File.Title()
	if place == "-" {
		place = "stdin"
	}
	if !line.File.Unwrapped {
		place += fmt.Sprint(":", line.Number)
	}
	if line.Source != "" {
		place += ", from " + line.Source
	}
	return place
}
