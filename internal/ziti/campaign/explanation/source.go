package explanation

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/deciding"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A source is the step of a node and the code of the model that have caused an event.
type source struct {
	at     sim.Time
	caller deciding.Caller
}

// A sourceLog gives each event of a log its source. The source of a message's arrival is the code that has sent it.
type sourceLog struct {
	*eventLog
	deciding.Tracer
	sent map[reply]source
}

// A reply identifies an answer by the step that has sent it.
type reply struct {
	step uint64
	kind model.Kind
	term model.TermID
}

// Restart implements play.Restarter.
func (l *sourceLog) Restart() {
	l.eventLog.Restart()
	l.sent = map[reply]source{}
}

// Input implements sim.Observer.
func (l *sourceLog) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	l.Reset()
	if key := (reply{s.Cause, in.Msg.Kind, in.Msg.Term}); in.Kind == sim.Deliver {
		l.source = l.sent[key]
		delete(l.sent, key)
	}
	l.eventLog.Input(s, in)
	l.source = source{}
}

// Effect implements sim.Observer.
func (l *sourceLog) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	l.source = source{s.At, l.Next()}
	switch m := &e.Msg; m.Kind {
	case model.CreateReply, model.RemoveReply, model.SDKAnswer, model.SDKClosed:
		l.sent[reply{s.Step, m.Kind, m.Term}] = l.source
	}
	l.eventLog.Effect(s, e)
	l.source = source{}
}

// needsSources reports whether nothing else leads from the failure to the model's code: neither an edit, nor a
// catalogued bug. Old releases, versions and the registries of users are not run to work on the model.
func (f *Failure) needsSources() bool {
	a, err := plan.Algorithm(f.Algorithm)
	isCurrent := err == nil && attribution.Covers(a) && f.Version == "" && f.Registry == nil
	return isCurrent && !f.Blame.IsKnown() && f.Bug == ""
}

// maxSources is the number of events whose code a failure shows.
const maxSources = 4

// sourceText shows the code behind the last events, each with the value that the argument now has in its node's Step.
func sourceText(events []explain.Step, sources []source, width int) string {
	var shown []deciding.Caller
	text := ""
	for i, s := range slices.Backward(sources) {
		lines := s.caller.Lines()
		if lines == nil || len(shown) == maxSources || slices.Contains(shown, s.caller) {
			continue
		}
		shown = append(shown, s.caller)
		title := fmt.Sprintf("%s %s (now=%d)", events[i].Actor, events[i].Text, int64(s.at))
		text = indent + indent + cli.Hang(cli.Printable(title), width-2*len(indent), 2*len(indent)) +
			indent + strings.Join(lines, "\n"+indent) + "\n" + text
	}
	if text == "" {
		return ""
	}
	return "\n" + indent + "The code behind the last steps (docs/debugging.md#the-model-of-openziti):\n" + text
}
