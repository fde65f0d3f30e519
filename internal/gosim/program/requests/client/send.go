package client

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// The time limits of a request: while faults may strike, otherwise, and if the whole wait is short.
const (
	usualTimeout   = 10 * time.Second
	patientTimeout = time.Minute
	hurriedTimeout = 5 * time.Second
)

// recoveryTimeout returns the time limit of a request after the faults.
func (c *client) recoveryTimeout() time.Duration {
	if c.IsHurried {
		return hurriedTimeout
	}
	return patientTimeout
}

// A reply is the outcome of a request.
type reply struct {
	entry    *hurl.Entry
	response *hurl.Response // nil if there is an error
	err      error
	hurl.Match

	node         string
	object       objectID
	earlier      *reply // of the node that was tried before
	namesUnique  bool   // the request or the response has the unique value of the round
	isRedirected bool
	cookies      []*http.Cookie // that its redirects have set
}

func (r *reply) status() int {
	if r.response == nil {
		return 0
	}
	return r.response.StatusCode
}

// isServed reports whether the service has answered, and not with an error of its own.
func (r *reply) isServed() bool { return r.response != nil && (r.status() < 500 || r.saysAbsent()) }

// ok reports whether the response is as expected. Only a request that adds load can expect a server error.
func (r *reply) ok() bool {
	return r.response != nil && r.Mismatch == "" && (r.isServed() || r.entry.Role == hurl.Load) && !r.saysAbsent()
}

// showsAbsence reports whether the reply to a read says that the object is not there.
func (r *reply) showsAbsence() bool {
	isGone := (r.status() == http.StatusNotFound || r.status() == http.StatusGone) && r.entry.Absence == hurl.Absence{}
	return !r.ok() && (isGone || r.saysAbsent() || r.isServed() && r.HasStatus)
}

// saysAbsent reports whether the response is the one that the role of a read has after absent=.
func (r *reply) saysAbsent() bool {
	absence := r.entry.Absence
	return r.response != nil && r.status() == absence.Status && strings.Contains(r.response.Text, absence.Text)
}

func (r *reply) String() string {
	if r.response == nil {
		return "gets no response: " + strings.Join(strings.Fields(r.err.Error()), " ")
	}
	text := fmt.Sprintf("gets %d %.200q", r.status(), strings.TrimSpace(r.response.Text))
	if r.Mismatch != "" {
		text += ", but expects " + r.Mismatch
	}
	return text
}

func (c *client) send(e *hurl.Entry, vars hurl.Vars) *reply { return c.sendAtOnce(e, vars)[0] }

// sendAtOnce sends an entry concurrently, once with each set of variables.
func (c *client) sendAtOnce(e *hurl.Entry, copies ...hurl.Vars) []*reply {
	var all []request
	for _, vars := range copies {
		all = append(all, request{entry: e, vars: vars})
	}
	return c.sendAll(all)
}

type request struct {
	entry *hurl.Entry
	vars  hurl.Vars
	nodes []string // at which it is tried; nil for the usual ones
}

// sendAll sends requests concurrently.
func (c *client) sendAll(all []request) []*reply {
	replies := make([]*reply, len(all))
	var senders sync.WaitGroup
	for i := 1; i < len(all); i++ {
		senders.Go(func() { replies[i] = c.deliver(all[i]) })
	}
	replies[0] = c.deliver(all[0])
	senders.Wait()
	for _, r := range replies {
		c.learn(r)
	}
	return replies
}

// sendOnceUp is like send, but waits for a service that is still starting.
func (c *client) sendOnceUp(e *hurl.Entry, vars hurl.Vars) (r *reply) {
	const attemptsWhileUnavailable = 8
	unavailable := 0
	c.retry(func() *reply {
		r = c.send(e, vars)
		if !r.ok() && r.status() == http.StatusServiceUnavailable {
			unavailable++
			if unavailable < attemptsWhileUnavailable {
				return r
			}
		}
		if !r.ok() && len(c.Nodes) > 1 && c.startupWaits < attemptsWhileUnavailable { // They may have no leader yet.
			c.startupWaits++
			return r
		}
		if r.isUnsent() {
			return r
		}
		return nil
	})
	return r
}

// exchange makes a request. It changes nothing in c, so that several can run at once.
func (c *client) exchange(e *hurl.Entry, vars hurl.Vars, node string) *reply {
	request, err := c.requestAt(node, e, vars)
	if err != nil {
		return &reply{entry: e, err: err}
	}
	if e.Delay > 0 {
		time.Sleep(e.Delay)
	}
	c.cookies.addTo(request)
	var began time.Time
	if e.IsTimed { // Reading the clock takes virtual time, which would move the runs of saved findings.
		began = time.Now()
	}
	ctx, cancel := context.WithTimeout(context.Background(), c.timeout)
	defer cancel()
	r := &reply{entry: e}
	var response *http.Response
	if e.FollowsRedirects || e.TrustsRedirects {
		response, r.err = c.follow(request.WithContext(ctx), r)
	} else {
		response, r.err = c.transport.RoundTrip(request.WithContext(ctx))
	}
	if r.err != nil {
		return r
	}
	defer func() { _ = response.Body.Close() }()
	response.Request = cmp.Or(response.Request, request)
	whole, err := hurl.ReadResponse(response)
	if err != nil {
		r.err = err
		return r
	}
	if e.IsTimed {
		whole.Duration = time.Since(began)
	}
	r.response, r.Match = whole, e.Check(whole, vars)
	unique := hurl.Text(vars[hurl.Unique])
	r.namesUnique = e.Sends(hurl.Unique) || strings.Contains(whole.Text, unique) ||
		strings.Contains(request.URL.String(), unique)
	return r
}

// learn counts a reply, keeps its cookies, and notices if the session has ended.
func (c *client) learn(r *reply) {
	if r.earlier != nil {
		c.learn(r.earlier)
	}
	c.learnNode(r)
	status := Unknown
	if r.response != nil {
		status = strconv.Itoa(r.status())
		r.cookies = append(r.cookies, r.response.Cookies()...)
	}
	for _, cookie := range r.cookies {
		c.cookies.store(cookie)
	}
	c.sent[fmt.Sprint(r.entry.Line, " ", status)]++
	c.served[r.entry] = c.served[r.entry] || r.isServed()
	if !r.ok() && c.asksForLogin(r) {
		c.loggedIn = false
	}
}

var loginPage = regexp.MustCompile(`(?i)(log|sign)[-_]?in`)

// asksForLogin reports whether a reply says that the session has ended: it is a 401, a 403 or a redirect to the login.
func (c *client) asksForLogin(r *reply) bool {
	if r.status()/100 != 3 {
		return r.status() == http.StatusUnauthorized || r.status() == http.StatusForbidden
	}
	target, _, _ := strings.Cut(r.response.Header.Get("Location"), "?")
	return loginPage.MatchString(target) || slices.ContainsFunc(c.file.Entries, func(e *hurl.Entry) bool {
		_, path, _ := strings.Cut(e.Route(), " ")
		return e.Role == hurl.Login && strings.HasSuffix(target, path)
	})
}

// logIn logs in if that is needed. It returns the reply that has prevented it, unless that entry is a draft.
func (c *client) logIn() (obstacle *reply) {
	if c.loggedIn {
		return nil
	}
	c.loggedIn = true
	for _, e := range c.file.Entries {
		vars := c.vars(nil)
		if e.Role != hurl.Login || e.Lacks(vars) != "" {
			continue
		}
		r := c.sendInRound(e, vars)
		maps.Copy(c.session, r.Captured)
		c.loggedIn = c.loggedIn && r.ok()
		if !r.ok() && !e.IsDraft {
			return r
		}
	}
	return nil
}

// vars returns the variables of the client, together with those of a round.
func (c *client) vars(ofRound hurl.Vars) hurl.Vars {
	vars := maps.Clone(c.base)
	maps.Copy(vars, c.session)
	maps.Copy(vars, ofRound)
	vars.Define(c.Source.Variables)
	c.nonces++
	vars[hurl.Nonce] = [...]int{c.ID, c.nonces}
	return vars
}
