// Package message knows the messages in ordinary logs that tell why terminators go or do not come, and what each can
// mean. The texts are those of OpenZiti's sources.
package message

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/model/facts"
)

// Message is a part of a line.
type Message struct {
	Text   string
	With   []string // the line must have one of these, too; none: it need not
	By     Writer
	Quote  bool    // what stands behind it in the line is the reason
	Sure   string  // what it means in any case
	Causes []Cause // the likely one first
}

// Writer says which programs write a message.
type Writer uint8

// Writers.
const (
	OpenZiti Writer = iota // no other program
	Anybody                // it counts only in a log that speaks of OpenZiti
	System                 // of any program: it counts only if it names one of OpenZiti
)

// Cause is one thing that a message can mean.
type Cause struct {
	Why      string
	Facts    []string // in gyre/model/facts: they say which versions have it
	Until    string   // it is mended: what to do
	Scenario string   // shows it
	If       string   // tells it from the other causes
	Shown    []string // texts of other messages that show it
	Again    bool     // it shows in that the message comes again and again
	Leads    bool     // only controllers of these versions bring it about
	Calls    bool     // it concerns calls only: no service lacks a terminator because of it
}

// unit matches the name of a unit of systemd, or that of a process as the kernel writes it.
var unit = regexp.MustCompile(`\b(?:open)?(?:ziti|zrok)[\w@.\\-]*\.service\b|\((?:open)?(?:ziti|zrok)[\w-]*\)`)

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

// span names the versions that have a fact.
func span(id string) string {
	f := facts.Of(id)
	return f.Span()
}

// command names a command that only some versions have, with these.
func command(name, args string) string { return name + args + " (" + span(name) + ")" }

var all = NewSearch(texts)

// Find returns the first message in a line and its key, or nil. ours says whether the log speaks of OpenZiti.
func Find(line []byte, ours bool) (m *Message, key string) {
	for i := all.In(line, 0); i >= 0; i = all.In(line, i+1) {
		for _, m := range rows[i] {
			if m.By == Anybody && !ours || m.By == System && !unit.Match(line) {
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

// key is how a message is known in what was saved and printed.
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

// Said is how often a log has a message, and from its first time to its last one.
type Said struct {
	Times uint64
	For   time.Duration
}

// When a message comes again and again.
const (
	againMin = 3
	againFor = time.Minute
)

// Versions says which versions have it and which mend it. It returns nothing if that is no matter of versions.
func (c *Cause) Versions() string {
	var all []string
	for _, id := range c.Facts {
		f := facts.Of(id)
		text := f.Versions()
		switch {
		case len(c.Facts) > 1 && f.Issue != "none":
			text = f.Issue + ": " + text
		case f.In != "ziti":
			text = f.In + ": " + text
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

// impossible reports whether controllers of this version are known not to bring it about.
func (c *Cause) impossible(version string) bool {
	_, is := facts.Known("ziti", version)
	return c.Leads && is == facts.Released && !slices.ContainsFunc(c.Facts, func(id string) bool {
		f := facts.Of(id)
		return f.Has(version)
	})
}

// Left returns the causes that the rest of the log leaves: those that it shows, or else all that controllers of this
// version can have. said tells how often the log has the message with a text.
func (m *Message) Left(version string, said func(text string) Said) []Cause {
	var shown []Cause
	for _, c := range m.Causes {
		s := said(m.Text)
		again := c.Again && s.Times >= againMin && s.For >= againFor
		if again || slices.ContainsFunc(c.Shown, func(text string) bool { return said(text).Times > 0 }) {
			shown = append(shown, c)
		}
	}
	if shown == nil {
		shown = slices.DeleteFunc(slices.Clone(m.Causes), func(c Cause) bool { return c.impossible(version) })
	}
	if len(shown) == 0 {
		return m.Causes
	}
	return shown
}

// Calls reports whether the message can only be about calls. Then it says nothing of terminators.
func (m *Message) Calls() bool {
	return !slices.ContainsFunc(m.Causes, func(c Cause) bool { return !c.Calls })
}
