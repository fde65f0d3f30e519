package protocol

import (
	"path"
	"strings"
)

// The networks from which the cluster assigns addresses.
const (
	ServiceNetwork = "10.96.0.0/16"
	PodNetwork     = "10.244.0.0/16"
)

// Kubelet is the name of the writer that runs pods.
const Kubelet = "kubelet"

// A Pattern selects objects of one resource. It is NAME for the default namespace, or NAMESPACE/NAME. In both parts, an
// asterisk stands for any characters.
type Pattern string

// IsValid reports whether p is well formed.
func (p Pattern) IsValid() bool {
	isPart := func(s string) bool {
		return s != "" && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789.-*") == ""
	}
	namespace, name := p.split()
	return isPart(namespace) && isPart(name)
}

// Matches reports whether a valid pattern selects an object.
func (p Pattern) Matches(namespace, name string) bool {
	wantNamespace, wantName := p.split()
	matches, _ := path.Match(wantNamespace+"/"+wantName, namespace+"/"+name) // only an invalid pattern is an error
	return matches
}

func (p Pattern) split() (namespace, name string) {
	if namespace, name, ok := strings.Cut(string(p), "/"); ok {
		return namespace, name
	}
	return "default", string(p)
}

// An Exec selects commands that succeed when the operator executes them in a pod.
type Exec struct {
	Pods   Pattern
	Words  string // a part of the command, with single blanks between its arguments; empty for every command
	Output string
}

// Execs is a list in which the first match counts.
type Execs []Exec

// Find returns the entry for a command in a pod, or nil.
func (execs Execs) Find(namespace, name string, command []string) *Exec {
	text := strings.Join(strings.Fields(strings.Join(command, " ")), " ")
	for i, e := range execs {
		if e.Pods.Matches(namespace, name) && strings.Contains(text, e.Words) {
			return &execs[i]
		}
	}
	return nil
}

// A PodFault strikes the first pod, or Job, that matches its pattern and is running or begins to.
type PodFault struct {
	ID      int
	Kind    PodFaultKind
	Pattern Pattern
}

// A PodFaultKind is what a PodFault does. Its value is the verb in a scenario.
type PodFaultKind string

// The kinds of faults of pods.
const (
	FailPod  PodFaultKind = "fail-pod"  // its containers exit with an error, and its restart policy applies
	EvictPod PodFaultKind = "evict-pod" // the pod fails for good, as on a node that is short of memory
	FailJob  PodFaultKind = "fail-job"  // the containers of all pods of a Job exit with an error, again and again
)

// A PodFailure reports that a fault has struck a pod.
type PodFailure struct {
	Object
	Fault PodFault
	// IsTask is set if the pod is meant to run to an end, which its restart policy tells.
	IsTask bool `json:",omitempty"`
}
