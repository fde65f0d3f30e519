// Package history records the operations of clients, and checks them against consistency models: linearizable
// registers, sets, counters, queues, and transactions at four isolation levels. It knows nothing of processes or of the
// simulator's faults. docs/histories.md describes the lines that clients print.
//
// All checkers are sound: they report a violation only if no outcome of the unanswered operations could explain the
// history. An unanswered operation may take effect at any time after its call, or never.
package history

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strings"

	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/sim"
)

// A Moment is the place of a call or a return in a history.
type Moment struct {
	Line int // counted from 1 over all clients; it orders the events of one instant
	At   sim.Time
	// Label stands for At in reports, if the history comes from a file without times.
	Label string
}

// String returns the moment for a report.
func (m Moment) String() string { return cmp.Or(m.Label, explain.At(m.At).String()) }

// Never is the return of an operation that has none.
var Never = Moment{Line: math.MaxInt, At: sim.Never}

// A Status says what a client has learned about its operation.
type Status string

// The statuses of an operation.
const (
	Unanswered Status = "unanswered" // it may or may not have taken effect
	Completed  Status = "completed"
	Aborted    Status = "aborted" // it has not taken effect, and never will
)

// An Op is one operation of a client.
type Op struct {
	Client       Client
	Verb         string
	Args         []string
	Status       Status
	Result       string // the words after "return", separated by single spaces
	Call, Return Moment // the return of an unanswered operation is later than every other moment
	Place        string // such as "line 12", if the history comes from a file

	// Only Jepsen's dequeues have these.
	Turn    int     // counts from 1 the elements of a drain that has an order; they share its call and its return
	Failure Failure // why it is reported as failed
}

// A Failure is the reason of a dequeue that has failed. Jepsen's clients report an empty queue in that way, also when
// they merely do not reach a waiting element. So a failure says something only about elements that never come out.
type Failure uint8

// The reasons of a failed dequeue.
const (
	NoFailure    Failure = iota
	FoundEmpty           // the operation counts as completed
	OtherFailure         // the operation is aborted
)

// A Client runs one operation at a time.
type Client struct {
	ID   int    // unique in a history
	Name string // for people; a program that restarts is a new client with the same name
}

// MaxOps is the number of operations in the longest history that is checked.
const MaxOps = 1_000_000

// A History is the operations of all clients, in the order of their calls. The zero History is empty.
type History struct {
	Ops []*Op

	// StrayReturn is the name of the first client that printed a return while it had no call pending, or is empty. Such a
	// client runs operations concurrently, so its returns may have been matched with the wrong calls.
	StrayReturn string

	lines   int
	last    map[int]*Op // by the ID of the client
	tooLong bool
}

// Record adds a line that client c printed to the history. "call VERB ARGS" begins an operation, and "return RESULT"
// completes the client's latest one. Other lines are ignored.
func (h *History) Record(c Client, at sim.Time, line string) {
	if h.tooLong || !IsEvent(line) {
		return
	}
	words := strings.Fields(line)
	h.lines++
	now, last := Moment{Line: h.lines, At: at}, h.last[c.ID]
	switch {
	case words[0] == "call" && len(h.Ops) == MaxOps:
		h.tooLong = true
	case words[0] == "call":
		o := &Op{Client: c, Status: Unanswered, Call: now, Return: Never}
		if len(words) > 1 {
			o.Verb, o.Args = words[1], words[2:]
		}
		if h.last == nil {
			h.last = map[int]*Op{}
		}
		h.Ops, h.last[c.ID] = append(h.Ops, o), o
	case last == nil: // a program that has never printed a call is no client
	case last.Status != Unanswered: // a second return for one call; remember the first client that does this
		h.StrayReturn = cmp.Or(h.StrayReturn, c.Name)
	default:
		last.Status, last.Return, last.Result = Completed, now, strings.Join(words[1:], " ")
		// The result "aborted" means that the operation had no effect, except for a get, where it may be the value read.
		if last.Result == string(Aborted) && last.Verb != verbGet {
			last.Status, last.Result = Aborted, ""
		}
	}
}

// IsEvent reports whether the first word of a line is "call" or "return".
func IsEvent(line string) bool {
	for word := range strings.FieldsSeq(line) {
		return word == "call" || word == "return"
	}
	return false
}

// A Share counts operations.
type Share struct {
	Calls     int `json:"calls"`
	Completed int `json:"completed"`
	Aborted   int `json:"aborted,omitempty"`
}

// Share returns how many of the operations were answered.
func (h *History) Share() Share {
	s := Share{Calls: len(h.Ops)}
	for _, o := range h.Ops {
		switch o.Status {
		case Completed:
			s.Completed++
		case Aborted:
			s.Aborted++
		case Unanswered:
		}
	}
	return s
}

// Plus returns the sum of two shares.
func (s Share) Plus(t Share) Share {
	return Share{s.Calls + t.Calls, s.Completed + t.Completed, s.Aborted + t.Aborted}
}

// String returns a text such as "97 of 100 operations answered (97%), 4 of them aborted".
func (s Share) String() string {
	answered := s.Completed + s.Aborted
	text := fmt.Sprintf("%d of %d operations answered", answered, s.Calls)
	if s.Calls > 0 {
		text += fmt.Sprintf(" (%d%%)", 100*int64(answered)/int64(s.Calls))
	}
	if s.Aborted > 0 {
		text += fmt.Sprintf(", %d of them aborted", s.Aborted)
	}
	return text
}

// A Record is an operation as JSON.
type Record struct {
	Client int             `json:"client"`
	Host   string          `json:"host"`
	Op     string          `json:"op"`
	Args   []string        `json:"args"`
	Status Status          `json:"status"`
	Result string          `json:"result"`
	Call   RecordedMoment  `json:"call"`
	Return *RecordedMoment `json:"return"` // nil if it is unanswered
}

// A RecordedMoment is a moment as JSON.
type RecordedMoment struct {
	Line   int   `json:"line"`
	Micros int64 `json:"us"`
}

// Record returns the operation's form for JSON.
func (o *Op) Record() Record {
	r := Record{
		Client: o.Client.ID, Host: o.Client.Name, Op: o.Verb, Args: append([]string{}, o.Args...), Status: o.Status,
		Result: o.Result, Call: RecordedMoment{o.Call.Line, int64(o.Call.At)},
	}
	if o.Status != Unanswered {
		r.Return = &RecordedMoment{o.Return.Line, int64(o.Return.At)}
	}
	return r
}

// Operation is the inverse of Op.Record.
func (r Record) Operation() *Op {
	o := &Op{
		Client: Client{r.Client, cmp.Or(r.Host, fmt.Sprint("client ", r.Client))}, Verb: r.Op, Args: r.Args,
		Status: r.Status, Call: Moment{Line: r.Call.Line, At: sim.Time(r.Call.Micros)}, Return: Never,
	}
	if r.Return != nil {
		o.Return = Moment{Line: r.Return.Line, At: sim.Time(r.Return.Micros)}
	}
	if r.Status == Completed {
		o.Result = strings.Join(strings.Fields(r.Result), " ")
	}
	return o
}

// WriteJSON writes one line of JSON for each operation.
func (h *History) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	for _, o := range h.Ops {
		if err := encoder.Encode(o.Record()); err != nil {
			return err
		}
	}
	return nil
}

// call returns the operation as the client printed it, without the word "call".
func (o *Op) call() string { return abbreviate(strings.Join(append([]string{o.Verb}, o.Args...), " ")) }

// String returns the operation as one line of a report: its times, its client, the call and the result.
func (o *Op) String() string {
	end, what := "?", o.call()
	if o.Status != Unanswered {
		end = o.Return.String()
	}
	if (o.Verb == verbPut || o.Verb == verbAppend) && len(o.Args) > 1 {
		what = fmt.Sprintf("%s %s %q", o.Verb, o.Args[0], abbreviate(strings.Join(o.Args[1:], " ")))
	}
	switch {
	case o.Status == Aborted:
		what += " was aborted"
	case o.Status == Unanswered, o.Verb == verbPut: // there is no result to show
	case o.Verb == verbGet:
		what += fmt.Sprintf(" returned %q", abbreviate(o.Result))
	case o.Result != "":
		what += " returned " + abbreviate(o.Result)
	case o.Verb == verbDequeue || o.Verb == verbMembers:
		what += " returned nothing"
	}
	text := fmt.Sprintf("%s to %s  %s  %s", o.Call, end, o.Client.Name, what)
	if o.Place != "" && o.Call.Label == "" {
		return o.Place + "  " + text
	}
	return text
}

// abbreviate leaves out the middle of a long text. The end of a list is what matters most.
func abbreviate(text string) string {
	const head, tail = 60, 100
	runes := []rune(text)
	if len(runes) <= head+tail+len(" ... ") {
		return text
	}
	return string(runes[:head]) + " ... " + string(runes[len(runes)-tail:])
}

// errorf returns an error about an operation that no checker can interpret. It names the line.
func (o *Op) errorf(format string, args ...any) error {
	if o.Place != "" {
		return fmt.Errorf("%s: %q: %s", o.Place, o.call(), fmt.Sprintf(format, args...))
	}
	return fmt.Errorf("%s printed %q at %s: %s", o.Client.Name, strings.TrimSpace("call "+o.call()),
		display.Time(o.Call.At), fmt.Sprintf(format, args...))
}

// resultError returns the error for a result that is not one of those wanted.
func (o *Op) resultError(want string) error {
	if o.Place != "" {
		return o.errorf("it cannot have the result %q", abbreviate(o.Result))
	}
	return o.errorf("it is followed by %q (write %s)", strings.TrimSpace("return "+abbreviate(o.Result)), want)
}

// checkAcknowledgment rejects a result of a write, which may be an error message that must not count as success.
func (o *Op) checkAcknowledgment() error {
	if o.Result != "" && o.Result != "ok" {
		return o.resultError("return, or return aborted, or no return if the outcome is not known")
	}
	return nil
}

// groupByKey groups operations by their first argument. The groups are in the order of their first calls.
func groupByKey(ops []*Op) (groups [][]*Op) {
	index := map[string]int{}
	for _, o := range ops {
		i, ok := index[o.Args[0]]
		if !ok {
			i, index[o.Args[0]], groups = len(groups), len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], o)
	}
	return groups
}

// listElements splits a list that is written with spaces or commas, with or without brackets. So Go's and JSON's way of
// printing a list of numbers both work.
func listElements(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || r == ',' || r == '[' || r == ']' })
}

// isElement reports whether a word can be read back from a list.
func isElement(word string) bool { return !strings.ContainsAny(word, ",[]") && word != string(Aborted) }
