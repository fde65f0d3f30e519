// Package protocol defines what the simulator and the Kubernetes control plane say to each other. The simulator leaves
// a Setup in the control plane's directory and writes a Command per line to its standard input. The control plane
// prints a Record per line. All three are JSON.
//
// This package is compiled into both programs, so it imports only the standard library.
package protocol

import (
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

// Files in the working directory of the control plane.
const (
	SetupFile = "setup.json"
	CertFile  = "tls.crt"
	KeyFile   = "tls.key"
)

// Ports of the simulated cluster.
const (
	APIPort     = "6443" // of the API server
	WebhookPort = "9443" // of the operator's webhook server, as controller-runtime has it by default
)

// Setup configures the control plane.
type Setup struct {
	Full    bool                  // run the watch cache, OpenAPI, and priority and fairness, too
	Clients map[string]Writer     // by IP address
	Install []Manifest            // applied before any request of a client is served
	Sources map[string][]Manifest // what Apply and Delete commands can name
	// Replicas has the hosts that run an operator, in the order in which a Service tries them.
	Replicas []Replica
	Execs    Execs
	// CollectorDelay is how long each write of the garbage collector takes, from the first deletion in the foreground on.
	CollectorDelay time.Duration `json:",omitempty"`
}

// A Replica is a host that runs an operator.
type Replica struct {
	Name, Address string
	// User is the name under which RBAC authorizes it. If that is empty, it may do anything.
	User string

	// The other fields are set if it runs as the pod of a Deployment.
	IsPod     bool
	Namespace string
	Labels    map[string]string
	Ports     map[string]int // of its container, by name
}

// A Manifest is one object of a YAML file.
type Manifest struct {
	ID               string // by which a Failure names it
	DefaultNamespace string // for a namespaced object that names none
	Object           json.RawMessage
}

// A Writer is a client of the API server.
type Writer struct {
	Name string
	Role Role
}

// A Role says on whose behalf a Writer acts.
type Role string

// The roles of writers.
const (
	Operator Role = "operator" // the program under test
	User     Role = "user"     // the scenario's apply and delete, and its other programs
	Cluster  Role = "cluster"  // the controllers of Kubernetes
	Injector Role = "injector" // Gyre, when it touches an object
)

// A Command is an instruction to the control plane. Exactly one field is set.
type Command struct {
	Apply  string        `json:",omitempty"` // a key of Setup.Sources; a Done or a Failure answers it
	Delete string        `json:",omitempty"` // likewise
	Touch  string        `json:",omitempty"` // the URL path of an object
	Watch  *WatchFault   `json:",omitempty"`
	Arm    *RequestFault `json:",omitempty"`
	Disarm bool          `json:",omitempty"` // drop what is left of the faults of requests and of pods

	PodFault *PodFault `json:",omitempty"`

	Call     *Call      `json:",omitempty"` // by the user; a Done or a Failure answers it
	Neighbor *Call      `json:",omitempty"` // by another controller; nothing answers it
	Admit    *Admission `json:",omitempty"`
}

// AllResources stands for every resource in a fault.
const AllResources = "all"

// A WatchFault sets how the operator's watches of a resource behave from now on.
type WatchFault struct {
	Resource string
	Delay    time.Duration // of each event
	// Silent watches deliver nothing. When that ends, they are closed, and all earlier versions expire.
	Silent bool
}

// A RequestFault strikes some of the operator's next writes or, if its kind is FailRead, reads.
type RequestFault struct {
	ID       int
	Kind     FaultKind
	Resource string // as Request.Target returns it, or AllResources
	Skip     int    // how many matching requests pass first
	Times    int    // how many it strikes then
}

// A FaultKind is what a RequestFault does to a request. Its value is the verb in a scenario.
type FaultKind string

// The kinds of faults of requests.
const (
	Conflict    FaultKind = "conflict"     // somebody else changes the object first
	Reject      FaultKind = "reject"       // the request fails with 500 and has no effect
	LoseReply   FaultKind = "lose-reply"   // the request takes effect, but fails with 504
	CrashWriter FaultKind = "crash-writer" // the request takes effect, and its sender is killed before the reply
	FailRead    FaultKind = "fail-read"    // a get or a list fails with 500
)

// A Record is an event in the control plane. Exactly one field is set.
type Record struct {
	Ready   bool     `json:",omitempty"` // the API server serves, and Setup.Install has been applied
	Done    bool     `json:",omitempty"` // an Apply or Delete has succeeded
	Failure *Failure `json:",omitempty"`
	Stored  *Stored  `json:",omitempty"`
	Request *Request `json:",omitempty"`
	Touched *Object  `json:",omitempty"` // it has a new resource version, and the same content
	Watched *View    `json:",omitempty"` // a watch of the operator has begun
	Leader  string   `json:",omitempty"` // the replica that has taken a lease over

	PodFailure *PodFailure `json:",omitempty"`
}

// A View is what one replica of the operator knows of one resource.
type View struct{ Replica, Resource string }

// A Failure says why a manifest could not be applied or deleted.
type Failure struct {
	Manifest string // its ID
	Field    string // the path of the offending field, if the server names one
	Message  string
	Retrying bool // the control plane tries again, since the reason may pass
	// IsMissing is set if the object of a Call does not exist.
	IsMissing bool `json:",omitempty"`
	// ClosedPort is the port of a webhook on which no replica listens, if that is the reason.
	ClosedPort string `json:",omitempty"`
}

// An Object identifies an object of the API.
type Object struct {
	Group     string `json:",omitempty"`
	Resource  string // the plural, such as pods
	Namespace string `json:",omitempty"`
	Name      string `json:",omitempty"`
}

// String returns the object's name as people write it: pods/a in the default namespace, and otherwise pods/shop/a.
func (o Object) String() string {
	name := o.Resource
	if o.Namespace != "" && o.Namespace != "default" {
		name += "/" + o.Namespace
	}
	return strings.TrimSuffix(name+"/"+o.Name, "/")
}

// Stored is a write that has reached etcd.
type Stored struct {
	Object
	Writer   Writer
	Created  bool            `json:",omitempty"` // the object did not exist before
	Revision uint64          `json:",omitempty"` // 0 for a deletion
	Content  json.RawMessage `json:",omitempty"` // the new object; empty for a deletion
	// Behind is the age of the oldest change of this resource that a watch fault has kept from the writer, or 0.
	Behind time.Duration `json:",omitempty"`
}

// A Request is a request of the operator that needs etcd or a container, or that was forbidden.
type Request struct {
	Object
	Subresource string `json:",omitempty"`
	Verb        string
	Writer      string
	Code        int           // the HTTP status that the writer gets
	Message     string        `json:",omitempty"` // of a refusal, or the command of an exec
	Denied      bool          `json:",omitempty"` // RBAC has refused it
	Fault       *RequestFault `json:",omitempty"` // that has struck it
	// IsSimulated is set for an exec that Setup.Execs selects. If it fails, it would in a real cluster, too.
	IsSimulated bool `json:",omitempty"`
	// Delay is how long the writer has yet to wait for the reply.
	Delay time.Duration `json:",omitempty"`
}

// NeedsContainer reports whether the API server passes the request on to a kubelet or to a container.
func (r *Request) NeedsContainer() bool {
	switch r.Subresource {
	case "exec", "attach", "log", "portforward", "proxy":
		return r.Group == ""
	}
	return false
}

// IsRead reports whether the request gets or lists objects.
func (r *Request) IsRead() bool { return (r.Verb == "get" || r.Verb == "list") && !r.NeedsContainer() }

// Failed reports whether the server has answered with an error, other than that the object of a read does not exist.
func (r *Request) Failed() bool {
	return r.Code >= http.StatusBadRequest && !(r.IsRead() && r.Code == http.StatusNotFound)
}

// Target returns the resource and subresource of the request, as in widgets/status.
func (r *Request) Target() string { return strings.TrimSuffix(r.Resource+"/"+r.Subresource, "/") }

// IsBookkeeping reports whether a resource changes all the time in a cluster that has converged. Requests for it are
// neither logged nor struck by faults.
func IsBookkeeping(resource string) bool { return resource == "events" || resource == "leases" }
