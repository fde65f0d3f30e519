// Package alias anonymizes an event log, so that people can share what gyre check found. A name always gets the
// same alias. Times, versions and causes are unchanged.
package alias

import (
	"fmt"
	"net"
	"strings"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// Names maps names, ids, addresses and file names to aliases such as router-2. A nil *Names changes nothing.
type Names struct {
	aliases map[string]string
	last    map[string]int // number of the newest word, by kind
}

// New returns an empty mapping.
func New() *Names { return &Names{map[string]string{}, map[string]int{}} }

// Word returns the alias that hides name, such as "router-3" for the third name of the kind "router". A name keeps the
// alias that it got first. If n is nil or name is empty, Word returns name.
func (n *Names) Word(kind, name string) string {
	if n == nil || name == "" {
		return name
	}
	word, known := n.aliases[name]
	if !known {
		n.last[kind]++
		word = fmt.Sprintf("%s-%d", kind, n.last[kind])
		n.aliases[name] = word
	}
	return word
}

// Hide replaces every name in an event with its alias. An entity's id and name get the same alias, and ports are
// kept.
func (n *Names) Hide(e *eventlog.Event) {
	if n == nil {
		return
	}
	e.Quote = "" // it may have any name
	t := &e.Terminator
	e.Controller, e.File = n.Word("controller", e.Controller), n.Word("file", e.File)
	t.Service, t.Router = n.Word("service", t.Service), n.Word("router", t.Router)
	t.Instance = n.Word("instance", t.Instance)
	// Called is the service's name, where Service may be its id. Both get the same alias.
	if t.Called != "" {
		t.Called = t.Service
	}
	// AnyProgram is a placeholder for an unknown host, not a real name.
	if t.Host != eventlog.AnyProgram {
		t.Host = n.Word("identity", t.Host)
	}
	e.ID, e.Name = n.aliasPair(aliasKind(e.Entity), e.ID, e.Name)
	e.Author.ID, e.Author.Name = n.aliasPair(aliasKind(e.Author.Type), e.Author.ID, e.Author.Name)
	if machine, port, err := net.SplitHostPort(e.Address); err == nil {
		e.Address = net.JoinHostPort(n.Word("machine", machine), port)
	} else {
		e.Address = n.Word("machine", e.Address)
	}
}

// aliasPair returns the aliases of an entity's id and name. An empty one stays empty.
func (n *Names) aliasPair(kind, id, name string) (string, string) {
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

// aliasKind returns the alias prefix for an entity type, usually its singular.
func aliasKind(entity string) string {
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
