package check

import (
	"context"
	"errors"
	"fmt"
	"io"

	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
)

func printNote(errs io.Writer, note cli.Note) {
	fmt.Fprintln(errs, "gyre:", eventlog.Clean(note.String()))
}

// printNotes names unreadable lines, files without events and changes out of order. It returns the number of events
// that were read.
func printNotes(ctx context.Context, errs io.Writer, log *eventlog.Log) (events uint64) {
	for _, f := range log.Files {
		events += f.Events
		if f.Err != nil {
			printNote(errs, cli.Omit(ctx, "%s: %s", f.Title(), safefile.Reason(f.Err)))
		}
		printBadLines(ctx, errs, f)
		switch {
		// The file has events or errors to report, or the notes above already explain why not.
		case f.Events > 0 || f.Lost() || f.HasErrors():
		case f.Ordinary: // a program's text log, not an event log
			printNote(errs, cli.Remark(cli.NotApplicable, "%s does not mention terminators", f.Title()))
		default:
			printNote(errs, cli.Remark(cli.NotApplicable, "%s has no event", f.Title()))
		}
	}
	if late := log.Late(); late > 0 {
		printNote(errs, cli.Remark(cli.Advice, "%s in the wrong order: the clocks of the controllers differ, or the files "+
			"are of different clusters", cli.Plural(int(late), "change")))
	}
	return events
}

// printBadLines prints a note for each kind of line in a file that could not be used.
func printBadLines(ctx context.Context, errs io.Writer, f *eventlog.File) {
	for _, b := range f.Bad {
		text := fmt.Sprintf("%s:%d: %s (%s like this)", f.Title(), b.First, b.Reason, cli.Plural(int(b.Lines), "line"))
		// A text log, unlike a log of JSON events, is expected to have lines that are not events. The report quotes those
		// that may matter.
		isTextLog := f.Ordinary || f.UnknownLines() != nil
		isNotAnEvent := errors.Is(b.Reason, eventlog.ErrSilent) || errors.Is(b.Reason, eventlog.ErrForeign)
		switch {
		case b.Lost:
			printNote(errs, cli.Omit(ctx, "%s", text))
		case !isTextLog || !isNotAnEvent:
			printNote(errs, cli.Remark(cli.Advice, "%s", text))
		}
	}
}
