// Package hurl reads the part of the format of Hurl (https://hurl.dev) that workloads use, makes its requests, and
// checks their responses. Gyre's additions are comments and variables, so a file stays valid for Hurl itself.
//
// It is compiled into the simulated client, and may import only the standard library and what its go.mod in
// package requests has.
package hurl

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A File is a parsed file of requests.
type File struct {
	Source
	Entries []*Entry
	Todos   []Todo
	Routes  []string // of the service, from the comments "gyre: route", as in "DELETE /notes/{id}"
}

// A Todo is a comment that says what is left to fill in.
type Todo struct {
	Line int
	Text string
}

// A Role says what an entry means for the checks.
type Role string

// The roles. docs/programs.md describes them.
const (
	Load   Role = ""
	Setup  Role = "setup"
	Login  Role = "login"
	Write  Role = "write"
	Update Role = "update"
	Delete Role = "delete"
	Read   Role = "read"
	List   Role = "list"
	Claim  Role = "claim"
)

var roles = []Role{Setup, Login, Write, Update, Delete, Read, List, Claim}

// Writes reports whether entries with the role change the service's data.
func (r Role) Writes() bool { return r == Write || r == Update || r == Delete || r == Claim }

// The variables that Gyre defines.
const (
	Service  = "service"
	Client   = "client"
	Unique   = "unique"
	Claimant = "claimant"
	Value    = "value" // begins with the unique value; only in an update, so a capture may have this name too
)

func isOfGyre(name string) bool {
	return slices.Contains([]string{Service, Client, Unique, Claimant}, name)
}

// An Entry is a request with what is expected of its response.
type Entry struct {
	Line int // of the method
	Annotation
	IsDraft bool // a TODO precedes it, so it is a guess

	Fields       []string // those of its captures that are updated, if it is a read
	MayBeDeleted bool     // some entry deletes its object

	Method, URL string
	Captures    []Capture
	Delay       time.Duration // before it is sent
	IsTimed     bool          // it asks for the duration of its request

	FollowsRedirects bool
	TrustsRedirects  bool // its credentials follow them to other hosts

	headers, query, form, cookies, basicAuth []pair
	parts                                    []part
	body                                     any // a template, bytes or nil
	contentType                              string
	isSkipped                                bool
	serviceAlias                             string   // begins its URL, and is set to {{service}}
	asserts                                  []assert // the status and the headers of the response are among them
	uses                                     []use
}

// An Annotation is what the comment "gyre:" before an entry says.
type Annotation struct {
	Role       Role
	Object     string        // the kind of object that is written, changed, read or listed
	Field      string        // of an update
	Idempotent bool          // of a write
	Complete   bool          // of a list
	Within     time.Duration // of a read or a list
	Copies     int           // of a claim
	Absence    Absence       // of a read; zero if that is 404 or 410
}

// An Absence is the response with which a service says that an object is not there.
type Absence struct {
	Status int
	Text   string // that its body contains
}

// A Capture gives a name to a part of the response.
type Capture struct {
	Name       string
	query      query
	isOptional bool // it is a field that may be missing until it is updated
}

type pair struct{ key, value string }

// A use is an occurrence of a variable.
type use struct {
	name       string
	line       int
	inResponse bool
}

// Has reports whether some entry has a role.
func (f *File) Has(role Role) bool {
	return slices.ContainsFunc(f.Entries, func(e *Entry) bool { return e.Role == role })
}

// At returns the entry that begins at a line, or nil.
func (f *File) At(line int) *Entry {
	if i, ok := slices.BinarySearchFunc(f.Entries, line, func(e *Entry, line int) int { return e.Line - line }); ok {
		return f.Entries[i]
	}
	return nil
}

// From returns the entries that begin with e.
func (f *File) From(e *Entry) []*Entry { return f.Entries[slices.Index(f.Entries, e):] }

// UpdatedAndDeleted returns the kinds of objects that have both changes.
func (f *File) UpdatedAndDeleted() (names []string) {
	for _, e := range f.Entries {
		isUpdate := func(other *Entry) bool { return other.Role == Update && other.Object == e.Object }
		if e.Role == Delete && slices.ContainsFunc(f.Entries, isUpdate) {
			names = append(names, e.Object)
		}
	}
	return names
}

// Place returns the name of the file with a line.
func (f *File) Place(line int) string { return fmt.Sprintf("%s:%d", f.Name, line) }

// Route returns the method and the path of the entry, as in "GET /notes/{id}".
func (e *Entry) Route() string {
	path, _, _ := strings.Cut(variable.ReplaceAllString(e.URL, "{$1}"), "?")
	return e.Method + " " + strings.TrimPrefix(path, "{"+cmp.Or(e.serviceAlias, Service)+"}")
}

// Sends reports whether the request of the entry has a variable.
func (e *Entry) Sends(name string) bool {
	return slices.ContainsFunc(e.uses, func(u use) bool { return u.name == name && !u.inResponse })
}

// UsesCaptureOf reports whether the entry uses a variable that another captures.
func (e *Entry) UsesCaptureOf(other *Entry) bool {
	return slices.ContainsFunc(e.uses, func(u use) bool { return other.captures(u.name) })
}

// Lacks returns a variable that the entry uses and that has no value, or "".
func (e *Entry) Lacks(vars Vars) string {
	for _, u := range e.uses {
		if _, ok := vars[u.name]; !ok && (u.name != Value || e.Role != Update) {
			return u.name
		}
	}
	return ""
}
