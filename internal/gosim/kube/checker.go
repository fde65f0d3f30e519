// Package kube has what Gyre knows about Kubernetes: it reads manifests, builds the control plane, checks the writes of
// an operator, and places faults by the operator's API traffic. It knows nothing of scenarios, which package
// program/operator runs.
//
// Nothing here imports Kubernetes. The control plane is a separate program, whose sources are in the directory _plane.
// It reports each write (see package protocol), and a Checker derives every verdict from those reports.
//
// The checks decide by evidence: who has answered a request and with which status, how an object behaves, or what
// another run does. What they let pass without proof is a row of the table in exemption.go, and gets a warning.
//
//   - converge.go and progress.go stop a burst of writes at limits that grow with the size of the workload. If the
//     timers of many objects leave no pause, that is no loop.
//   - reversal.go and slowloop.go find the loops outside the status that end by chance or that have pauses.
//   - endstate.go compares what three runs without faults agree on, and fresh.go what fresh objects end with.
//     comparison.go has the evidence by which either lets a difference pass. screen.go only finds suspects.
//   - reference.go limits children to the most that any run without faults has had.
//   - stale.go finds the writes that undo one which the operator has not seen.
//   - unreconciled.go finds the work that is undone when the longest backoff is over, and needless.go the requests
//     that change nothing.
//   - exercise.go and obstacle.go withhold the verdict if the simulation may be to blame.
//
// A change that makes a saved finding fail to reproduce needs a new version of the checks; see oldchecks.go.
package kube

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// The properties that a Checker checks.
const (
	Converges        = "converges"
	DeletionsFinish  = "deletions finish"
	NoExtraChildren  = "no extra children"
	SameEndState     = "ends as without faults"
	NoStaleUndo      = "no stale write undoes a newer one"
	Authorized       = "the operator is authorized"
	EndsReady        = "ends ready"
	NoLastingFailure = "no lasting failure"
	EndsAsIfFresh    = "ends as if applied directly"
)

// Properties returns the name and description of each property.
func Properties() [][2]string {
	return [][2]string{
		{Converges, "When the user and the faults leave the cluster alone, the writes stop."},
		{DeletionsFinish, "No deleted object still waits for a finalizer at the end."},
		{NoExtraChildren, "No object ever has more children than it has in runs without faults."},
		{SameEndState, "The objects end up as they do in runs without faults."},
		{NoStaleUndo, "The operator never reverts a change that it has not seen yet."},
		{Authorized, "RBAC denies no request of the operator."},
		{EndsReady, "No object stays unready or behind its generation without giving a good reason."},
		{NoLastingFailure, "No reconciler panics, and without faults none fails for good."},
		{EndsAsIfFresh, "After edits and deletions, the children are those of a fresh object with the same spec."},
	}
}

// A Violation is a failed check.
type Violation struct {
	Property string
	Evidence evidence.Rung
	Class    string   // the kind of failure, without anything that varies between its occurrences
	Text     string   // names the object, the field and the writers
	Writes   []*Write // the writes that show it, oldest first
	Notes    []string // further evidence
	// Surplus is the resource of which too many objects are left at the end, if that is the failure.
	Surplus string
	// Runaway is set if the operator writes as fast as it can, so that going on would only burn CPU time.
	Runaway bool
}

// An Ignore exempts some objects, or some of their fields, from the checks.
type Ignore struct {
	Resource string // or protocol.AllResources; a slash and a protocol.Pattern after it select some of its objects
	Field    string // a path, which includes the paths below it; empty for the whole object
}

func (i Ignore) covers(id protocol.Object, path string) bool {
	resource, pattern, hasPattern := strings.Cut(i.Resource, "/")
	return (resource == id.Resource || resource == protocol.AllResources) && isAtOrBelow(path, i.Field) &&
		(!hasPattern || protocol.Pattern(pattern).Matches(cmp.Or(id.Namespace, "default"), id.Name))
}

// LatestVersion is the version of the checks that new runs have.
const LatestVersion = 4

// A Checker follows one run of a cluster. Its caller passes it the records of the control plane in order.
type Checker struct {
	Writes []*Write // all so far
	// WorkloadStart is the time of the first apply or delete. It must be set before the first record.
	WorkloadStart sim.Time
	// Version is that of the checks. It is below LatestVersion only for a finding that an earlier release has saved.
	Version int
	// Strict has the exemptions that the scenario turns off.
	Strict []Exemption
	// HasCommands is set if the workload has kubectl commands. A fault may then make the operator skip a state, and so
	// the comparison with runs without faults allows the traces of earlier states to differ.
	HasCommands bool

	ignores   []Ignore
	reference *Reference // nil in a run without faults, or if such runs fail
	objects   map[protocol.Object]*object
	deleted   map[protocol.Object]bool // the names that an object has had and lost
	generated generatedNames
	activity  activity
	reversals reversals
	slow      slowLoops
	summary   Summary
	refusals  []timedRequest // the operator's failed requests, other than those that a fault has struck
	// errorsInjected is set once a fault has struck a request. The operator then has reasons to change its mind.
	errorsInjected bool
	replicaNames   *regexp.Regexp       // nil unless SetReplicas was called
	dependents     map[dependentSet]int // the number of members of each
	revisions      map[protocol.Object]revisionState
	noOps          noOpLog

	// What the exemptions have let pass: during the run, in the last search for unreconciled work, and in the last
	// comparison of end states.
	warnings, unreconciledWarnings, comparisonWarnings Warnings

	// See progress.go.
	sizes        map[protocol.Object]size // of the user's objects
	size         size                     // their sum
	lastProgress sim.Time

	// See exercise.go and obstacle.go.
	exercise      exercise
	blockages     map[requestTarget]blockage
	lacks         map[string]*lack // by its description
	errors        errorStreak
	lastError     string // the operator's last line of output that logs an error
	lastErrorAt   sim.Time
	pastObstacles []obstacle
	failures      failureStreak

	differedAtDeadline map[string]bool // by family; nil until MarkDeadline
	hasEndState        bool            // the last result of HasEndState
	endStateWrites     int             // one more than the number of writes then
}

// An object is the latest version of an object that exists.
type object struct {
	header
	id protocol.Object
	// family is the object's name in reports that compare runs. Objects with generated names share it, as in pods/a-*.
	family      string
	fields      fields
	content     json.RawMessage
	revision    uint64
	creation    *Write
	replaces    bool              // an earlier object had the same name
	deletion    *Write            // the write that made it wait for finalizers, or nil
	lastWrites  map[string]*Write // by path, the write that last set or removed the field
	fingerprint uint64            // its share of activity.state
	siblings    dependentSet
	likeness    uint64 // see likenessOf; 0 unless the operator has created it
	// formerValues has the values that the operator has overwritten.
	formerValues map[fieldValue]bool
}

type timedRequest struct {
	at sim.Time
	*protocol.Request
}

// NewChecker returns a checker for a run that has not begun. Without a reference, it skips the checks that compare the
// run with others.
func NewChecker(reference *Reference, ignores []Ignore) *Checker {
	c := &Checker{
		reference: reference, ignores: ignores, objects: map[protocol.Object]*object{},
		deleted: map[protocol.Object]bool{}, generated: generatedNames{},
		dependents: map[dependentSet]int{}, sizes: map[protocol.Object]size{}, blockages: map[requestTarget]blockage{},
		lacks: map[string]*lack{}, revisions: map[protocol.Object]revisionState{}, Version: LatestVersion,
		exercise: exercise{
			byID: map[protocol.Object]*workloadObject{}, byUID: map[string]*workloadObject{}, writes: map[string]int{},
			tampered: map[protocol.Object]bool{}, maintained: map[string]bool{}, settings: map[string]bool{},
		},
		reversals: reversals{current: map[fieldOf]*streak{}, unanswered: map[protocol.Object]bool{}},
		summary:   Summary{peaks: map[siblingGroup]int{}, transitions: map[transition]bool{}},
	}
	c.activity.beginBurst()
	c.slow.reset()
	return c
}

// SetReplicas names the operator's replicas. Which of them leads depends on the faults, so runs are compared without
// these names. It must be called before the first record.
func (c *Checker) SetReplicas(names []string) {
	if len(names) < 2 {
		return
	}
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, regexp.QuoteMeta(name))
	}
	c.replicaNames = regexp.MustCompile(`\b(` + strings.Join(quoted, "|") + `)(\b|_)`) // as in op1_UUID, a leader's ID
}

// mask replaces what differs in a text between runs that have the same result.
func (c *Checker) mask(text string) string {
	if c.replicaNames != nil {
		text = c.replicaNames.ReplaceAllString(text, "<replica>$2")
	}
	return c.generated.mask(text)
}

// isIgnored reports whether a field is exempt from the checks. The empty path stands for the object as a whole.
func (c *Checker) isIgnored(id protocol.Object, path string) bool {
	return slices.ContainsFunc(c.ignores, func(i Ignore) bool { return i.covers(id, path) })
}

// Store records a write that the control plane has reported, and returns it with the violations that it reveals. The
// returned write is nil if the report is ignored.
func (c *Checker) Store(at sim.Time, s *protocol.Stored) (*Write, []*Violation, error) {
	c.noOps.noteStored(s)
	w, old := &Write{At: at, Writer: s.Writer, Object: s.Object}, c.objects[s.Object]
	var updated *object
	if s.Content != nil {
		meta, content, err := parseObject(s.Content)
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", s.Object, err)
		}
		updated = &object{header: meta, id: s.Object, fields: content, content: s.Content, revision: s.Revision}
	}
	switch {
	case updated == nil && old == nil: // the deletion of an unknown object
		return nil, nil, nil
	case updated != nil && updated.fields[leaderPath] != "": // the lock of a leader election changes all the time
		return nil, nil, nil
	case updated == nil: // a deletion
		w.Effect, w.family = Deletes, old.family
	case old == nil || old.Metadata.UID != updated.Metadata.UID: // a new object, possibly under an old name
		c.initCreated(updated, w)
		if !s.Created { // the API server has made the object at its start, so its earlier content is not known
			server := protocol.Writer{Name: "apiserver", Role: protocol.Cluster}
			w.Effect, updated.creation = Updates, &Write{Writer: server, Object: s.Object, Effect: Creates}
		}
	case updated.revision <= old.revision: // concurrent writes may be reported out of order
		return nil, nil, nil
	default: // an update
		initUpdated(old, updated, w)
	}
	return w, c.commitAndCheck(w, old, updated, s), nil
}

// Touched records that Gyre has given an object a new resource version, and returns that as a write. It returns nil if
// the object is not known.
func (c *Checker) Touched(at sim.Time, id protocol.Object) *Write {
	c.Touch(at)
	o := c.objects[id]
	if o == nil {
		return nil
	}
	w := &Write{
		At: at, Writer: protocol.Writer{Name: "gyre", Role: protocol.Injector}, Object: id, Effect: Updates,
		Terminating: o.deletion != nil, family: o.family,
	}
	c.Writes = append(c.Writes, w)
	return w
}

// initUpdated completes the new version of an object, which inherits the history of the old one, and the write that
// leads to it.
func initUpdated(old, updated *object, w *Write) {
	w.Effect, w.family, w.Changes = Updates, old.family, changes(old.fields, updated.fields)
	// Who manages which fields changes with most writes, so it is shown only if nothing else has changed.
	if len(w.Changes) == 0 {
		w.Changes = changes(old.ownership(), updated.ownership())
	}
	updated.family, updated.creation, updated.replaces = old.family, old.creation, old.replaces
	updated.deletion, updated.lastWrites, updated.formerValues = old.deletion, old.lastWrites, old.formerValues
	updated.likeness = old.likeness
}

// commitAndCheck applies the write w, which s reports, and returns the violations that it reveals: it reverts a write
// that the operator has not seen, gives a parent too many children, or is part of an endless loop of writes. The first
// check needs the state before the write, and the others that after it.
func (c *Checker) commitAndCheck(w *Write, old, updated *object, s *protocol.Stored) []*Violation {
	undo := c.checkUndo(w, old, s)
	c.noteReversals(w, old, s.Behind > 0)
	stateBefore := c.activity.state
	c.noteObstacles(w, old, updated)
	c.commit(w, old, updated)
	if w.At >= c.WorkloadStart {
		c.noteTried(w, cmp.Or(updated, old))
		c.noteCause(w, cmp.Or(updated, old))
		c.noteRevisions(w)
	}
	c.noteExercise(w, updated)
	c.noteSlowSteps(w, old, updated)
	if w.Writer.Role == protocol.User && updated != nil {
		c.noteSize(updated)
	}
	tooManyChildren := c.checkChildren(w, updated)
	hotLoop := c.noteActivity(w, cmp.Or(updated, old), c.activity.state != stateBefore)
	violations := []*Violation{undo, tooManyChildren, hotLoop}
	return slices.DeleteFunc(violations, func(v *Violation) bool { return v == nil })
}

// initCreated fills in the bookkeeping of a new object o, and marks w as the write that creates it.
func (c *Checker) initCreated(o *object, w *Write) {
	o.family = c.assignFamily(o)
	o.creation = w
	o.replaces = c.deleted[o.id]
	o.lastWrites, o.formerValues = map[string]*Write{}, map[fieldValue]bool{}
	w.Effect, w.family = Creates, o.family
}

// assignFamily returns the name by which different runs know a new object: its own, with the parts masked that differ
// between runs, as in pods/web-*. If the server has generated the name, it is remembered, so that it is also masked
// wherever it occurs later.
func (c *Checker) assignFamily(o *object) string {
	masked := o.id
	prefix := o.Metadata.GenerateName
	if isGenerated := prefix != "" && strings.HasPrefix(o.id.Name, prefix); isGenerated {
		masked.Name = c.mask(prefix) + "*"
		c.generated[o.id.Name] = masked.Name
	} else {
		masked.Name = c.mask(masked.Name)
	}
	return masked.String()
}

// commit appends w to the log of writes, and replaces the old version of its object by the updated one. old is nil for
// a creation, and updated for a deletion. It keeps the fingerprint of the whole cluster, which is the sum of those of
// its objects, up to date.
func (c *Checker) commit(w *Write, old, updated *object) {
	c.Writes = append(c.Writes, w)
	if old != nil {
		c.activity.state -= old.fingerprint
		c.dependents[old.siblings]--
	}
	if updated == nil {
		delete(c.objects, w.Object)
		c.deleted[w.Object] = true
		return
	}
	// For reports, remember which write last changed each field, and which began a deletion that waits for finalizers.
	for _, change := range w.Changes {
		updated.lastWrites[change.Path] = w
	}
	w.Terminating = updated.Metadata.DeletionTimestamp != ""
	if w.Terminating && updated.deletion == nil {
		updated.deletion = w
	}
	updated.fingerprint, updated.siblings = c.fingerprint(updated), c.dependentSetOf(updated)
	c.dependents[updated.siblings]++
	c.activity.state += updated.fingerprint
	c.objects[w.Object] = updated
}

// writeOf returns the write that gave a field its present value.
func (o *object) writeOf(path string) *Write {
	if w := o.lastWrites[path]; w != nil {
		return w
	}
	return o.creation
}

// Request records an API request of the operator, for placing faults and for reports. It returns a violation if RBAC
// has denied the request, and otherwise nil.
func (c *Checker) Request(at sim.Time, r *protocol.Request) *Violation {
	switch {
	case r.Denied && c.isIgnored(r.Object, ""): // the scenario exempts this resource
	case r.Denied:
		class := fmt.Sprintf("may not %s %s", r.Verb, r.Target())
		return &Violation{
			Property: Authorized, Evidence: evidence.Witness, Class: class,
			Text: fmt.Sprintf("%s %s (API group %q): add that to its role", r.Writer, class, r.Group),
		}
	case r.Fault != nil: // an injected fault has struck the request
		c.errorsInjected = true
		c.Disturb(at) // The writes that follow are a reaction to the fault, and no sign of a loop.
	case r.NeedsContainer(): // It is no write, so no fault can be placed on it.
		c.noteAnswer(at, r)
	case r.IsRead(): // Failing to find an object is no obstacle.
		c.summary.reads = append(c.summary.reads, timedRequest{at, r})
	default:
		c.noteAnswer(at, r)
		c.noOps.noteRequest(at, r)
		c.summary.requests = append(c.summary.requests, timedRequest{at, r})
		if r.Code >= http.StatusBadRequest {
			c.refusals = append(c.refusals, timedRequest{at, r})
		}
	}
	return nil
}

// Watched records that the operator watches a resource.
func (c *Checker) Watched(resource string) {
	if !slices.Contains(c.summary.watched, resource) {
		c.summary.watched = append(c.summary.watched, resource)
	}
}

// sortedObjects returns the objects that are not ignored, ordered by name.
func (c *Checker) sortedObjects() []*object {
	list := slices.SortedFunc(maps.Values(c.objects), func(a, b *object) int {
		return strings.Compare(a.id.String()+" "+a.id.Group, b.id.String()+" "+b.id.Group)
	})
	return slices.DeleteFunc(list, func(o *object) bool { return c.isIgnored(o.id, "") })
}

// ProbePaths returns the URL paths of the objects that the operator has created, and of those that the user has created
// since a time. At the end of a run each of them is touched, to make the operator reconcile it again.
func (c *Checker) ProbePaths(since sim.Time) (paths []string) {
	for _, o := range c.sortedObjects() {
		creator := o.creation.Writer.Role
		byOperator := creator == protocol.Operator
		recentlyByUser := creator != protocol.Cluster && o.creation.At >= since
		if byOperator || recentlyByUser {
			paths = append(paths, o.urlPath())
		}
	}
	return paths
}

func (o *object) urlPath() string {
	path := "/apis/" + o.APIVersion
	if o.id.Group == "" {
		path = "/api/" + o.APIVersion
	}
	if o.id.Namespace != "" {
		path += "/namespaces/" + o.id.Namespace
	}
	return path + "/" + o.id.Resource + "/" + o.id.Name
}

// CheckEndState returns a violation if a deleted object still exists, or if the objects differ from those at the end of
// runs without faults. Otherwise it returns nil. An unfinished deletion comes first, because it makes the state differ,
// too.
func (c *Checker) CheckEndState(now sim.Time) *Violation {
	objects := c.sortedObjects()
	if c.Version > 1 {
		slices.SortStableFunc(objects, func(a, b *object) int { return a.waitsForOthers() - b.waitsForOthers() })
	}
	for _, o := range objects {
		if o.deletion == nil {
			continue
		}
		finalizers := strings.Join(slices.Sorted(slices.Values(o.Metadata.Finalizers)), ", ")
		waits := "waits for the finalizer " + finalizers
		if finalizers == "" { // a namespace waits for its content
			waits = "exists"
		}
		return &Violation{
			Property: DeletionsFinish, Evidence: evidence.Deadline, Class: o.id.Resource + " " + waits,
			Text: fmt.Sprintf("%s was deleted %s ago, and still %s", o.id,
				display.Time(roughly(now.Sub(o.deletion.At))), waits),
			Writes: c.lastWritesSince(o.deletion, func(w *Write) bool { return w.Writer.Role != protocol.Cluster }),
			Notes:  c.describeLastRefusal(o.deletion.At),
		}
	}
	return c.compareEndState()
}

// waitsForOthers returns 1 if the deletion of an object waits only for that of others, which are then to blame, and
// otherwise 0.
func (o *object) waitsForOthers() int {
	if slices.ContainsFunc(o.Metadata.Finalizers, func(name string) bool { return name != foregroundFinalizer }) {
		return 0
	}
	return 1
}

// maxShownWrites is how many writes a violation quotes.
const maxShownWrites = 12

// lastWritesSince returns a write and the relevant ones that follow it. If they are too many, it omits some after the
// first.
func (c *Checker) lastWritesSince(first *Write, isRelevant func(*Write) bool) []*Write {
	later := slices.Clone(c.Writes[slices.Index(c.Writes, first)+1:])
	later = slices.DeleteFunc(later, func(w *Write) bool { return !isRelevant(w) })
	return append([]*Write{first}, later[max(0, len(later)-maxShownWrites+1):]...)
}

// describeLastRefusal returns a note that quotes the operator's last failed request, and says how often it has failed
// in that way since the given time. It returns nil if no request has failed since then.
func (c *Checker) describeLastRefusal(since sim.Time) []string {
	if len(c.refusals) == 0 || c.refusals[len(c.refusals)-1].at < since {
		return nil
	}
	last, count := c.refusals[len(c.refusals)-1], 0
	for _, r := range c.refusals {
		if r.at >= since && r.Object == last.Object && r.Verb == last.Verb && r.Code == last.Code {
			count++
		}
	}
	text := fmt.Sprintf("%s  %s", last.at.Clock(), DescribeRequest(last.Request))
	if count > 1 {
		text += fmt.Sprintf(" (%d times)", count)
	}
	return []string{text}
}

// roughly rounds a duration down to milliseconds or, from ten seconds on, to seconds.
func roughly(d sim.Duration) sim.Duration {
	if d >= 10*sim.Second {
		return d / sim.Second * sim.Second
	}
	return d / sim.Millisecond * sim.Millisecond
}
