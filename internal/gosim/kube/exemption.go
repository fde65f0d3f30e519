package kube

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// An Exemption names something that looks like a bug, but that a correct operator may do too. A run that relies on one
// has a Warning, and the line "strict NAME" of a scenario turns it off.
type Exemption string

// The exemptions. Their names are part of the language of scenarios.
const (
	otherSpec       Exemption = "other-spec"
	InactiveSpec    Exemption = "inactive-spec"
	refusedEdit     Exemption = "refused-edit"
	reportedChild   Exemption = "reported-child"
	relabeledChild  Exemption = "relabeled-child"
	editedPod       Exemption = "edited-pod"
	atRest          Exemption = "at-rest"
	finishedWork    Exemption = "finished-work"
	servedRequest   Exemption = "served-request"
	oldRevision     Exemption = "old-revision"
	keptData        Exemption = "kept-data"
	generatedSecret Exemption = "generated-secret"
	immutableField  Exemption = "immutable-field"
	unownedObject   Exemption = "unowned-object"
	bookkeeping     Exemption = "bookkeeping"
	pastPhase       Exemption = "past-phase"
	statusHistory   Exemption = "status-history"
	unknownStatus   Exemption = "unknown-status"
	ownReset        Exemption = "own-reset"
	periodicWork    Exemption = "periodic-work"
	outsideCause    Exemption = "outside-cause"
	StaleCache      Exemption = "stale-cache"
	RepairedOnTouch Exemption = "repaired-on-touch"
	BlockedDeletion Exemption = "blocked-deletion"
)

// An exemptionRow says why an exemption exists, and where it ends.
type exemptionRow struct {
	name   Exemption
	reason string // for the user
	// mustNotHide is a bug that resembles what the exemption allows. A test plants it.
	mustNotHide string
	// covers reports whether the exemption applies to a difference between two end states. It is nil for the exemptions
	// of other checks, which look at their evidence themselves.
	covers func(*comparison, difference) bool
}

// exemptions has all that the checks let pass without proof. The first row that covers a difference decides. Only
// outsideCause and BlockedDeletion depend on the words of a message, and they leave a run without a verdict.
var exemptions = []exemptionRow{
	{otherSpec, "The two runs ask for different things, as when a default is derived from an earlier spec.",
		"the operator reverts an edit of the spec", (*comparison).hasOtherSpec},
	{InactiveSpec, "A fresh object with this spec does not run either, so the spec may be suspended or invalid.",
		"a child outlasts the setting that asked for it", (*comparison).hasInactiveSpec},
	{refusedEdit, "The operator has answered the edit in its status, and may have refused it.",
		"the API server refuses the operator's update for ever", (*comparison).isRefusedEdit},
	{reportedChild, "The operator has reported in its status what happened to the child.",
		"an edited child is never repaired, and its owner stays unready", (*comparison).isReportedChild},
	{relabeledChild, "The operator tries to create the child again, so it may find its children by that label.",
		"a label is not restored although the operator still sees the child", (*comparison).isRelabeledChild},
	{editedPod, "The controllers of Kubernetes do not repair a running pod that somebody has edited either.",
		"a pod keeps the image of an earlier spec", (*comparison).isEditedPod},
	{atRest, "The object has completed, or the operator has scaled it to zero of its own accord.",
		"an object is not resumed after it was suspended", (*comparison).isAtRest},
	{finishedWork, "Work that runs to completion need not be done again, nor follow an edit.",
		"an object that is applied again gets no Job", (*comparison).isFinishedWork},
	{servedRequest, "A custom object that has got a status, owns nothing and is never updated may be a one-time request.",
		"a custom child that runs pods is not restored", (*comparison).isServedRequest},
	{oldRevision, "An object that another has replaced, and that runs no pods, may be kept for a rollback.",
		"the StatefulSet of a removed shard is left over", (*comparison).isOldRevision},
	{keptData, "Data and credentials may outlast their use, and cannot be restored once they are deleted.",
		"a Secret that an edit asks for is never created", (*comparison).isKeptData},
	{generatedSecret, "A Secret with random content may be written only once.",
		"a Secret that is derived from the spec stays stale", (*comparison).isGeneratedSecret},
	{immutableField, "Kubernetes does not allow this change of an existing object.",
		"a claim is not expanded", (*comparison).isImmutableField},
	{unownedObject, "An object without an owner may be shared, or be the record of a deleted one.",
		"the child of a deleted object is left over", (*comparison).isUnowned},
	{bookkeeping, "Labels and annotations may count, date or mark what has happened.",
		"an annotation keeps the value of an earlier spec", (*comparison).isBookkeeping},
	{pastPhase, "A condition that has gone from True to False only tells of a phase that one run has skipped.",
		"a condition that was never True is lost", (*comparison).isPastPhase},
	{statusHistory, "A status, or the metadata of your own object, may record its history.",
		"an object gets no status at all", (*comparison).isStatusHistory},
	{unknownStatus, "The status no longer follows a convention by which Gyre can tell whether the object is ready.",
		"the condition Ready turns False", nil},
	{ownReset, "The operator may reset a field of its own as its work goes on.",
		"a stale write takes a whole condition back", nil},
	{periodicWork, "An object that has served its purpose, such as a finished Job, may be replaced by an equal one.",
		"a running Job is replaced again and again", nil},
	{outsideCause, "The error suggests a host, a file or a kind that the scenario lacks.",
		"the API server refuses a write with a message that has the same words", nil},
	{StaleCache, "While a fault keeps its cache stale, the operator may recreate what the garbage collector deletes.",
		"a hot loop outlasts the fault", nil},
	{RepairedOnTouch, "An operator need not watch its children, nor the objects that it reads.",
		"an edit of the spec takes effect only when the object is touched", nil},
	{BlockedDeletion, "The status suggests that the operator keeps the object on purpose.",
		"the API server refuses the operator's cleanup", nil},
}

// Exemptions returns the names of all exemptions.
func Exemptions() (names []Exemption) {
	for _, row := range exemptions {
		names = append(names, row.name)
	}
	return names
}

// IsStrict reports whether the scenario has turned an exemption off.
func (c *Checker) IsStrict(e Exemption) bool {
	return !c.hasOldChecks() && slices.Contains(c.Strict, e)
}

// Exempt reports whether an exemption is in force. If so, it records that it has let pass what text describes.
func (c *Checker) Exempt(e Exemption, text string) bool { return c.exemptInto(&c.warnings, e, text) }

func (c *Checker) exemptInto(list *Warnings, e Exemption, text string) bool {
	if c.IsStrict(e) {
		return false
	}
	list.Add(Warning{Exemption: e, Text: text})
	return true
}

// Warnings returns what the exemptions have let pass. Of the checks of the end state, which a run repeats while it
// waits, only the last results count.
func (c *Checker) Warnings() (all Warnings) {
	all.Add(slices.Concat(c.unreconciledWarnings, c.comparisonWarnings, c.warnings)...)
	return all
}

// A Warning is something that may be a bug, but is no violation.
type Warning struct {
	Exemption Exemption // that has let it pass; empty for needless work
	Text      string    // describes the first occurrence
	// Ignores has the lines of a scenario that silence all occurrences, if these are differences between end states.
	Ignores []string

	key string // tells the warnings without an exemption apart
}

// Warnings has at most one warning for each exemption.
type Warnings []Warning

// Add adds warnings. Of one whose kind the list has already, it keeps only the ignore lines.
func (list *Warnings) Add(more ...Warning) {
	for _, w := range more {
		i := slices.IndexFunc(*list, func(old Warning) bool { return old.Exemption == w.Exemption && old.key == w.key })
		if i < 0 {
			*list = append(*list, w)
		} else {
			(*list)[i].Ignores = union((*list)[i].Ignores, w.Ignores)
		}
	}
}

// Notes returns a text for each warning. It may have several lines.
func (list Warnings) Notes() (notes []string) {
	const maxIgnores = 8
	for _, w := range list {
		lines := []string{w.Text}
		if i := slices.IndexFunc(exemptions, func(row exemptionRow) bool { return row.name == w.Exemption }); i >= 0 {
			lines = append(lines, exemptions[i].reason, "If that is a bug, write: strict "+string(w.Exemption))
		}
		for i, ignore := range w.Ignores[:min(len(w.Ignores), maxIgnores)] {
			if i == 0 {
				lines = append(lines, "If it is not, write: "+ignore)
			} else {
				lines = append(lines, "and: "+ignore)
			}
		}
		if more := len(w.Ignores) - maxIgnores; more > 0 {
			lines = append(lines, fmt.Sprintf("and %d more, which the next run shows", more))
		}
		for i := range lines {
			lines[i] = cli.Printable(lines[i])
		}
		notes = append(notes, strings.Join(lines, "\n"))
	}
	return notes
}
