package operator

import (
	"maps"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// A correct operator does nothing while it backs off, and then looks just like one that is stuck. This file keeps a run
// going until its retries are due.

const (
	// longestWait is the longest backoff, with time for the retry itself.
	longestWait = kube.MaxBackoff + kube.QuietPeriod
	// maxWaits is how many of those a run sits out, if the operator makes progress after each.
	maxWaits = 3
)

// awaitBackoff prolongs a run that would otherwise end with a violation of its end state, or with the operator's work
// undone. It reports whether the cluster has converged and the run goes on.
//
// The length of a backoff cannot be derived from the requests. Most errors never reach the API server, such as a miss
// in the cache or a refused connection, and each event that arrives during a backoff causes another error and doubles
// it. So the run waits for the longest there is.
func (c *clusterRun) awaitBackoff() (bool, error) {
	w, deadline := c.world, c.world.Now()
	if !c.mayBeBackingOff() || c.waitsInVain() {
		return true, nil
	}
	c.trace("the time is up, but the operator may be backing off")
	c.checker.MarkDeadline()
	for isWaiting := true; isWaiting; {
		next := w.Now().Add(kube.QuietPeriod)
		if err := c.advanceUntil(func() bool { return w.Now() >= next }); err != nil {
			return false, err
		}
		if converged, err := c.awaitConvergence(); !converged {
			return false, err
		}
		if !c.mayBeBackingOff() {
			w.Judge.AddCaveat(cli.Advice, "the operator finished only after the settle time, perhaps because it was backing off")
			break
		}
		waitsSince := max(deadline, c.checker.LastProgress())
		isWaiting = w.Now() < min(waitsSince.Add(longestWait), deadline.Add(maxWaits*longestWait))
	}
	return !w.Judge.HasFailedServer(), nil
}

func (c *clusterRun) mayBeBackingOff() bool {
	now := c.world.Now()
	return !c.checker.HasEndState(now) || !c.plan.HasFaults() && len(c.queue) == 0 && c.checker.MayBeBackingOff(now)
}

// waitsInVain reports whether a run that looks only for short periods, as that of a generated workload does, need not
// sit out a backoff. The operator waits for what the cluster lacks, or has got no further than it does with the samples
// after all backoffs, so that the run has no verdict either way.
func (c *clusterRun) waitsInVain() bool {
	p := c.plan
	isBrief := p.Rules.MaxPeriod != 0 && p.Rules.MaxPeriod <= variedMaxPeriod && !p.Rules.HasFirstChecks()
	return isBrief && !p.HasFaults() && !p.IsReferenceRun &&
		(c.checker.WaitsForLack(c.world.Now()) || p.StaysUnready && c.checker.HasNeverBeenReady())
}

// A retryKey is what the operator's repeated attempts at one request have in common.
type retryKey struct {
	protocol.Object
	subresource string
	isRead      bool
}

// A retry is the state of a request that has failed.
type retry struct {
	errors int      // in a row
	due    sim.Time // when the operator tries again at the latest; 0 unless a fault is among the errors
}

// noteRetry counts the failures in a row of a request. A retry after a fault can still do harm when all objects are
// in order, so the run must not end before it.
func (c *clusterRun) noteRetry(r *protocol.Request) {
	key := retryKey{r.Object, r.Subresource, r.IsRead()}
	if r.Verb == "create" && r.Subresource == "" { // Only some replies have the name.
		key.Name = ""
	}
	if !r.Failed() {
		delete(c.retries, key)
		return
	}
	state := c.retries[key]
	state.errors++
	if r.Fault != nil {
		state.due = c.replyTime(r).Add(kube.Backoff(state.errors))
	}
	c.retries[key] = state
}

// replyTime returns when the operator gets the reply to a request that has just been reported.
func (c *clusterRun) replyTime(r *protocol.Request) sim.Time {
	return c.world.Now().Add(sim.Duration(r.Delay.Microseconds()))
}

// lastRetry returns when the last retry of a request that a fault has struck is due, or 0.
func (c *clusterRun) lastRetry() (last sim.Time) {
	for _, state := range c.retries {
		last = max(last, state.due)
	}
	return last
}

// maxRelistTime is how long a client may take to watch a resource again. The reflector of client-go backs off for up to
// 30 seconds, plus as much jitter, both before it learns that its version has expired and before it lists anew.
const maxRelistTime = 2 * sim.Minute

// handleWatch records that a replica has begun a watch, which brings its cache of that resource up to date.
func (c *clusterRun) handleWatch(v protocol.View) {
	if c.world.Now() < c.views[v] {
		c.checker.Disturb(c.world.Now()) // It learns only now what has happened, and reacts to that.
	}
	c.views[v], c.watched[v.Resource] = 0, true
	c.checker.Watched(v.Resource)
}

// breakWatches records that the operator's watches of a resource have ended, and cannot be resumed.
func (c *clusterRun) breakWatches(resource string) {
	for v := range c.views {
		if resource == v.Resource || resource == protocol.AllResources {
			c.views[v] = c.world.Now().Add(maxRelistTime)
		}
	}
}

// forgetWatches drops the watches of a replica that starts anew.
func (c *clusterRun) forgetWatches(replica string) {
	maps.DeleteFunc(c.views, func(v protocol.View, _ sim.Time) bool { return v.Replica == replica })
}

// isCacheStale reports whether a fault of watches is in force, or the operator has yet to catch up after one.
func (c *clusterRun) isCacheStale() bool {
	until := c.staleUntil
	for _, brokenUntil := range c.views {
		until = max(until, brokenUntil)
	}
	return len(c.watchFaults) > 0 || c.world.Now() < until
}
