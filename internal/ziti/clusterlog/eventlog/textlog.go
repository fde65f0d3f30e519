package eventlog

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"gyre/internal/ziti/clusterlog/message"
)

// A text log is the ordinary diagnostic output of an OpenZiti program, as opposed to a controller's event log. It
// mentions creates and deletes of terminators, but omits who edited what, and covers only that program's own actions.

// AnyProgram is the host of a terminator when a text log says that a program hosts the service, but not which one.
const AnyProgram = "a program"

// messageEvents maps log messages to the events that they stand for. The last two come from routers.
var messageEvents = map[string]Event{
	"created terminator":                              {Kind: TerminatorCreated},
	"removed terminator":                              {Kind: TerminatorDeleted, Author: Author{Type: "router"}},
	"removed terminators":                             {Kind: TerminatorDeleted, Author: Author{Type: "router"}},
	"terminator not valid, queuing terminator delete": {Kind: TerminatorDeleted, Author: Author{Type: "controller"}},
	"terminator established":                          {Kind: TerminatorCreated},
	"remove terminator succeeded":                     {Kind: TerminatorDeleted, Author: Author{Type: "router"}},
}

var (
	noTerminators    = regexp.MustCompile(`service ([\w.-]+) has no (online )?terminators`)
	routerConnection = regexp.MustCompile(`detected (?:edge )?router with id ([\w.-]+) (dis)?connecting`)
	terminatorIDs    = regexp.MustCompile(`\bterminatorIds(?:=\[|":|=")\[([^\]]*)`)
)

// fieldSyntaxes lists the separators between a field's name and value, each with the characters that end the
// value.
var fieldSyntaxes = [...]struct{ separator, endChars string }{{"=[", "]"}, {`":"`, `"`}, {`="`, `"`}, {"=", " \t\"["}}

// tunnelerMarkers occur in the messages about terminators that a router hosts itself.
var tunnelerMarkers = [][]byte{[]byte("unnelTerminator"), []byte("tunnel_terminator"), []byte("edge_tunnel")}

// A textParser extracts events from a text log.
type textParser struct {
	isZiti   bool // some line has mentioned OpenZiti
	clock    timeParser
	services map[string]string // that a router hosts, by terminator
	pretty   prettyJoiner
	stack    stackReader
	writer   Writer // the program that last logged its start
	unknown  unknownLines
	sample   failureLog
	number   uint64 // of the current line in its file

	period    Period // of the lines whose time has been parsed
	lastTimed []byte // the last line that may have a time, unless an event came after it

	// held has the messages that other programs write too, from the lines since heldSince. They count as soon as a line
	// mentions OpenZiti, as the stack trace after a panic does.
	held      []Event
	heldSince int
	lines     int // so far
}

// servicesMax limits the memory of a textParser.
const servicesMax = 100_000

// pasteMax is the number of lines up to which a text is taken for something that a person has pasted. It also limits
// how long a message is held back.
const pasteMax = 50

// zitiWords show that a line comes from OpenZiti. A shortened stack trace has only the names of packages, and the
// console format leaves out the name of the organization.
var zitiWords = message.NewSearch([]string{
	"ziti", "Ziti", "ZITI", "zrok", "xgress", "handler_ctrl", "handler_edge_ctrl", "sdk-golang",
	"tunnel-cbs", "tunnel-sdk", " tlsuv:", " channel/v", " transport/v2", " foundation/v2", " storage/boltz",
	" fabric/router", " fabric/controller", " edge/router", " edge/controller", " edge/tunnel",
})

// parseLine returns the timestamped events in a line of a text log. It also reports whether the line comes from
// OpenZiti, which it does if it has events or a word that is typical of OpenZiti. A line without events is kept to be
// quoted in the report.
//
// Some known messages are written by other programs too. extractEvents puts these into s.held, where they wait until a
// line mentions OpenZiti. They are then returned with that line's events.
func (s *textParser) parseLine(line []byte) (events []Event, fromZiti bool) {
	line = s.pretty.join(normalizeLine(line))
	mentionsZiti := zitiWords.In(line, 0) >= 0
	s.isZiti = s.isZiti || mentionsZiti
	s.lines++
	s.expireHeld()
	if mentionsZiti {
		s.noteWriter(line) // it may announce which program writes the log
	}
	events = s.stamp(s.extractEvents(line), line)
	crashedIn, inTrace := s.stack.read(line)
	if len(events) == 0 && !inTrace {
		s.noteUnexplained(line)
	}
	if s.isZiti && s.held != nil {
		events = append(s.releaseHeld(), events...)
	}
	s.stack.begin(line, events)
	s.stack.begin(line, s.held)
	events = append(events, crashedIn...)
	return events, mentionsZiti || len(events) > 0
}

// expireHeld drops the held messages once they have waited for more than pasteMax lines. Their lines stay among the
// unexplained ones that the report quotes.
func (s *textParser) expireHeld() {
	if s.held != nil && s.lines-s.heldSince > pasteMax {
		s.held = nil
		const explained = false
		s.unknown.settleHeld(explained)
	}
}

// stamp gives events the time of their line, marks them as coming from a text log (Spoken), and returns them. It also
// extends the period that the log covers to that time.
func (s *textParser) stamp(events []Event, line []byte) []Event {
	if len(events) == 0 {
		return nil
	}
	at := s.clock.lineTime(line)
	s.period.Add(at)
	s.lastTimed = s.lastTimed[:0] // The line that was kept in case it ends the period is not the last one.
	for i := range events {
		events[i].Time, events[i].Spoken = at, true
	}
	if e := &events[0]; e.Kind == Clue || e.Kind == CircuitFailed {
		s.sample.addSymptom(e, line, s.number, &s.clock)
	}
	return events
}

// noteUnexplained handles a line of a text log that yielded no event. It keeps the line to be quoted in the report, and
// notes its time, which counts towards the period that the log covers.
func (s *textParser) noteUnexplained(line []byte) {
	// A program's first line gives its start time. Parsing it sets the clock for later lines, which may have only an
	// uptime.
	if bytes.Contains(line, []byte("starting at (")) {
		s.clock.lineTime(line)
	}
	isHeld := s.holdAmbiguousMessage(line)
	s.unknown.add(line, isHeld)
	if !isHeld {
		s.sample.addUnknown(line, s.number, &s.clock)
	}
	s.noteTime(line)
}

// holdAmbiguousMessage looks in line for a known message that both OpenZiti and other programs write, and reports
// whether there is one. The message waits in s.held until a later line shows that the log is from OpenZiti. If that is
// known already, such messages have become events at once, and there is nothing to hold.
func (s *textParser) holdAmbiguousMessage(line []byte) bool {
	if s.held == nil {
		s.heldSince = s.lines // The wait is counted from the first message that is held.
	}
	if s.isZiti {
		return false
	}
	const assumeZiti = true
	events := s.stamp(s.findClue(line, assumeZiti), line)
	s.held = append(s.held, events...)
	return events != nil
}

// releaseHeld returns the messages that were held back. Their lines no longer count as unknown.
func (s *textParser) releaseHeld() []Event {
	held := s.held
	s.held = nil
	s.unknown.settleHeld(true)
	return held
}

// pastedClues returns the messages that are still held back at the end of a short text. People paste bare errors, which
// do not name the program. A panic is left out, because it says nothing without the program.
func (s *textParser) pastedClues() []Event {
	isPanic := func(e Event) bool { return e.Cause == message.Panic }
	if s.lines > pasteMax || slices.ContainsFunc(s.held, isPanic) {
		return nil
	}
	return s.releaseHeld()
}

var (
	routerStart = regexp.MustCompile(`starting ziti[- ]router`)
	cSDKStart   = regexp.MustCompile(`Ziti C SDK version v?(\d+\.\d+\.\d+)`)
	goSDKFile   = regexp.MustCompile(`openziti/sdk-golang(?:/v\d+)?@(v\d+\.\d+\.\d+(?:-pre\d+)?)/`)
)

// noteWriter remembers the program and its version if the line announces its start.
func (s *textParser) noteWriter(line []byte) {
	if matchIfContains(line, "starting ziti", routerStart) != nil {
		s.writer = Writer{message.Router, fieldValue(line, "version")}
	} else if m := matchIfContains(line, "C SDK version", cSDKStart); m != nil {
		s.writer = Writer{message.CSDK, string(m[1])}
	}
}

// findClue returns an event for the known message in a line, or nil. isZiti is passed on to [message.Find].
func (s *textParser) findClue(line []byte, isZiti bool) []Event {
	m, key := message.Find(line, isZiti)
	if m == nil {
		return nil
	}
	clue := Event{Kind: Clue, Cause: key, Writer: s.writer}
	// Where a line names its source file, that has the version of the Go SDK, whichever program it is built into.
	if sdk := matchIfContains(line, "sdk-golang", goSDKFile); sdk != nil {
		clue.Writer = Writer{message.GoSDK, string(sdk[1])}
	}
	if m.Quote {
		clue.Quote = excerpt(line)
	}
	return []Event{clue}
}

// extractEvents returns the events in a line, without times. It looks for a known diagnostic message, the
// controller's version, a failed dial, a router connection, and finally terminator changes.
func (s *textParser) extractEvents(line []byte) []Event {
	if clue := s.findClue(line, s.isZiti); clue != nil {
		return clue
	}
	if bytes.Contains(line, []byte("starting ziti-controller")) {
		return []Event{{Version: fieldValue(line, "version")}}
	}
	if m := matchIfContains(line, "terminators", noTerminators); m != nil {
		cause := "NO_TERMINATORS"
		if saysOnline := len(m[2]) > 0; saysOnline {
			cause = "NO_ONLINE_TERMINATORS"
		}
		return []Event{{Kind: CircuitFailed, Cause: cause, Terminator: Terminator{Service: string(m[1])}}}
	}
	if m := matchIfContains(line, "detected ", routerConnection); m != nil {
		kind := RouterOnline
		if disconnecting := len(m[2]) > 0; disconnecting {
			kind = RouterOffline
		}
		return []Event{{Kind: kind, Entity: "routers", ID: string(m[1])}}
	}
	return s.terminatorEvents(line)
}

// matchIfContains matches re against line, but only if the line contains word. That test is much faster and
// rejects most lines.
func matchIfContains(line []byte, word string, re *regexp.Regexp) [][]byte {
	if !bytes.Contains(line, []byte(word)) {
		return nil
	}
	return re.FindSubmatch(line)
}

// terminatorEvents returns an event for each terminator that the line reports as created or deleted. Some messages
// omit the service, so it remembers each terminator's service from earlier lines.
func (s *textParser) terminatorEvents(line []byte) (events []Event) {
	if !bytes.Contains(line, []byte("erminator")) { // with a capital T or a small one
		return nil
	}
	id := fieldValue(line, "terminatorId", "terminator")
	t := Terminator{Service: fieldValue(line, "serviceId", "service"), Router: fieldValue(line, "routerId")}
	t.Called = fieldValue(line, "service")               // the service's name
	e, reportsChange := messageEvents[messageText(line)] // e is a template for the events
	namesTerminator, namesService := id != "", t.Service != ""
	if !reportsChange {
		if namesTerminator && namesService {
			s.rememberService(id, t.Service)
		}
		return nil
	}
	if namesTerminator && !namesService {
		t.Service = s.services[id]
	}

	// Unless the router's built-in tunneler wrote the line, it does not say which program hosts the service.
	if e.Kind == TerminatorCreated && !fromTunneler(line) {
		t.Host = AnyProgram
	}
	e.Entity, e.Terminator = Terminators, t
	for _, id := range batchIDsOr(line, id) {
		if id != "" {
			e.ID = id
			events = append(events, e)
		}
	}
	return events
}

// fromTunneler reports whether the code for the terminators that a router hosts itself has written the line.
func fromTunneler(line []byte) bool {
	return slices.ContainsFunc(tunnelerMarkers, func(part []byte) bool { return bytes.Contains(line, part) })
}

// batchIDsOr returns the ids that line lists if it is about a batch of terminators, and otherwise just single.
func batchIDsOr(line []byte, single string) []string {
	m := matchIfContains(line, "terminatorIds", terminatorIDs)
	if m == nil {
		return []string{single}
	}
	return strings.FieldsFunc(string(m[1]), func(r rune) bool { return strings.ContainsRune(`", `, r) })
}

// rememberService records the service of a terminator for later messages that omit it, unless the table is full.
func (s *textParser) rememberService(terminatorID, service string) {
	if len(s.services) >= servicesMax {
		return
	}
	if s.services == nil {
		s.services = map[string]string{}
	}
	s.services[terminatorID] = service
}

// fieldValue returns the value of the first of the named fields that a log line has, or "". It knows the forms
// name=[value], "name":"value", name="value" and name=value. It avoids regular expressions, which take ten times as
// long.
func fieldValue(line []byte, names ...string) string {
	for _, name := range names {
		for rest := line; ; {
			at := bytes.Index(rest, []byte(name))
			if at < 0 {
				break
			}
			inWord := at > 0 && isWordChar(rune(rest[at-1]))
			rest = rest[at+len(name):]
			for _, syntax := range fieldSyntaxes {
				if text, ok := bytes.CutPrefix(rest, []byte(syntax.separator)); ok && !inWord {
					if end := bytes.IndexAny(text, syntax.endChars); end >= 0 {
						text = text[:end]
					}
					return string(text)
				}
			}
		}
	}
	return ""
}

func isWordChar(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) }

// messageText returns a log line's message without its fields, for JSON, logfmt and OpenZiti's console format.
func messageText(line []byte) string {
	for _, begin := range []string{`"msg":"`, `msg="`} {
		if _, text, found := bytes.Cut(line, []byte(begin)); found {
			text, _, _ = bytes.Cut(text, []byte(`"`))
			return string(text)
		}
	}
	// In the console format the message follows the fields: {a=[1] b=[2]} message. Keep what follows the last "]" of the
	// fields, or the whole line if it has none, for which LastIndex returns -1.
	text := line[bytes.LastIndex(line, []byte("]} "))+1:]
	// If the line is itself quoted in JSON, it ends with an escaped newline and a quote.
	text, _, _ = bytes.Cut(text, []byte(`"`))
	return strings.TrimSpace(strings.TrimSuffix(strings.TrimPrefix(string(text), "} "), `\n`))
}
