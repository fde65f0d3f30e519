package expect

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// This file connects the checks of package requests to a run.

// checkerOf returns the checker of the file that h sends.
func (j *Judge) checkerOf(h *Host) *requests.Checker {
	file := h.group.Requests.File
	i := slices.IndexFunc(j.senders, func(c *requests.Checker) bool { return c.File == file })
	return j.senders[i]
}

// recordRequests takes a line of a client that sends a file of requests.
func (j *Judge) recordRequests(h *Host, at sim.Time, line string) {
	// The setup takes a little longer under some seeds than in the run from which a search learns when it ends.
	const margin = sim.Second / 2
	c := j.checkerOf(h)
	hadSetup := c.Setup != ""
	c.Record(h.name, at, line)
	if !hadSetup && c.Setup != "" {
		j.Outcome.Ready = at.Add(margin)
	}
}

// Setup returns what the setup of the file that h sends has captured. isPending means that it has yet to succeed.
func (j *Judge) Setup(h *Host) (captures string, isPending bool) {
	c := j.checkerOf(h)
	return c.Setup, c.Setup == "" && c.File.Has(hurl.Setup)
}

// HasReadBack reports whether a client that sends a file of requests has come to its end.
func (j *Judge) HasReadBack(h *Host) bool { return j.checkerOf(h).Done(h.name) }

// Acknowledged returns the entry of the change that is acknowledged according to the line that h has just printed, or
// nil.
func (j *Judge) Acknowledged(h *Host) *hurl.Entry {
	if h.group.Requests == nil {
		return nil
	}
	return j.checkerOf(h).Acknowledged
}

// Struck notes a fault that has had an effect, so that the outcome can say which writes have survived it.
func (j *Judge) Struck(kind requests.FaultKind) {
	for _, c := range j.senders {
		c.Fault(j.now(), kind)
	}
}

// checkRequests checks what the clients that send files of requests have seen. They have had their time to finish.
func (j *Judge) checkRequests() {
	for _, c := range j.senders {
		// Replicas that take no writes may have no leader, and so cannot catch up. That is a failure to recover.
		isCreate := func(m requests.Mismatch) bool { return m.Entry.Role == hurl.Write }
		mayBeBehind := c.AllowsStaleReads &&
			slices.ContainsFunc(requests.Unexcused(c.Refusals(), j.excusedRefusals), isCreate)
		for _, found := range c.Violations() {
			if mayBeBehind && found.Property != requests.WritesOnce && found.Property != requests.OneClaimWins {
				continue
			}
			if j.blameDraft(c.File.Place(found.Entry.Line), found.Text) {
				continue
			}
			v := &Violation{Property: found.Property, Host: found.Client, Text: found.Text, Class: found.Class, OfHistory: true}
			v.Text, v.Because = v.Text+j.staleReadAdvice(c, found), found.Lines
			if found.Property == requests.Recovers {
				v.Text += fmt.Sprintf(", even %s after the last fault", display.Time(found.At.Sub(j.faultsEnd)))
				v.Because = append(j.lastWords(), "If it need not serve reads, name those that do in a readers line.")
				v.OfHistory = false
			}
			for _, op := range found.Ops {
				v.Involved = append(v.Involved, Moment{op.Client.Name, op.Call.At}, Moment{op.Client.Name, op.Return.At})
			}
			j.Violate(v)
			v.At = found.At // Violate has set the present time, which is the end of the run
		}
		j.noteExemptions(c)
		if c.Undecided != "" {
			j.Outcome.leaveUndecided("undecided-linearizable", c.Undecided)
		}
		for _, m := range c.Mismatches {
			switch {
			case m.Entry.Role == hurl.Setup && !m.Entry.IsDraft:
				j.Outcome.leaveUndecided(Untested, "the setup has failed, perhaps for an early fault: "+cli.Printable(m.Text))
			case m.Entry.Role == hurl.Load && !j.plan.HasFaults() && !j.plan.HasTest():
				v := &Violation{Property: requests.ResponsesMatch, Host: m.Client, Text: m.Text, Class: m.Entry.Route()}
				j.Violate(v)
				v.At = m.At
			}
		}
	}
	if h, m := j.waitingClient(); h != nil {
		j.violateRecovery(*m, "")
	}
	for _, c := range j.senders {
		for _, m := range requests.Unexcused(c.Refusals(), j.excusedRefusals) {
			remark := "; without faults it is acknowledged"
			if j.plan.Traits.HasNoQuota && !m.OfOldObject {
				remark = ""
			}
			j.violateRecovery(m, remark)
		}
	}
}

// hasOwnClients reports whether a program of the user has printed a history, or is there to do so.
func (j *Judge) hasOwnClients() bool {
	return len(j.history.Ops) > 0 ||
		slices.ContainsFunc(j.plan.Groups, func(g scenario.Group) bool { return g.Client && g.Requests == nil })
}

// blameDraft reports whether the entry at a place is a draft that fails even with one client and no faults. Its failure
// may then be a wrong guess, so the run gets no verdict.
func (j *Judge) blameDraft(place, failure string) bool {
	if !slices.Contains(j.plan.UnfitDrafts, place) {
		return false
	}
	j.Outcome.leaveUndecided("unfit-draft", cli.Printable(failure)+
		". That entry is a draft which does not fit the service. Correct it if it is wrong, and remove its TODO.")
	return true
}

func (j *Judge) violateRecovery(m requests.Mismatch, remark string) {
	if j.failsOnNewObjectsToo(m) || j.blameDraft(m.Place, m.Text) {
		return
	}
	text := fmt.Sprintf("%s, even %s after the last fault%s", m.Text, display.Time(j.now().Sub(j.faultsEnd)), remark)
	v := &Violation{Property: requests.Recovers, Host: m.Client, Text: text, Class: m.Entry.Route(), IsRefusal: true}
	if m.OfOldObject {
		v.Class += " " + requests.OfOldObject
	}
	v.Because, v.RefusedSince = j.lastWords(), min(j.faultsEnd, m.At)
	for _, at := range m.Calls {
		v.Involved = append(v.Involved, Moment{m.Client, at})
	}
	j.Violate(v)
	v.At = m.At
}

// waitingClient returns a client that the service keeps from finishing, and the last response that it has got.
func (j *Judge) waitingClient() (*Host, *requests.Mismatch) {
	for _, h := range j.hosts {
		if h.group.Requests == nil || j.HasReadBack(h) || !j.kernel.Up(h.id) {
			continue
		}
		if m := j.checkerOf(h).Waiting(h.name); m != nil {
			return h, m
		}
		isOwn := func(m requests.Mismatch) bool { return m.Client == h.name }
		if !slices.ContainsFunc(j.refusals(), isOwn) { // A client reports refusals only once it has read back.
			j.Outcome.leaveUndecided("read-back", h.name+" has not had the time to read its writes back")
		}
	}
	return nil, nil
}

// lastWords returns why each server has last failed, or else its last line of output.
func (j *Judge) lastWords() (lines []string) {
	for _, h := range j.hosts {
		switch {
		case h.group.Client || j.plan.GroupServer(h.group) != nil:
		case h.lastFailure != nil:
			lines = append(lines, h.name+": "+cli.WithoutColors(h.lastFailure.String()))
		case h.lastLine != "":
			lines = append(lines, h.name+": last output: "+cli.WithoutColors(h.lastLine))
		}
	}
	return lines
}

// finishDryRun puts into the outcome what the file of requests and the service disagree about.
func (j *Judge) finishDryRun() {
	j.Outcome.Traits = j.traits()
	for _, c := range j.senders {
		j.Outcome.Mismatches = append(j.Outcome.Mismatches, c.Mismatches...)
	}
	if h, m := j.waitingClient(); h != nil {
		lines := append([]string{m.Text}, j.lastWords()...)
		// A server that fails before it has ever listened lacks something, even if it says so with a panic.
		j.Outcome.Violations = slices.DeleteFunc(j.Outcome.Violations, func(v *Violation) bool {
			i := slices.IndexFunc(j.hosts, func(h *Host) bool { return h.name == v.Host })
			hasNotStarted := i >= 0 && !j.hosts[i].hasListened
			if hasNotStarted && v.Exit != nil {
				lines = append(lines, v.Host+": "+v.Text)
			}
			return hasNotStarted
		})
		for i := range lines {
			lines[i] = cli.Printable(lines[i])
		}
		j.Outcome.NotStarted = strings.Join(lines, "\n")
	}
	if len(j.senders) > 0 {
		return
	}
	// Without requests, the evidence is that each process has soon exited with an error, and none has listened.
	for _, h := range j.hosts {
		loop := h.crashLoop
		if loop.exits >= 3 && loop.longest < sim.Second && h.lastFailure != nil && !h.hasListened {
			j.Outcome.NotStarted = cli.Printable(h.name + ": " + cli.WithoutColors(loop.reason.String()))
		}
	}
}

// tallyRequests completes the outcome of a run, however it has ended.
func (j *Judge) tallyRequests() {
	if len(j.senders) > 0 {
		j.Outcome.Requests, j.Outcome.RefusedWrites = &requests.Tally{}, j.refusals()
	}
	for _, c := range j.senders {
		j.Outcome.Requests.Add(c.Tally())
		j.Outcome.Requests.Add(&requests.Tally{Unchecked: j.unchecked(c)})
	}
}

// lostPeer matches how Go's packages, Postgres and Redis say that a server is away.
var lostPeer = regexp.MustCompile(`connection (refused|reset)|broken pipe|i/o timeout|no route to host|` +
	`unexpected EOF|bad connection|database system is|terminating connection|LOADING Redis`)

// givesUpOnPeer reports whether the panic of a server is only its way to exit while a server that it needs is away, as
// with sqlx.MustConnect. It is enough that such a server recovers, if there are requests that check that.
func (j *Judge) givesUpOnPeer(h *Host) bool {
	return len(j.senders) > 0 && strings.HasPrefix(h.fatal, "panic: ") && !strings.Contains(h.fatal, "runtime error") &&
		(!h.proc.listens || lostPeer.MatchString(h.fatal))
}

// Listens notes that the program has opened a port.
func (h *Host) Listens() { h.proc.listens, h.machine.hasListened = true, true }
