// Package alias replaces the names in an event log, so that people can send others what gyre check found. The same name
// always gets the same word. Times, versions and causes stay.
package alias

import (
	"fmt"
	"net"
	"strings"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// Names has the words that stand for names, ids, addresses and files.
type Names struct {
	words map[string]string
	last  map[string]int // number of the newest word, by kind
}

// New returns Names without words.
func New() *Names { return &Names{map[string]string{}, map[string]int{}} }

// Word returns the word for a name. kind matters only when the name comes for the first time.
func (n *Names) Word(kind, name string) string {
	if n == nil || name == "" {
		return name
	}
	word, known := n.words[name]
	if !known {
		n.last[kind]++
		word = fmt.Sprintf("%s-%d", kind, n.last[kind])
		n.words[name] = word
	}
	return word
}

// Hide replaces all names in an event. An id and the name of the same thing get the same word.
func (n *Names) Hide(e *eventlog.Event) {
	if n == nil {
		return
	}
	e.Quote = "" // it may have any name
	t := &e.Terminator
	e.Controller, e.File = n.Word("controller", e.Controller), n.Word("file", e.File)
	t.Service, t.Router = n.Word("service", t.Service), n.Word("router", t.Router)
	t.Instance = n.Word("instance", t.Instance)
	if t.Called != "" {
		t.Called = t.Service
	}
	if t.Host != eventlog.AnyProgram {
		t.Host = n.Word("identity", t.Host)
	}
	e.ID, e.Name = n.both(kindOf(e.Entity), e.ID, e.Name)
	e.Author.ID, e.Author.Name = n.both(kindOf(e.Author.Type), e.Author.ID, e.Author.Name)
	if machine, port, err := net.SplitHostPort(e.Address); err == nil {
		e.Address = net.JoinHostPort(n.Word("machine", machine), port)
	} else {
		e.Address = n.Word("machine", e.Address)
	}
}

// both returns the words for an id and the name that belongs to it. Each may be empty.
func (n *Names) both(kind, id, name string) (string, string) {
	switch {
	case id == "":
		return "", n.Word(kind, name)
	case name == "":
		return n.Word(kind, id), ""
	default:
		word := n.Word(kind, id)
		return word, word
	}
}

// kindOf returns the singular of a type of entity.
func kindOf(entity string) string {
	switch {
	case entity == "":
		return "identity"
	case entity == "peer":
		return "controller"
	case strings.HasSuffix(entity, "ies"):
		return strings.TrimSuffix(entity, "ies") + "y"
	default:
		return strings.TrimSuffix(entity, "s")
	}
}
