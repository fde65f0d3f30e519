// Package message is a knowledge base of the messages in text logs that explain why terminators disappear or are
// never created, with the possible causes of each. The texts are quoted from OpenZiti's sources.
//
// How gyre check uses a line of a log:
//
//   - A cause is stated as a fact only if the code writes the message for no other reason. Otherwise the answer lists
//     the known causes, with what tells them apart.
//   - A message that can explain a missing terminator or a later error is given as its likely cause. Programs log
//     some failures only after a timeout, so one that comes up to five minutes after a terminator went missing is
//     given as a possible cause.
//   - An unknown error or warning that could explain a message or a finding is quoted first, with its line and the
//     function that logged it, and the cause is then not known. It could if it names the same connection, session,
//     terminator or service, up to an hour before or a minute after. It also could if the same program logged it up
//     to ten seconds before, or five minutes if it is about logins or hosting, unless it is about metrics, calls or
//     another connection. --all lists the known causes all the same.
//   - Other unknown lines are listed after the answer: five of each file, errors first, and ten in all without --all.
//
// Gyre's messages come from the functions in which the controller, the router, the Go and C SDKs and the tunnelers
// refuse a terminator or fail to log in, connect or bind, in their newest and newest stable versions. It quotes
// errors of libraries and of the database as the reason. Where a line names the source file of the Go SDK, Gyre takes
// the SDK's version from it.
package message

import (
	"bytes"
	"regexp"
	"slices"

	"gyre/internal/zitibase/facts"
)

// A Message is a substring to look for in log lines, with its interpretation.
type Message struct {
	Text   string
	With   []string // if not empty, the line must also contain one of these
	By     Writer
	Quote  bool    // the rest of the line gives the reason and is quoted in the report
	Sure   string  // what it means in any case
	Causes []Cause // the likely one first
}

// Writer says which programs write a message.
type Writer uint8

// Writers.
const (
	OpenZiti Writer = iota // no other program
	Anybody                // it counts only in a log that mentions OpenZiti
	System                 // of any program: it counts only if it names one of OpenZiti
)

// Panic is the text of the message that begins a Go panic. The stack trace follows on separate lines.
const Panic = "panic: "

// zitiUnit matches the name of a unit of systemd, or that of a process as the kernel writes it.
var zitiUnit = regexp.MustCompile(`\b(?:open)?(?:ziti|zrok)[\w@.\\-]*\.service\b|\((?:open)?(?:ziti|zrok)[\w-]*\)`)

// texts has the text of each message once, in the order of the table. The first one in a line counts.
var texts, rows = func() (texts []string, rows [][]*Message) {
	for i := range table {
		m := &table[i]
		at := slices.Index(texts, m.Text)
		if at < 0 {
			at = len(texts)
			texts, rows = append(texts, m.Text), append(rows, nil)
		}
		rows[at] = append(rows[at], m)
	}
	return texts, rows
}()

// Texts returns the texts of the messages, without those of the system.
func Texts() []string {
	var list []string
	for i, text := range texts {
		if rows[i][0].By != System {
			list = append(list, text)
		}
	}
	return list
}

// versionSpan names the versions that have a fact.
func versionSpan(id string) string {
	f := facts.Of(id)
	return f.Span()
}

// command formats a command followed by the versions that have it.
func command(name, args string) string { return name + args + " (" + versionSpan(name) + ")" }

var allTexts = NewSearch(texts)

// Find returns the known diagnostic message that a log line contains and the key that identifies it, or nil. If
// several match, the first in the table wins. isZiti says whether the log is known to come from OpenZiti.
func Find(line []byte, isZiti bool) (m *Message, key string) {
	// Visit each text that the line contains. rows[i] lists the messages that share text i.
	for i := allTexts.In(line, 0); i >= 0; i = allTexts.In(line, i+1) {
		for _, m := range rows[i] {
			// A message that other programs write too counts only if the log or the line points to OpenZiti.
			inForeignLog := m.By == Anybody && !isZiti
			aboutOtherUnit := m.By == System && !zitiUnit.Match(line)
			if inForeignLog || aboutOtherUnit {
				continue
			}
			// If With is not empty, the line must also contain one of its strings.
			if len(m.With) == 0 {
				return m, m.Text
			}
			for _, with := range m.With {
				if bytes.Contains(line, []byte(with)) {
					return m, m.key(with)
				}
			}
		}
	}
	return nil, ""
}

// key identifies a message in saved state and in reports.
func (m *Message) key(with string) string { return m.Text + " ... " + with }

var keys = func() map[string]*Message {
	keys := map[string]*Message{}
	for i := range table {
		m := &table[i]
		if len(m.With) == 0 {
			keys[m.Text] = m
		}
		for _, with := range m.With {
			keys[m.key(with)] = m
		}
	}
	return keys
}()

// Of returns the message with a key, or nil if there is none any more.
func Of(key string) *Message { return keys[key] }
