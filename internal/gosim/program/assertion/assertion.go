// Package assertion reads the assertions that programs make with the Antithesis SDK.
package assertion

import (
	"cmp"
	"debug/buildinfo"
	"encoding/json"
	"fmt"
	"path"
	"runtime/debug"
	"slices"
	"strings"
)

// Programs may contain assertions of the Antithesis SDK. The first time each is true or false, the SDK appends a line
// to the file named by an environment variable. A line looks like this, with more fields:
//
//	{"antithesis_assert": {"hit": true, "condition": false, "assert_type": "always", "must_hit": true}}

// Where a program's SDK writes these lines.
const (
	OutputEnv = "ANTITHESIS_SDK_LOCAL_OUTPUT=/proc/gyre/assertions" // see gyreAssertsAt in package syscall
	OutputFD  = 99                                                  // the descriptor with which a program starts
)

const (
	sdkModule       = "github.com/antithesishq/antithesis-sdk-go"
	sdkOwnAssertion = "Go application under test compiled with CGO enabled"
)

// Assertion is the status of one assertion that a program makes with the Antithesis SDK.
type Assertion struct {
	Kind    string // Always, AlwaysOrUnreachable, Unreachable, Sometimes or Reachable
	Message string
	Place   string // its file and line
	Met     bool   // it was reached, and was true once
}

func (a Assertion) String() string { return a.Kind + ": " + a.Message }

// MustBeReached reports whether some run must reach the assertion.
func (a Assertion) MustBeReached() bool {
	return slices.Contains([]string{"Always", "Sometimes", "Reachable"}, a.Kind)
}

// Merge appends a to the list or, if the list already has that assertion, merges in whether it was met.
func Merge(all []Assertion, a Assertion) []Assertion {
	i := slices.IndexFunc(all, func(b Assertion) bool { return a.Kind == b.Kind && a.Message == b.Message })
	if i < 0 {
		return append(all, a)
	}
	all[i].Met = all[i].Met || a.Met
	return all
}

// Record is one JSON line written by the Antithesis SDK: an assertion result or a setup message.
type Record struct {
	Assert *struct {
		Hit, Condition bool
		Type           string `json:"assert_type"`
		MustHit        bool   `json:"must_hit"`
		DisplayType    string `json:"display_type"`
		Message        string
		Details        json.RawMessage
		Location       struct {
			File, Function string
			Line           int `json:"begin_line"`
		}
	} `json:"antithesis_assert"`
	Setup *struct{ Status string } `json:"antithesis_setup"`
}

// ParseRecord parses one line of SDK output. It returns nil if the line is neither an assertion nor a setup
// message, or is an assertion of the SDK itself.
func ParseRecord(line string) *Record {
	var a Record
	if !strings.HasPrefix(line, `{"antithesis_`) || json.Unmarshal([]byte(line), &a) != nil ||
		a.Assert == nil && a.Setup == nil || a.Assert != nil && a.Assert.Message == sdkOwnAssertion {
		return nil
	}
	return &a
}

// kind returns the name of the SDK function that makes such an assertion. Its meaning is given by assert_type and
// must_hit. With AssertRaw, display_type is any label that a framework chooses.
func (a *Record) kind() string {
	pick := func(ifMustHit, otherwise string) string {
		if a.Assert.MustHit {
			return ifMustHit
		}
		return otherwise
	}
	switch a.Assert.Type {
	case "always":
		return pick("Always", "AlwaysOrUnreachable")
	case "sometimes":
		return "Sometimes"
	case "reachability":
		return pick("Reachable", "Unreachable")
	}
	return a.Assert.DisplayType
}

// Assertion returns the status that the record gives its assertion. A reachability assertion has no condition.
func (a *Record) Assertion() Assertion {
	met := a.Assert.Hit && (a.Assert.Condition || a.kind() == "Reachable")
	return Assertion{a.kind(), a.Assert.Message, a.location(), met}
}

// location returns the source position of the assertion as dir/file.go:line, or "" if it is unknown.
func (a *Record) location() string {
	at := a.Assert.Location
	if at.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", path.Join(path.Base(path.Dir(at.File)), path.Base(at.File)), at.Line)
}

// Failed reports whether the record shows a failed assertion. A record that only declares an assertion has Hit
// unset and never fails.
func (a *Record) Failed() bool {
	switch a.kind() {
	case "Always", "AlwaysOrUnreachable":
		return a.Assert.Hit && !a.Assert.Condition
	case "Unreachable":
		return a.Assert.Hit
	}
	return false
}

// String formats the record for the trace.
func (a *Record) String() string {
	if a.Assert == nil {
		return "asserts that all is set up"
	}
	return fmt.Sprintf("asserts %s: %s: %t %s", a.kind(), a.Assert.Message, a.Assert.Condition, a.Assert.Details)
}

// UsesSDK reports whether an executable links the Antithesis SDK. If its assertions are compiled out, remedy says how
// to get them.
func UsesSDK(program string) (linked bool, remedy string) {
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return false, ""
	}
	return sdkOfBuild(info)
}

// OptIn is the remedy for an edition of the SDK whose assertions are off unless the build asks for them.
const OptIn = "use gyre build -tags enable_antithesis_sdk"

// sdkOfBuild reports whether a build links the Antithesis SDK. If its build tags compile the assertions out, remedy
// says how to get them.
func sdkOfBuild(info *buildinfo.BuildInfo) (linked bool, remedy string) {
	i := slices.IndexFunc(info.Deps, func(d *debug.Module) bool { return d.Path == sdkModule })
	if i < 0 {
		return false, ""
	}
	var tags []string
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			tags = strings.Split(s.Value, ",")
		}
	}
	// The SDK comes in two editions: one needs a tag to turn assertions on, and the other a tag to turn them off.
	sdk := cmp.Or(info.Deps[i].Replace, info.Deps[i])
	switch optIn := strings.Contains(sdk.Path+sdk.Version, "default-no-op"); {
	case optIn && !slices.Contains(tags, "enable_antithesis_sdk"):
		return true, OptIn
	case !optIn && slices.Contains(tags, "no_antithesis_sdk"):
		return true, "build it without the tag no_antithesis_sdk"
	}
	return true, ""
}
