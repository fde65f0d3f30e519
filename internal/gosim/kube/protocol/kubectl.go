package protocol

// A Call is a kubectl command that patches or deletes one object.
type Call struct {
	Resource        string // as kubectl takes it: pods, or widgets.v1.example.com
	Namespace, Name string
	Patch           string `json:",omitempty"` // a JSON merge patch; without one, the object is deleted
	Foreground      bool   `json:",omitempty"` // its children are deleted first
}

// CallID stands for the manifest in the Failure of a Call.
const CallID = "call"

// The names of writers.
const (
	UserName = "user"     // applies the scenario's manifests, and makes its calls
	Neighbor = "neighbor" // the controller that repeats a Call
)

// An Admission adds labels and annotations to each version of an object that is stored, as a mutating webhook does.
type Admission struct {
	Resource, Namespace, Name string
	Labels, Annotations       map[string]string
}
