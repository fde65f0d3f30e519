// Package historyfile reads histories from files: the JSON lines of gyre run --history, and Jepsen's histories as EDN
// or as JSON.
package historyfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"gyre/internal/gosim/history"
	"gyre/sim"
)

// Limits of a file. history.MaxOps applies too.
const (
	MaxSize   = 512 << 20 // bytes, after decompression
	maxDepth  = 200       // of nested collections
	maxErrors = 10        // different errors that are reported
)

// A File is a history that has been read.
type File struct {
	History  *history.History
	HasTimes bool
	// FaultsEnd is the time of the nemesis's last operation, or 0 if it has none. It is sim.Never if the format does
	// not record faults.
	FaultsEnd sim.Time
	Skipped   int // entries of the nemesis, and of other processes that are no clients

	escapes bool // values have been turned into words; see value.word
}

// Options say what a Jepsen history leaves open.
type Options struct {
	// Model decides what :read and :add mean. If it is nil, the operations have to show that.
	Model *history.Model
}

// Read reads a history file, whose text may be cut into pieces anywhere. It keeps only the operations in memory. The
// error is that of the pieces, or else has one line for each kind of bad entry, which begins with its first place.
func Read(pieces iter.Seq2[string, error], o Options) (*File, error) {
	var unreadable error
	r := reader{limit: history.MaxOps}
	for e, err := range entries(func(yield func(string) bool) {
		// The rest is read even if it is not wanted, since a file that is damaged or too large explains its bad entries.
		isWanted := true
		for piece, err := range pieces {
			unreadable, isWanted = err, isWanted && yield(piece)
		}
	}) {
		if !r.add(e, err) {
			break
		}
	}
	switch {
	case unreadable != nil:
		return nil, unreadable
	case len(r.errs) > 0:
		return nil, r.errs.join()
	case !r.hasFormat:
		return nil, errors.New("the file has no operations")
	case r.isOwn:
		return r.own.finish(), nil
	}
	return r.jepsen.finish(o)
}

var errTooLong = fmt.Errorf("the history has more than %d operations", history.MaxOps)

// A reader decodes entries in the format of the first, and collects their errors.
type reader struct {
	own              ownReader
	jepsen           jepsenReader
	hasFormat, isOwn bool

	errs   entryErrors
	gaveUp bool // entries are only counted from here on

	// operations counts the entries that are certain to be operations, up to the first that is no map. The readers of the
	// formats check the limit again.
	operations, limit int
	isMalformed       bool
}

// add takes the next entry, or the reason why it is no map. It reports whether later ones can change the result. If
// there are too many operations, that is the only error.
func (r *reader) add(e entry, err error) bool {
	if err == nil && !r.hasFormat {
		r.hasFormat, r.isOwn = true, isOwn(e.text)
	}
	r.isMalformed = r.isMalformed || err != nil
	if !r.isMalformed && (r.isOwn || isSurelyInvocation(e.text)) {
		r.operations++
	}
	switch {
	case r.operations > r.limit:
		r.errs = entryErrors{{place: e.place, err: errTooLong}}
		return false
	case r.gaveUp:
		return !r.isMalformed
	case err != nil:
	case r.isOwn:
		err = r.own.read(e)
	default:
		err = r.jepsen.read(e)
	}
	if err != nil {
		r.errs.add(e.place, err)
	}
	r.gaveUp = r.errs.isFull() || errors.Is(err, errTooLong)
	return true
}

// isSurelyInvocation reports whether an entry of Jepsen's is the invocation by a client, as far as its text shows that.
func isSurelyInvocation(entry string) bool {
	_, rest, _ := strings.Cut(entry, "type")
	return strings.HasPrefix(strings.TrimLeft(rest, `": `), "invoke") && !strings.Contains(rest, "type") &&
		!strings.Contains(entry, "nemesis")
}

// isOwn reports whether an entry is in the format of gyre run --history, as opposed to one of Jepsen's.
func isOwn(entry string) bool {
	var fields struct{ Type json.RawMessage }
	if !isJSON(entry) {
		return false
	}
	if json.Unmarshal([]byte(entry), &fields) != nil {
		return !strings.Contains(entry, `"type"`)
	}
	return fields.Type == nil
}

// isJSON reports whether an entry is meant as JSON. In EDN, its first key would be a keyword.
func isJSON(entry string) bool {
	rest, isMap := strings.CutPrefix(entry, "{")
	return isMap && strings.HasPrefix(strings.TrimLeft(rest, " \t\r\n"), `"`)
}

// Recognize reports whether a text begins as a history does.
func Recognize(text string) bool {
	for e, err := range entries(slices.Values([]string{text})) {
		if err == nil && isOwn(e.text) {
			err = new(ownReader).read(e)
		} else if err == nil {
			_, err = parseEvent(e.text)
		}
		// A log may have lines of the type info too.
		return err == nil && (isOwn(e.text) || strings.Contains(text, "invoke"))
	}
	return false
}

// initialLines is the number of lines that the calls and the returns of the writes of WithInitial take.
const initialLines = 2

// WithInitial returns the history, preceded by a write of the given value to each register. If that is empty, as
// registers are at first, it returns the history itself.
func (f *File) WithInitial(initial string) *history.History {
	if initial == "" {
		return f.History
	}
	if f.escapes {
		initial = atomOf(initial).word()
	}
	var writes, later []*history.Op
	isWritten := map[string]bool{}
	for _, o := range f.History.Ops {
		moved := *o
		moved.Call.Line += initialLines
		if o.Status != history.Unanswered {
			moved.Return.Line += initialLines
		}
		later = append(later, &moved)
		if len(o.Args) == 0 || isWritten[o.Args[0]] {
			continue
		}
		isWritten[o.Args[0]] = true
		writes = append(writes, &history.Op{
			Client: history.Client{ID: -1, Name: "--initial"}, Verb: "put", Args: []string{o.Args[0], initial},
			Status: history.Completed, Call: history.Moment{Line: 1}, Return: history.Moment{Line: 2},
		})
	}
	return &history.History{Ops: append(writes, later...)}
}
