package intest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/redact"
)

// Width fits messages into 80 columns after go test has indented them.
const Width = 72

// A Message is what a campaign tells its test.
type Message struct {
	Text  string
	Fails bool // it fails the test
}

// Print passes messages on to t.
func Print(t testing.TB, messages []Message) {
	t.Helper()
	for _, m := range messages {
		if m.Fails {
			t.Error(cli.Safe(m.Text))
		} else {
			t.Log(cli.Safe(m.Text))
		}
	}
}

// Test runs the campaign, and reports to t. It does so at the end, where go test attributes the messages to the user's
// line. Until then it only names the findings, and only under -v.
func (c Campaign[C]) Test(t testing.TB) {
	t.Helper()
	var found []*campaign.Failure[C]
	c.onFound(func(f *campaign.Failure[C]) {
		found = append(found, f)
		if testing.Verbose() {
			fmt.Fprint(t.Output(), cli.Safe(cli.Hang("found "+f.Finding.Title(), Width, 4)))
		}
	})
	var ending []Message
	defer func() { // The user's code may end the test with t.Fatal or t.Skip, which must not hide what was found.
		t.Helper()
		Print(t, slices.Concat(c.describeAll(found), c.describePending(), ending))
	}()
	report, err := c.Run(context.Background())
	ending = append(c.conclusion(found, report, err), c.sendAnswer(found, report, err)...)
}

// Messages runs the campaign, and returns what Test would report. It is for a process that has no test to report to.
// run is c.Run, or a function that calls it.
func (c Campaign[C]) Messages(run func(context.Context) (*campaign.Report[C], error)) []Message {
	var found []*campaign.Failure[C]
	c.onFound(func(f *campaign.Failure[C]) { found = append(found, f) })
	report, err := run(context.Background())
	return slices.Concat(c.describeAll(found), c.conclusion(found, report, err), c.sendAnswer(found, report, err))
}

// A Grouper is a Subject in which one mistake often shows as several findings, and which describes them together.
type Grouper[C any] interface {
	// Describe describes failures that have been explained, in lines of at most the given width. command returns the
	// command that reproduces one of them.
	Describe(found []*campaign.Failure[C], command func(*campaign.Failure[C]) string, width int) string
}

// describeAll returns the messages about failures, with their files and the commands that reproduce them.
func (c Campaign[C]) describeAll(found []*campaign.Failure[C]) (messages []Message) {
	if g, ok := c.subject.Subject.(Grouper[C]); ok && len(found) > 0 {
		text := "\n" + redact.Text(g.Describe(found, c.replayCommand, Width))
		if !c.subject.OnlyReplays() {
			text = c.subject.Totals() + text
		}
		for _, f := range found {
			if f.UnsavedText != "" {
				text = strings.TrimSuffix(text, "\n") + "\n" + unsaved(f) // The last line may be a command.
			}
		}
		return []Message{{text, slices.ContainsFunc(found, func(f *campaign.Failure[C]) bool { return f.Finding.Fails })}}
	}
	for _, f := range found {
		text := c.subject.Details(f) + "\n"
		switch {
		case f.UnsavedText != "":
			text += unsaved(f)
		case f.Saving == campaign.Replayed:
			text += "replayed " + f.File + "\n"
		case f.File != "":
			text += "saved to " + f.File + "\n"
		case len(f.Finding.Files) > 0:
			text += "saved before in " + strings.Join(f.Finding.Files, ", ") + "\n"
		}
		if command := cmp.Or(f.Command, c.replayCommand(f)); command != "" {
			text += "reproduce: " + command + "\n"
		}
		messages = append(messages, Message{text, f.Finding.Fails})
	}
	return messages
}

// describePending returns a message for each failure that was waiting for its investigation when the test ended.
func (c Campaign[C]) describePending() (messages []Message) {
	for _, f := range c.driver.Pending() {
		state := c.driver.Judge(f.Occurrence)
		text := cli.Hang(cli.Printable("the test ended before this failure was investigated: "+state.Title()), Width, 4)
		if command := c.replayCommand(f); command != "" {
			text += "reproduce: " + command + "\n"
		}
		messages = append(messages, Message{text, state.Fails})
	}
	return messages
}

// unsaved says why the file of f could not be written, and what it would have had.
func unsaved[C any](f *campaign.Failure[C]) string {
	return fmt.Sprintf("%v\nto keep the finding, save this text there:\n\n%s\n", f.SaveErr, f.UnsavedText)
}

// replayCommand returns the command that replays the file of f. If there is no file, it returns f.Command.
func (c Campaign[C]) replayCommand(f *campaign.Failure[C]) string {
	if f.File == "" {
		return f.Command
	}
	return c.subject.command() + " -gyre.replay " + cli.Quote(f.File)
}

// conclusion returns the messages with which a test ends: why findings are stale, the totals, the list of findings, and
// what was owed and not done.
func (c Campaign[C]) conclusion(found []*campaign.Failure[C], r *campaign.Report[C], err error) (messages []Message) {
	add := func(text string, fails bool) {
		if text != "" || fails {
			messages = append(messages, Message{strings.TrimSuffix(text, "\n"), fails})
		}
	}
	for _, f := range r.Findings {
		if gone := r.Gone[f.ID]; f.State == finding.Stale {
			add(gone.File.Path+" is stale:\n"+cli.Hang(cli.Printable(gone.Why), Width, 0), false)
		}
	}
	_, isGrouper := c.subject.Subject.(Grouper[C])
	isDescribed := isGrouper && len(found) > 0
	if !c.subject.OnlyReplays() && !isDescribed {
		add(c.subject.Totals(), false)
	}
	text := finding.List(r.Findings, Width)
	switch {
	case !finding.AnyFails(r.Findings) || c.driver.Accept != "":
	case isDescribed: // The list would push the description off the screen.
		text = finding.Count(r.Findings) + "; add -gyre.accept REASON to a command\nabove to mark its finding as known.\n"
	default:
		text += "To mark them as known, run the test with -gyre.accept REASON.\n"
	}
	if summary := campaign.Summary(r.Problems, Width); summary != "" {
		text += "\n" + summary // Without findings, this keeps go test's prefix off the first line.
	}
	for _, err := range []error{r.AcceptErr, err} {
		if err != nil {
			text += err.Error() + "\n"
		}
	}
	add(text, err != nil || r.Outcome() != cli.Holds)
	return messages
}
