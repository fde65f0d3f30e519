package cli

import (
	"context"
	"fmt"
	"sync/atomic"

	"gyre/internal/redact"
)

// A Note is a remark beside a result. It is made by Remark if the result still answers what the user has asked, and by
// Omit if it does not. A house rule keeps all other code from printing "note:" or "warning:".
type Note struct {
	Kind NoteKind
	Text string
}

// A NoteKind says why a note may stand beside exit code 0.
type NoteKind uint8

// These are the kinds of notes.
const (
	// omission says that something which the user has asked for was dropped, replaced or not checked. Only Omit makes
	// such a note. In a campaign, a campaign.Problem has this role, and can be waived.
	omission NoteKind = iota

	Exempted      // The user's own exemption, waiver or flag has let something pass.
	Stale         // A saved finding no longer fits the code.
	NotApplicable // A property or a flag has nothing to apply to.
	OneRun        // One generated run among many has no result.
	Limit         // A limit that holds for every result, such as "a search is a sample".
	Advice        // Something that is worth knowing, and changes no result.
)

// Remark returns a note that leaves the result of the command as it is.
func Remark(kind NoteKind, format string, args ...any) Note {
	return Note{Kind: kind, Text: redact.Text(fmt.Sprintf(format, args...))}
}

// Omit returns a note that says what the command has dropped, replaced or not checked, and keeps the command from
// exiting with 0. The caller prints the note. ctx is the context of the command, which comes from WatchOmissions.
func Omit(ctx context.Context, format string, args ...any) Note {
	ctx.Value(omissionsKey{}).(*atomic.Bool).Store(true)
	return Note{Kind: omission, Text: redact.Text(fmt.Sprintf(format, args...))}
}

type omissionsKey struct{}

// WatchOmissions returns the context for a command, and a function that turns Holds into Inconclusive once Omit has
// been called with that context.
func WatchOmissions(ctx context.Context) (_ context.Context, correct func(Outcome) Outcome) {
	omitted := new(atomic.Bool)
	return context.WithValue(ctx, omissionsKey{}, omitted), func(outcome Outcome) Outcome {
		if omitted.Load() {
			return Worse(outcome, Inconclusive)
		}
		return outcome
	}
}

// Label returns the words with which the note begins.
func (n Note) Label() string {
	if n.Kind == omission {
		return "not checked"
	}
	return "note"
}

// String returns the label and the text.
func (n Note) String() string { return n.Label() + ": " + n.Text }
