package kube

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// An obstacle is something that may keep the operator from going on with an object of the workload, so that the rest of
// its code is never run.
type obstacle struct {
	text     string
	ownerUID string // of the object that it holds up, if that is known
	// isStrong is set if it nearly always stops an operator. Other obstacles count only where the status of an object
	// says that it is not ready, or where there is no status at all.
	isStrong bool
	// isNeeded is set if the operator has shown that it cannot do without what is lacking. That counts even where the
	// status says ready, which often describes only the pods.
	isNeeded bool
}

// minWait is how long something must last to be an obstacle. The cluster takes a few seconds for what it does complete.
const minWait = 5 * sim.Second

// A completion is what somebody other than the operator does to the objects of a resource.
type completion struct {
	group, resource string
	lack            string // what to say of an object to which that has not happened
	isStrong        bool
	isDone          func(fields) bool
}

// completions are checked by their result, so a row stays true when the cluster gains the controller for it.
var completions = []completion{
	{"batch", "jobs", "has not finished", true, func(f fields) bool {
		return f[".spec.suspend"] == "true" || f.has(".status.conditions[Complete]") || f.has(".status.conditions[Failed]")
	}},
	{"", "persistentvolumeclaims", "is not bound", true, func(f fields) bool { return f[".status.phase"] == "Bound" }},
	{"apps", "daemonsets", "has no pods", true, func(f fields) bool { return f.has(".status.observedGeneration") }},
	{"certificates.k8s.io", "certificatesigningrequests", "is not signed, since the cluster has no signer", true,
		func(f fields) bool { return f.has(".status.certificate") }},
	{"", "secrets", "has no token, since the cluster issues none into Secrets", true, func(f fields) bool {
		return f[".type"] != "kubernetes.io/service-account-token" || f.has(".data.token")
	}},
	{"", "services", "has no address, since the cluster has no load balancer", false, func(f fields) bool {
		return f[".spec.type"] != "LoadBalancer" || f.has(".status.loadBalancer.ingress")
	}},
	{"networking.k8s.io", "ingresses", "has no address, since the cluster has no ingress controller", false,
		func(f fields) bool { return f.has(".status.loadBalancer.ingress") }},
	{"autoscaling", "horizontalpodautoscalers", "has no status, since the cluster has no metrics", false,
		func(f fields) bool { return f.has(".status.conditions") }},
}

// ofCustomObject is the completion of a custom resource, which may belong to an operator that does not run here.
var ofCustomObject = completion{
	lack:   "has no status, and perhaps its own operator is missing",
	isDone: func(f fields) bool { return f.has(".status") },
}

// incompletion returns the obstacle that o is at the given time, if the operator has created it and nobody has
// completed it. Otherwise it returns nil.
func (c *Checker) incompletion(o *object, now sim.Time) *obstacle {
	if o.creation.Writer.Role != protocol.Operator || now.Sub(o.creation.At) < minWait ||
		c.isIgnored(o.id, ".status") {
		return nil
	}
	i := slices.IndexFunc(completions, func(k completion) bool {
		return k.group == o.id.Group && k.resource == o.id.Resource
	})
	k := ofCustomObject
	if i >= 0 {
		k = completions[i]
	} else if !isCustom(o.id.Group) {
		return nil
	}
	if k.isDone(o.fields) {
		return nil
	}
	return &obstacle{text: o.id.String() + " " + k.lack, ownerUID: o.ownerUID(), isStrong: k.isStrong}
}

// minRetries is how many failures in a row show that an operator needs what fails.
const minRetries = 3

// A requestTarget is an object, or one of its subresources.
type requestTarget struct {
	protocol.Object
	subresource string
}

// A blockage is the requests for one target that the server has refused since it last accepted one.
type blockage struct {
	last  *protocol.Request
	count int
}

// noteAnswer updates the blockages with a request that no fault has struck. It leaves out the refusals that every
// operator gets when it loses a race.
func (c *Checker) noteAnswer(at sim.Time, r *protocol.Request) {
	target, o := requestTarget{r.Object, r.Subresource}, c.objects[r.Object]
	isGoing := func(id protocol.Object) bool {
		o := c.objects[id]
		return o == nil && c.deleted[id] || o != nil && o.deletion != nil
	}
	switch {
	case (r.Verb == "update" || r.Verb == "patch") && isGoing(r.Object): // removing a finalizer unblocks nothing
	case r.Code < http.StatusBadRequest:
		delete(c.blockages, target)
	case r.Code == http.StatusConflict, r.Code == http.StatusNotFound && r.Verb != "create" && o == nil:
	case r.Code == http.StatusNotFound && r.Subresource != "" && o == nil:
	case r.NeedsContainer() && !r.IsSimulated:
		text := fmt.Sprintf("it needs %s of %s, but no container runs", r.Subresource, r.Object)
		l := c.noteLack(at, text)
		l.isStrong, l.isNeeded = true, l.isNeeded || l.isPersistent()
	case isGoing(protocol.Object{Resource: "namespaces", Name: r.Namespace}), c.isIgnored(r.Object, ""):
	default:
		c.blockages[target] = blockage{r, c.blockages[target].count + 1}
		c.noteFailure(at, DescribeRequest(r), r)
	}
}

// attempts are the repetitions of one failure.
type attempts struct {
	first, last sim.Time
	count       int
}

func (s *attempts) add(at sim.Time) {
	if s.count == 0 {
		s.first = at
	}
	s.last, s.count = at, s.count+1
}

// isPersistent reports whether the operator has kept trying.
func (s *attempts) isPersistent() bool {
	return s.count >= minRetries && s.last.Sub(s.first) >= minWait
}

// A lack is something that the operator has asked for, and that only a real cluster has.
type lack struct {
	attempts
	isStrong, isNeeded bool // see obstacle
}

// noteLack records another attempt to get what a text describes, and returns the lack.
func (c *Checker) noteLack(at sim.Time, text string) *lack {
	if c.lacks[text] == nil {
		c.lacks[text] = &lack{}
	}
	c.lacks[text].add(at)
	return c.lacks[text]
}

// Unreachable records that a connection of the operator was refused, because no container runs and the scenario names
// no fake. Many operators only report the health of what they connect to, so that alone need not stop them.
func (c *Checker) Unreachable(at sim.Time, description string) { c.noteLack(at, description) }

// Lacking returns something that the operator waits for in vain because the cluster is simulated, or "". That is an
// object which nobody completes, or what it has asked for within the given period.
func (c *Checker) Lacking(now sim.Time, period sim.Duration) string {
	for _, text := range unionOfKeys(c.lacks, nil) {
		if now.Sub(c.lacks[text].last) <= period {
			return text
		}
	}
	for _, o := range c.sortedObjects() {
		if found := c.incompletion(o, now); found != nil && found.isStrong {
			return found.text
		}
	}
	return ""
}

// Incomparable returns why it proves nothing if this run ends in another state than the runs without faults, or "".
// Either those have not come to their end, or this one has asked within the given period for something that the
// cluster lacks and that they did not need.
func (c *Checker) Incomparable(now sim.Time, period sim.Duration) string {
	if c.reference == nil {
		return ""
	}
	if c.reference.unrepaired != "" && c.Version > 1 {
		return "without faults the operator does not restore " + c.reference.unrepaired + " at once"
	}
	if c.reference.waitsFor != "" {
		return "without faults " + mayBeWaiting + c.reference.waitsFor
	}
	for _, text := range unionOfKeys(c.lacks, nil) {
		if now.Sub(c.lacks[text].last) <= period && !c.reference.lacks[c.mask(text)] {
			return mayBeWaiting + text
		}
	}
	return ""
}

// An errorStreak is the errors that the operator has logged since its last write.
type errorStreak struct {
	attempts
	line        string // the last one
	isReconcile bool   // that line says that a reconciler has failed
}

// LoggedError records a line in which the operator reports an error. isReconcile says that it is from a reconciler.
func (c *Checker) LoggedError(at sim.Time, line string, isReconcile bool) {
	s := &c.errors
	s.add(at)
	c.lastError, c.lastErrorAt = line, at
	if isReconcile {
		c.noteFailure(at, line, nil)
	}
	if isReconcile || !s.isReconcile {
		s.line, s.isReconcile = line, isReconcile
	} else if conflictMessage.MatchString(s.line) { // Quote a likelier reason why the errors go on.
		s.line = line
	}
	if isReconcile && s.isPersistent() { // What it keeps asking for meanwhile is the likely cause.
		for _, l := range c.lacks {
			l.isNeeded = l.isNeeded || l.last >= s.first
		}
	}
}

func (s errorStreak) obstacle() *obstacle {
	if !s.isPersistent() {
		return nil
	}
	return &obstacle{text: fmt.Sprintf("it keeps failing, last with: %.1000s", s.line), isStrong: s.isReconcile}
}

// noteObstacles updates the obstacles with the write w. old and updated are the versions of its object. An obstacle
// that only a deletion removes is remembered, since most workloads end by deleting everything.
func (c *Checker) noteObstacles(w *Write, old, updated *object) {
	remember := func(o *obstacle) {
		if o != nil {
			c.pastObstacles = append(c.pastObstacles, *o)
		}
	}
	deletes := w.Effect == Deletes || w.marksForDeletion()
	if deletes && old.deletion == nil {
		remember(c.incompletion(old, w.At))
		if tracked := c.exercise.byID[w.Object]; tracked != nil && tracked.problem != "" {
			tracked.wasAtRest = c.isAtRest(old, c.ownerGraph())
		}
	}
	switch role := w.Writer.Role; {
	case role == protocol.User && deletes:
		remember(c.errors.obstacle())
		c.errors = errorStreak{}
	case role == protocol.User && w.Effect == Updates: // The operator may want something else now.
		clear(c.blockages)
	case role == protocol.Operator && c.isSubstantial(w):
		c.errors = errorStreak{}
	}
	if w.Effect == Creates {
		prefix := updated.Metadata.GenerateName
		maps.DeleteFunc(c.blockages, func(t requestTarget, _ blockage) bool {
			sameName := t.Name == w.Object.Name || t.Name == "" || prefix != "" && strings.HasPrefix(t.Name, prefix)
			return t.Resource == w.Object.Resource && t.Namespace == w.Object.Namespace && t.subresource == "" && sameName
		})
	}
}

// obstacles returns all that are there now, or were until a deletion. The most definite come first.
func (c *Checker) obstacles(now sim.Time) (all []obstacle) {
	counts := map[string]int{} // Each attempt to create an object with a generated name is for another target.
	for _, b := range c.blockages {
		counts[b.last.Verb+" "+b.last.Target()] += b.count
	}
	for _, b := range c.blockages {
		isStrong := counts[b.last.Verb+" "+b.last.Target()] >= minRetries
		all = append(all, obstacle{text: "the API server refuses " + DescribeRequest(b.last), isStrong: isStrong})
	}
	for text, l := range c.lacks {
		all = append(all, obstacle{text: text, isStrong: l.isStrong, isNeeded: l.isNeeded})
	}
	slices.SortFunc(all, func(a, b obstacle) int { return cmp.Compare(a.text, b.text) })
	for _, o := range c.sortedObjects() {
		if found := c.incompletion(o, now); found != nil {
			all = append(all, *found)
		}
	}
	if found := c.errors.obstacle(); found != nil {
		all = append(all, *found)
	}
	return append(all, c.pastObstacles...)
}
