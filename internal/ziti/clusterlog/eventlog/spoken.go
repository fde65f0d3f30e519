package eventlog

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"gyre/internal/ziti/clusterlog/message"
)

// The ordinary logs of OpenZiti's programs say in words what happens to terminators. They leave out who edits what, and
// each program writes only what it does itself.

// AnyProgram is the host of a terminator if an ordinary log says that a program hosts the service, but not which one.
const AnyProgram = "a program"

// spoken has the messages that stand for an event. The last two are those of routers.
var spoken = map[string]Event{
	"created terminator":                              {Kind: TerminatorCreated},
	"removed terminator":                              {Kind: TerminatorDeleted, Author: Author{Type: "router"}},
	"removed terminators":                             {Kind: TerminatorDeleted, Author: Author{Type: "router"}},
	"terminator not valid, queuing terminator delete": {Kind: TerminatorDeleted, Author: Author{Type: "controller"}},
	"terminator established":                          {Kind: TerminatorCreated},
	"remove terminator succeeded":                     {Kind: TerminatorDeleted, Author: Author{Type: "router"}},
}

var (
	unserved = regexp.MustCompile(`service ([\w.-]+) has no (online )?terminators`)
	router   = regexp.MustCompile(`detected (?:edge )?router with id ([\w.-]+) (dis)?connecting`)
	several  = regexp.MustCompile(`\bterminatorIds(?:=\[|":|=")\[([^\]]*)`)
)

// notations has the ways in which programs write a value after the name of its field, each with what ends the value.
var notations = [...][2]string{{"=[", "]"}, {`":"`, `"`}, {`="`, `"`}, {"=", " \t\"["}}

// tunneler has the parts of a message that says that the router hosts the terminator itself.
var tunneler = [][]byte{[]byte("unnelTerminator"), []byte("tunnel_terminator"), []byte("edge_tunnel")}

// speech reads an ordinary log.
type speech struct {
	ours     bool // it speaks of OpenZiti
	clock    clock
	services map[string]string // that a router hosts, by terminator
	object   []byte            // that has begun in a line before, as jq writes it
	errors   []string          // the first ones that are not about terminators
	crash    bool              // a program has crashed, and perhaps one of OpenZiti
}

// What is remembered.
const (
	servicesMax = 100_000
	objectMax   = 1 << 16
)

// read returns what a line says of terminators. ours reports whether it is a line of OpenZiti at all.
func (s *speech) read(line []byte) (events []Event, ours bool) {
	line = s.whole(asWritten(line))
	ours = bytes.Contains(line, []byte("ziti")) || bytes.Contains(line, []byte("zrok"))
	s.ours = s.ours || ours
	events = s.said(line)
	if len(events) == 0 {
		if bytes.Contains(line, []byte("starting at (")) {
			s.clock.read(line)
		}
		s.complain(line)
		return nil, ours
	}
	at := s.clock.read(line)
	for i := range events {
		events[i].Time, events[i].Spoken = at, true
	}
	return events, true
}

// whole joins the lines of an object that has one for each field. It returns nothing as long as the object goes on.
func (s *speech) whole(line []byte) []byte {
	part := bytes.TrimSpace(line)
	begins := len(part) == 1 && part[0] == '{'
	if len(s.object) == 0 && !begins || len(s.object) > objectMax {
		s.object = s.object[:0]
		return line
	}
	if begins {
		s.object = s.object[:0]
	}
	s.object = append(s.object, part...)
	if !bytes.HasPrefix(part, []byte("}")) {
		return nil
	}
	line, s.object = s.object, nil
	return line
}

// said returns the events of a line without their time.
func (s *speech) said(line []byte) []Event {
	if m, key := message.Find(line, s.ours); m != nil {
		clue := Event{Kind: Clue, Cause: key}
		if m.Quote {
			clue.Quote = excerpt(line)
		}
		return []Event{clue}
	}
	if s.crashed(line) {
		return []Event{{Kind: Clue, Cause: crash}}
	}
	if bytes.Contains(line, []byte("starting ziti-controller")) {
		return []Event{{Version: value(line, "version")}}
	}
	if m := found(line, "terminators", unserved); m != nil {
		cause := "NO_TERMINATORS"
		if len(m[2]) > 0 {
			cause = "NO_ONLINE_TERMINATORS"
		}
		return []Event{{Kind: CircuitFailed, Cause: cause, Terminator: Terminator{Service: string(m[1])}}}
	}
	if m := found(line, "detected ", router); m != nil {
		kind := RouterOnline
		if len(m[2]) > 0 {
			kind = RouterOffline
		}
		return []Event{{Kind: kind, Entity: "routers", ID: string(m[1])}}
	}
	return s.terminators(line)
}

// found returns what an expression finds in a line. Most lines lack the word that is part of it.
func found(line []byte, word string, of *regexp.Regexp) [][]byte {
	if !bytes.Contains(line, []byte(word)) {
		return nil
	}
	return of.FindSubmatch(line)
}

// terminators returns the terminators that a line says to be created or deleted.
func (s *speech) terminators(line []byte) (events []Event) {
	if !bytes.Contains(line, []byte("erminator")) {
		return nil
	}
	id := value(line, "terminatorId", "terminator")
	t := Terminator{Service: value(line, "serviceId", "service"), Router: value(line, "routerId")}
	t.Called = value(line, "service")
	e, known := spoken[words(line)]
	switch {
	case id != "" && t.Service == "":
		t.Service = s.services[id]
	case id != "" && !known && len(s.services) < servicesMax:
		if s.services == nil {
			s.services = map[string]string{}
		}
		s.services[id] = t.Service
	}
	if !known {
		return nil
	}
	e.Entity = Terminators
	inLine := func(part []byte) bool { return bytes.Contains(line, part) }
	if e.Kind == TerminatorCreated && !slices.ContainsFunc(tunneler, inLine) {
		t.Host = AnyProgram
	}
	ids := []string{id}
	if m := found(line, "terminatorIds", several); m != nil {
		ids = strings.FieldsFunc(string(m[1]), func(r rune) bool { return strings.ContainsRune(`", `, r) })
	}
	for _, id := range ids {
		e.ID, e.Terminator = id, t
		if id != "" {
			events = append(events, e)
		}
	}
	return events
}

// value returns the first field that the line has. Logs are large, and a regular expression takes ten times as long.
func value(line []byte, names ...string) string {
	for _, name := range names {
		for rest := line; ; {
			at := bytes.Index(rest, []byte(name))
			if at < 0 {
				break
			}
			inWord := at > 0 && (rest[at-1] == '_' || unicode.IsLetter(rune(rest[at-1])) || unicode.IsDigit(rune(rest[at-1])))
			rest = rest[at+len(name):]
			for _, f := range notations {
				if text, ok := bytes.CutPrefix(rest, []byte(f[0])); ok && !inWord {
					if end := bytes.IndexAny(text, f[1]); end >= 0 {
						text = text[:end]
					}
					return string(text)
				}
			}
		}
	}
	return ""
}

// words returns what a line says beside its fields.
func words(line []byte) string {
	for _, begin := range []string{`"msg":"`, `msg="`} {
		if _, text, found := bytes.Cut(line, []byte(begin)); found {
			text, _, _ = bytes.Cut(text, []byte(`"`))
			return string(text)
		}
	}
	text := line[bytes.LastIndex(line, []byte("]} "))+1:]
	text, _, _ = bytes.Cut(text, []byte(`"`))
	return strings.TrimSpace(strings.TrimSuffix(strings.TrimPrefix(string(text), "} "), `\n`))
}
