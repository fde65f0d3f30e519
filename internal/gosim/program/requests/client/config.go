package client

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// A Config says what one client does.
type Config struct {
	Source  hurl.Source
	Service string // the URL of the first node
	Name    string
	ID      int    // differs for each start of each client
	Rounds  int    // after so many it only waits for the end; 0 is no limit
	Setup   string // what the setup has captured, as JSON; empty if this client runs it
	DryRun  bool   // check that the file fits the service, and exit
	// Patience is how long it waits for the service to acknowledge writes again, from the end of the time to settle. If
	// it is 0, an answer is enough.
	Patience time.Duration
	// IsFirstModel makes it send what the clients of earlier releases did: all cookies, and Accept-Encoding.
	IsFirstModel bool

	System `json:"-"`
}

// A System is what a client knows about its service. It is zero for the first two models, whose
// clients have one node and overlap only updates.
type System struct {
	Nodes     []string      // the URLs to which the client sends its rounds
	TimeLimit time.Duration // how long the simulator waits for the client after the time to settle

	Candidates       []string // the nodes that may be replicas, for a dry run
	Replicas         []string // the nodes that are
	AllowsStaleReads bool     // until the replicas are compared
	FinalDeletes     []string // the kinds of objects whose updates may overlap their delete

	Rules `json:"-"`
}

// Rules are what the fourth model adds. They are encoded apart, since decoding them would shift the random numbers of
// the earlier models.
type Rules struct {
	IsFourthModel bool
	ReadsAtHome   bool // an object is read at the node that has last changed it
	IsHurried     bool // the TimeLimit is too short for patient requests
	// KeepsOldObjects is for the run that shows whether a quota is reached, in which no late delete may make room.
	KeepsOldObjects bool

	ReplicaSets            [][]string
	MustServe, MustRespond []string // the replicas that owe that to each read after the faults

	// The fifth model repeats lost deletes, and waits for changes of old objects. Its rules are encoded apart in turn.
	IsFifthModel   bool `json:"-"`
	HasNoFaults    bool `json:"-"` // so it does not wait for the end of a refusal to change an old object
	DefersRevisits bool `json:"-"` // until the end, in the run that shows whether old objects are immutable
}

func (r *Rules) ofFifthModel() *[3]*bool {
	return &[...]*bool{&r.IsFifthModel, &r.HasNoFaults, &r.DefersRevisits}
}

// The program gets its Config as JSON, in several variables, since Linux limits the length of each.
const (
	configEnv    = "GYRE_REQUESTS_%d"
	maxEnvLength = 100_000
)

// Env returns the variables that give the program its Config.
func (c Config) Env() (env []string) {
	text, _ := json.Marshal(c) // It has only strings, bytes and numbers.
	if c.Nodes != nil {
		system, _ := json.Marshal(c.System)
		text = slices.Concat(text, []byte("\n"), system)
	}
	if c.IsFourthModel {
		rules, _ := json.Marshal(c.Rules)
		text = slices.Concat(text, []byte("\n"), rules)
	}
	if c.IsFifthModel {
		rules, _ := json.Marshal(c.ofFifthModel())
		text = slices.Concat(text, []byte("\n"), rules)
	}
	for part := range slices.Chunk(text, maxEnvLength) {
		env = append(env, fmt.Sprintf(configEnv+"=%s", len(env), part))
	}
	return env
}

func configFromEnv() (c Config, err error) {
	var text strings.Builder
	for i := 0; text.Len() == i*maxEnvLength; i++ {
		text.WriteString(os.Getenv(fmt.Sprintf(configEnv, i)))
	}
	targets := []any{&c, &c.System, &c.Rules, c.ofFifthModel()}
	for i, line := range strings.SplitN(text.String(), "\n", len(targets)) {
		if err == nil {
			err = json.Unmarshal([]byte(line), targets[i])
		}
	}
	return c, err
}
