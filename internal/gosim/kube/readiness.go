package kube

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A readiness is what the status of an object says about it.
type readiness int

const (
	silent   readiness = iota // it has no status
	unclear                   // its status follows no convention that is known here
	notReady                  // its status says so
	ready
)

// readyConditions are the types of conditions that speak for a whole object, the most telling first.
var readyConditions = []string{"Ready", "Available", "Succeeded", "Complete", "Completed", "Reconciled", "Synced"}

var (
	// partCondition matches the status of a condition that speaks for a part, such as AllReplicasReady.
	partCondition = regexp.MustCompile(`^\.status\.conditions\[\w*(Ready|Available)\]\.status$`)
	readyPhase    = regexp.MustCompile(
		`(?i)^(ready|running|active|available|healthy|succeeded|success(ful)?|completed?|bound|deployed|done|ok)$`)
	earlyPhase = regexp.MustCompile(
		`(?i)^(not ?ready|pending|waiting|creating|provisioning|initiali[sz]ing|starting|(in ?)?progress|fail|error)`)
)

// statusOf returns the fields of an object's status that are not ignored.
func (c *Checker) statusOf(o *object) fields {
	status := fields{}
	for path, value := range o.fields {
		if strings.HasPrefix(path, ".status.") && !c.isIgnored(o.id, path) {
			status[path] = value
		}
	}
	return status
}

// readinessOf reads the status of an object by the conventions of Kubernetes, and by those of kstatus. For an object
// that is not ready, it also returns the field that says so.
func (c *Checker) readinessOf(o *object) (_ readiness, why string) {
	const stalled = ".status.conditions[Stalled].status"
	status := c.statusOf(o)
	state, path := readStatus(status, o.fields[".spec.replicas"])
	observed := status[".status.observedGeneration"]
	switch {
	case status[stalled] == "True" && !c.hasOldChecks():
		path = stalled
	case state == ready && observed != "" && observed != strconv.FormatInt(o.Metadata.Generation, 10):
		return notReady, fmt.Sprintf("its status is of generation %s, and its spec of %d", observed, o.Metadata.Generation)
	case state == ready && !c.hasOldChecks() && c.whyOutOfDate(o) != "":
		return notReady, c.whyOutOfDate(o)
	case state != notReady:
		return state, ""
	}
	why = path + " is " + showValue(status[path])
	if condition, ok := strings.CutSuffix(path, "].status"); ok {
		if detail := strings.Trim(status[condition+"].reason"]+": "+status[condition+"].message"], `:" `); detail != "" {
			why += fmt.Sprintf(" (%.200s)", detail)
		}
	}
	return notReady, why
}

// whyOutOfDate says that the status of an object, or a condition that decides its readiness, describes an earlier
// generation. It returns "" if neither does.
func (c *Checker) whyOutOfDate(o *object) string {
	status := c.statusOf(o)
	_, deciding := readStatus(status, o.fields[".spec.replicas"])
	conditions := []string{deciding}
	if parts := partConditions(status); slices.Contains(parts, deciding) && !isOfWholeObject(deciding) {
		conditions = parts
	}
	for _, path := range append([]string{""}, conditions...) {
		parent := cmp.Or(conditionPath.FindString(path), ".status")
		observed, err := strconv.ParseInt(status[parent+".observedGeneration"], 10, 64)
		if err != nil || observed <= 0 || observed >= o.Metadata.Generation {
			continue
		}
		what := "status"
		if name, ok := strings.CutPrefix(parent, ".status.conditions["); ok {
			what = "condition " + strings.TrimSuffix(name, "]")
		}
		return fmt.Sprintf("its %s is of generation %d, and its spec of %d", what, observed, o.Metadata.Generation)
	}
	return ""
}

func conditionStatus(name string) string { return ".status.conditions[" + name + "].status" }

func isOfWholeObject(path string) bool {
	return slices.ContainsFunc(readyConditions, func(name string) bool { return path == conditionStatus(name) })
}

// partConditions returns the paths of the statuses of the conditions that speak for a part of an object.
func partConditions(status fields) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(status)), func(path string) bool {
		return !partCondition.MatchString(path) || strings.Contains(path, "NotReady")
	})
}

// isInProgress reports whether a status says that the operator is still at work, by the conventions of kstatus.
func (f fields) isInProgress() bool {
	return f[conditionStatus("Stalled")] != "True" &&
		(f[conditionStatus("Reconciling")] == "True" || f[conditionStatus("Ready")] == "Unknown")
}

// hasSucceeded reports whether an object that runs to completion, such as a Job or a pod, has done so without failure.
func (f fields) hasSucceeded() bool { return f.hasEndedAs("Complete", "Completed", "Succeeded") }

// hasFinished reports whether such an object has succeeded or failed.
func (f fields) hasFinished() bool { return f.hasSucceeded() || f.hasEndedAs("Failed") }

func (f fields) hasEndedAs(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		return f[conditionStatus(name)] == "True" || strings.EqualFold(f[".status.phase"], name)
	})
}

// readStatus returns what the fields of a status say, and the path of the one that decides.
func readStatus(status fields, wantedReplicas string) (_ readiness, path string) {
	verdict := func(isReady bool) readiness {
		if isReady {
			return ready
		}
		return notReady
	}
	for _, name := range readyConditions {
		if path := conditionStatus(name); status[path] != "" {
			return verdict(status[path] == "True"), path
		}
	}
	if value := status[".status.ready"]; value == "true" || value == "false" {
		return verdict(value == "true"), ".status.ready"
	}
	for _, path := range []string{".status.phase", ".status.state", ".status.status"} {
		if readyPhase.MatchString(status[path]) || earlyPhase.MatchString(status[path]) {
			return verdict(readyPhase.MatchString(status[path])), path
		}
	}
	if have := status[".status.readyReplicas"]; have != "" && wantedReplicas != "" {
		return verdict(have == wantedReplicas), ".status.readyReplicas"
	}
	// Some parts may be optional, so they decide only if they agree.
	parts := partConditions(status)
	if len(parts) > 0 && !slices.ContainsFunc(parts, func(path string) bool { return status[path] != status[parts[0]] }) {
		return verdict(status[parts[0]] == "True"), parts[0]
	}
	if len(status) == 0 {
		return silent, ""
	}
	return unclear, ""
}

// isCustom reports whether an API group is defined by a CustomResourceDefinition, and not by Kubernetes.
func isCustom(group string) bool {
	name, isOfKubernetes := strings.CutSuffix(group, ".k8s.io")
	return strings.Contains(group, ".") &&
		(!isOfKubernetes || slices.Contains([]string{"gateway.networking", "snapshot.storage", "autoscaling"}, name))
}
