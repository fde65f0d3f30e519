// Package message is a knowledge base of the messages in text logs that explain why terminators disappear or are
// never created, with the possible causes of each. The texts are quoted from OpenZiti's sources.
package message

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/model/facts"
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

// Cause is one thing that a message can mean.
type Cause struct {
	Why      string
	Facts    []string // in gyre/model/facts: they say which versions have it
	Until    string   // the workaround until it is fixed
	Scenario string   // shows it
	If       string   // what distinguishes it from the other causes
	Shown    []string // texts of other messages that confirm it
	Again    bool     // frequent repetition of the message confirms it
	Leads    bool     // only controllers of the versions in Facts can cause it
	Calls    bool     // it concerns calls only: no service lacks a terminator because of it
}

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
	for i := allTexts.In(line, 0); i >= 0; i = allTexts.In(line, i+1) {
		for _, m := range rows[i] {
			// A message that other programs write too counts only if the log or the line points to OpenZiti.
			if m.By == Anybody && !isZiti || m.By == System && !zitiUnit.Match(line) {
				continue
			}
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

// Said records how often a message occurs in a log, and the time from its first to its last occurrence.
type Said struct {
	Times uint64
	For   time.Duration
}

// When a message comes again and again.
const (
	repeatMin  = 3
	repeatSpan = time.Minute
)

// Versions describes which versions are affected and which have the fix. It returns "" if the cause does not
// depend on the version.
func (c *Cause) Versions() string {
	var all []string
	for _, id := range c.Facts {
		f := facts.Of(id)
		text := f.Versions()
		switch {
		// Label the versions with the bug's issue if there are several bugs, or else with the program unless it is
		// ziti.
		case len(c.Facts) > 1 && f.Issue != "none":
			text = f.Issue + ": " + text
		case f.In != "ziti":
			text = f.In + ": " + text
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

// ruledOut reports whether controllers of this released version are known not to cause c.
func (c *Cause) ruledOut(version string) bool {
	_, is := facts.Known("ziti", version)
	return c.Leads && is == facts.Released && !slices.ContainsFunc(c.Facts, func(id string) bool {
		f := facts.Of(id)
		return f.Has(version)
	})
}

// Left returns the possible causes of the message that are left after considering the rest of the log: those that
// other messages or frequent repetition confirm, or else those that are possible in this controller version, or
// else all. occurrences looks up how often a message occurs, by its text.
func (m *Message) Left(version string, occurrences func(text string) Said) []Cause {
	var remaining []Cause
	for _, c := range m.Causes {
		s := occurrences(m.Text)
		// Again marks a cause that makes the message repeat; Shown lists other messages that confirm the cause.
		repeats := c.Again && s.Times >= repeatMin && s.For >= repeatSpan
		if repeats || slices.ContainsFunc(c.Shown, func(text string) bool { return occurrences(text).Times > 0 }) {
			remaining = append(remaining, c)
		}
	}
	if remaining == nil {
		remaining = slices.DeleteFunc(slices.Clone(m.Causes), func(c Cause) bool { return c.ruledOut(version) })
	}
	if len(remaining) == 0 {
		return m.Causes
	}
	return remaining
}

// Calls reports whether the message can only be about calls. Then it says nothing of terminators.
func (m *Message) Calls() bool {
	return !slices.ContainsFunc(m.Causes, func(c Cause) bool { return !c.Calls })
}
