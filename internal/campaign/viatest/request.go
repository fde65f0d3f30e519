// Package viatest lets the gyre command drive the campaigns of packages simtest and gyretest. Only their tests can run
// these, so it runs go test with a [Request] in the environment, and collects an [Answer] from each campaign. Package
// intest is the other end.
package viatest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/explain/handover"
	"gyre/internal/finding"
	"gyre/internal/safefile"
)

// requestVariable is the environment variable that has the request, as JSON.
const requestVariable = "GYRE_REQUEST"

// A Request is what the gyre command asks of each campaign in a test binary.
type Request struct {
	AnswerDir string // the directory for the answers; Run sets it

	ReplayOnly bool   // no seeds are run, and only Files are replayed
	Files      []File // those of other tests are ignored
	Shrink     bool   // the failures of Files are shrunk again
	Budget     int    // the number of runs for shrinking one failure; 0 for that of the test
	Record     bool   // the answer has the events of each failure of Files

	For          time.Duration // the time limit of each search; 0 for none
	Stop         campaign.StopRule
	ExplainKnown bool
}

// A File is a saved finding.
type File struct {
	Path string // relative to the directory of its package
	Test string // the test that has saved it, with its subtest
}

// An Answer is the result of one campaign. Its paths are relative to the directory of the package.
type Answer struct {
	Test     string
	Outcome  cli.Outcome
	Totals   string
	Seeds    uint64
	Findings []finding.Finding
	Problems []campaign.Problem
	Errors   []string
	Failures []Failure
	Stale    map[string]string // why each stale finding is stale, by its ID
	Taken    []string          // the paths of the requested files that belong to this campaign

	// Unfinished means that the campaign was still running. The answer has only the failures that it had seen by then.
	Unfinished bool
}

// A Failure is a failing run that stands for a finding.
type Failure struct {
	FindingID string
	File      string // where it is saved; empty if it is not
	Replayed  bool   // it is the failure that File records
	Details   string // the violation, the scenario and the end of the trace
	Scenario  string
	Text      string        // what File would hold for this run; set after shrinking, and if saving has failed
	Run       *handover.Run // set if Request.Record asks for it
}

// Received returns the request with which this test binary was started, or nil if there is none.
func Received() (*Request, error) {
	text := os.Getenv(requestVariable)
	if text == "" {
		return nil, nil
	}
	r := new(Request)
	if err := json.Unmarshal([]byte(text), r); err != nil {
		return nil, fmt.Errorf("$%s: %w", requestVariable, err)
	}
	return r, nil
}

// answersNamed counts the calls of NewAnswerName.
var answersNamed atomic.Uint64

// NewAnswerName returns a name for the answers of one campaign. A test may run campaigns in several processes.
func NewAnswerName() string {
	return fmt.Sprintf("answer-%d-%d-%d", os.Getpid(), answersNamed.Add(1), time.Now().UnixNano())
}

// Send gives the answer of one campaign to the command that has made the request. It replaces an earlier answer with
// the same name.
func (r *Request) Send(name string, a *Answer) error {
	text, err := json.Marshal(a)
	if err != nil {
		return err
	}
	return safefile.Replace(filepath.Join(r.AnswerDir, name), string(text))
}
