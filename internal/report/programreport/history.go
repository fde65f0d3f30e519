package programreport

import (
	"fmt"
	"io"
	"strings"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/safefile"
)

// History prints how many of the clients' operations in a run were answered, since a verdict rests on those alone. If
// path is not empty, it also writes the operations there as JSON. The run must then have kept its history.
func History(w io.Writer, o *expect.Outcome, path string) error {
	if o.Answered.Calls > 0 {
		fmt.Fprintln(w, "note:", o.Answered)
	}
	if path == "" {
		return nil
	}
	var text strings.Builder
	if err := o.History.WriteJSON(&text); err != nil {
		return err
	}
	return safefile.Replace(path, text.String())
}
