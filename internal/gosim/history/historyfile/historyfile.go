// Package historyfile reads histories from files: the JSON lines of gyre run --history, and Jepsen's histories as EDN
// or as JSON.
package historyfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"gyre/internal/gosim/history"
	"gyre/sim"
)

// Limits of a file. history.MaxOps applies too.
const (
	MaxSize   = 512 << 20 // bytes, after decompression
	maxDepth  = 200       // of nested collections
	maxErrors = 10        // bad entries that are reported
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

// Parse reads the text of a history file. The error has one line for each bad entry, which begins with its place.
func Parse(text string, o Options) (*File, error) {
	if err := checkLength(text, history.MaxOps); err != nil {
		return nil, err
	}
	var own ownReader
	var jepsen jepsenReader
	var read func(e entry) error
	var errs []error
	for e, err := range entries(text) {
		if err == nil && read == nil {
			read = jepsen.read
			if isOwn(e.text) {
				read = own.read
			}
		}
		if err == nil {
			err = read(e)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", e.place, err))
		}
		if len(errs) == maxErrors {
			errs = append(errs, errors.New("too many errors"))
		}
		if len(errs) > maxErrors || errors.Is(err, errTooLong) {
			break
		}
	}
	switch {
	case len(errs) > 0:
		return nil, errors.Join(errs...)
	case read == nil:
		return nil, errors.New("the file has no operations")
	case own.ops != nil:
		return own.finish(), nil
	}
	return jepsen.finish(o)
}

var errTooLong = fmt.Errorf("the history has more than %d operations", history.MaxOps)

// checkLength refuses a text with more than limit operations before they are decoded, which takes far more time and
// memory. It counts only the entries that are certain to be operations, so the readers check the limit again.
func checkLength(text string, limit int) error {
	if strings.Count(text, "{") <= limit {
		return nil
	}
	operations, isFirst, eachIsOne := 0, true, false
	for e, err := range entries(text) {
		if err != nil { // Parse reports it.
			break
		}
		if isFirst {
			isFirst, eachIsOne = false, isOwn(e.text)
		}
		if eachIsOne || isSurelyInvocation(e.text) {
			operations++
		}
		if operations > limit {
			return fmt.Errorf("%s: %w", e.place, errTooLong)
		}
	}
	return nil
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
	for e, err := range entries(text) {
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
		initial = value{isAtom: true, atom: initial}.word()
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
