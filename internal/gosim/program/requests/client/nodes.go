package client

import (
	"errors"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file chooses the node that gets a request. A client stays with a node while that takes its writes. No status
// tells a follower that refuses a change from a leader that has lost its lead while committing it. So such a change
// stays an operation with an unknown outcome, and the retry is a new round, with a new object, at the next node.

// An objectID is the name of a kind of object, and the unique value of a round.
type objectID struct{ kind, unique string }

func idOf(e *hurl.Entry, vars hurl.Vars) objectID {
	unique, _ := vars[hurl.Unique].(string)
	return objectID{e.Object, unique}
}

func (c *client) moveOn() { c.node = (c.node + 1) % len(c.Nodes) }

// round runs a round, and another at each further node until one takes a write.
func (c *client) round() (r *round) {
	isChange := func(e *hurl.Entry) bool { return e.Role.Writes() }
	isTaken := func(e *hurl.Entry) bool { return isChange(e) && r.acknowledged(e) }
	for range c.Nodes {
		first := c.node
		r = c.roundAtNode()
		if c.DryRun || slices.ContainsFunc(c.file.Entries, isTaken) || !slices.ContainsFunc(c.file.Entries, isChange) {
			break
		}
		c.node = (first + 1) % len(c.Nodes)
	}
	return r
}

// holders returns the nodes that must have an object: the one that has taken its write, and the replicas of that one.
func (c *client) holders(id objectID) []string {
	home, isWritten := c.homes[id]
	switch set := slices.IndexFunc(c.ReplicaSets, func(nodes []string) bool { return slices.Contains(nodes, home) }); {
	case !isWritten:
		return c.Nodes
	case set >= 0:
		return c.ReplicaSets[set]
	case slices.Contains(c.Replicas, home):
		return c.Replicas
	default:
		return []string{home}
	}
}

// route returns the nodes at which to try a request, beginning so many places after the current one.
func (c *client) route(e *hurl.Entry, vars hurl.Vars, offset int) []string {
	first, holders := (c.node+offset)%len(c.Nodes), c.holders(idOf(e, vars))
	if home, ok := c.homes[idOf(e, vars)]; ok && c.ReadsAtHome && !e.Role.Writes() {
		if !c.isRecovering { // After the faults, that node may be gone for good.
			return []string{home}
		}
		first = slices.Index(c.Nodes, home)
	}
	return slices.DeleteFunc(slices.Concat(c.Nodes[first:], c.Nodes[:first]), func(node string) bool {
		return !slices.Contains(holders, node)
	})
}

// deliver tries a request at its nodes in turn, as long as it cannot take effect twice. It changes nothing in c.
func (c *client) deliver(q request) (r *reply) {
	e := q.entry
	if q.nodes == nil {
		q.nodes = c.route(e, q.vars, 0)
	}
	isRepeatable := c.DryRun || !e.Role.Writes() && (e.Role != hurl.Load || e.Method == http.MethodGet)
	for _, node := range q.nodes {
		earlier := r
		r = c.exchange(e, q.vars, node)
		r.node, r.object, r.earlier = node, idOf(e, q.vars), earlier
		if r.ok() && e.Role == hurl.Read && e.MayBeDeleted && !r.namesUnique {
			r.Mismatch = "{{unique}} in the response, since the ID of a deleted object may be reused"
		}
		if r.isAnswer() || !isRepeatable && !r.isUnprocessed() {
			break
		}
	}
	return r
}

// isAnswer reports whether a reply is the expected one, or says that the object of a read is not there.
func (r *reply) isAnswer() bool { return r.ok() || r.entry.Role == hurl.Read && r.showsAbsence() }

func (r *reply) isUnsent() bool {
	failed := new(net.OpError)
	return errors.As(r.err, &failed) && failed.Op == "dial" && !r.isRedirected
}

// isUnprocessed reports whether a request was never sent, or has a status with which RFC 9110 lets it be repeated.
func (r *reply) isUnprocessed() bool {
	elsewhere := []int{http.StatusTemporaryRedirect, http.StatusPermanentRedirect, http.StatusMisdirectedRequest}
	return r.isUnsent() || slices.Contains(elsewhere, r.status())
}

// isInDoubt reports whether a change may yet take effect.
func (c *client) isInDoubt(r *reply) bool {
	return !r.isServed() || len(c.Nodes) > 1 && !r.ok() && !r.isUnprocessed()
}

// learnNode notes where an object has been written, and which node is to get the next request.
func (c *client) learnNode(r *reply) {
	if !c.isEarlierModel && r.entry.Role == hurl.Write && (r.ok() || !c.DryRun && !r.isUnprocessed()) {
		c.homes[r.object] = r.node
	}
	if c.ReadsAtHome && r.ok() && (r.entry.Role == hurl.Update || r.entry.Role == hurl.Delete) {
		c.homes[r.object] = r.node
	}
	switch {
	case r.entry.Role == hurl.Write && r.ok():
		c.node = slices.Index(c.Nodes, r.node)
	case r.node == c.Nodes[c.node] && (r.response == nil || r.entry.Idempotent):
		c.moveOn()
	}
}

// requestAt returns the request of an entry for a node. {{service}} is always the first node, and is replaced here.
func (c *client) requestAt(node string, e *hurl.Entry, vars hurl.Vars) (*http.Request, error) {
	r, err := e.Request(vars)
	if err != nil || node == c.Service || !strings.HasPrefix(e.URL, "{{") {
		return r, err
	}
	if rest, ok := strings.CutPrefix(r.URL.String(), c.Service); ok && (rest == "" || rest[0] == '/' || rest[0] == '?') {
		r.Host = r.Header.Get("Host")
		r.URL, err = url.Parse(node + rest)
	}
	return r, err
}

// follow makes a request and follows its redirects, whose cookies it leaves in r.
func (c *client) follow(first *http.Request, r *reply) (*http.Response, error) {
	const maxRedirects = 50 // as in Hurl
	cookies := jar{cookies: slices.Clone(c.cookies.cookies)}
	follower := http.Client{Transport: c.transport, CheckRedirect: func(next *http.Request, via []*http.Request) error {
		r.isRedirected = true
		if len(via) > maxRedirects {
			return errors.New("too many redirects")
		}
		for _, cookie := range next.Response.Cookies() {
			r.cookies = append(r.cookies, cookie)
			cookies.store(cookie)
			next.Header.Del("Cookie")
		}
		cookies.addTo(next)
		if r.entry.TrustsRedirects {
			next.Header["Authorization"] = first.Header["Authorization"]
		}
		return nil
	}}
	return follower.Do(first)
}
