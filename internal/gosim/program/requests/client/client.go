// Package client is the program that sends a file of requests. It judges nothing: it prints what it does and what it
// learns, and package requests checks that. The lines are:
//
//	call write NAME UNIQUE line=N   then "return" and, for each attempt, what it has captured or Unknown
//	call update NAME FIELD=VALUE... UNIQUE line=N
//	                                then "return" and those of the assignments that were acknowledged
//	call delete NAME UNIQUE line=N  then "return"
//	call read NAME UNIQUE line=N    then "return missing", or "return found" and FIELD=VALUE or FIELD=Initial for each
//	call list NAME UNIQUE line=N    then "return" and the unique values
//	call claim UNIQUE line=N        then "return" and, for each copy, Won, Lost or Unknown
//	setup JSON                      the setup has succeeded, and has captured this
//	mismatch N TEXT                 the entry at line N has got an unexpected response
//	waiting N TEXT                  the client cannot go on before that entry succeeds
//	recovered                       after the faults, the service has served a whole round
//	refused N TEXT                  since then, it has not acknowledged the write at line N
//	resumed N                       now it has
//	revisiting                      the lines waiting, refused and resumed are about old objects from now on
//	idle                            the client has run all its rounds, and waits for the end
//	answer URL TEXT                 a node has answered the pending read like this, and another differently
//	unserved URL TEXT               a node has not served it
//	failing URL TEXT                that node had to
//	probing                         a dry run has tried the file, and begins its experiments
//	replicas URL...                 in a dry run, these nodes have all of the client's objects (third model)
//	shares URL...                   in a dry run, these nodes have a write in common
//	declines URL                    in a dry run, this node refuses or redirects reads
//	final NAME                      in a dry run, an update of such an object has had no effect after its delete
//	sent N STATUS COUNT             the number of such responses since the last line like this
//	done
//
// An operation that has shown nothing has no return. The calls and returns of overlapping operations end in OpTag and a
// number. A read or a list that has gone to all replicas returns Differently, or Everywhere and what a read would.
//
// The package is compiled with Gyre's standard library, and may import only that and package hurl.
//
// In the simulation, each lock that a goroutine takes and each map that it makes shifts its random numbers. Saved
// findings depend on those, so what a released model executes must keep such steps as they are.
package client

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// Words of the output.
const (
	Unknown = "unknown"
	Found   = "found"
	Missing = "missing"
	Initial = "initial"
	Won     = "won"
	Lost    = "lost"

	Everywhere  = "everywhere"
	Differently = "differently"
	OpTag       = "#"
)

// Main runs the program. A line on standard input says that the time to settle is over.
func Main() {
	config, err := configFromEnv()
	if err != nil {
		log.Fatal(err)
	}
	settled, settle := context.WithCancel(context.Background())
	go func() {
		bufio.NewScanner(os.Stdin).Scan()
		settle()
	}()
	// net/http resends a request by itself only if it has reused a connection. The certificates are those of a simulation.
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	transport.DisableCompression = !config.IsFirstModel // Hurl asks for none.
	if err := Run(config, transport, settled.Done(), os.Stdout); err != nil {
		log.Fatal(err)
	}
}

type client struct {
	Config
	file      *hurl.File
	transport http.RoundTripper
	out       io.Writer
	timeout   time.Duration
	end       time.Time // of the TimeLimit

	node         int                 // the index of the one that gets the next request
	homes        map[objectID]string // the node that has got each write
	startupWaits int                 // how often all nodes have refused a request of the setup or of a dry run
	readers      []string            // in a dry run, the nodes that have served a read which another node has served too

	base     hurl.Vars // Gyre's variables, and what the setup has captured
	session  hurl.Vars // what the login has captured
	cookies  jar
	nonces   int
	loggedIn bool
	rounds   int

	isEarlierModel bool // it has got no System
	isRecovering   bool // the faults are over
	triesDeletes   bool // in the rounds after the faults

	survivors int // the rounds that have deleted nothing
	revisits  []revisit
	// These revisits are left for the end: those of the objects that stay until then, and those that have failed.
	reserved, failed []revisit

	readings     []*reading
	acknowledged map[*hurl.Entry]bool
	served       map[*hurl.Entry]bool // it has had a status below 500
	matched      map[*hurl.Entry]bool
	reported     map[*hurl.Entry]bool // it has had a mismatch
	sent         map[string]int       // by line and status
}

// Run repeats the file until settled is closed, and then reads its writes back. It does not return while the service
// fails to answer.
func Run(config Config, transport http.RoundTripper, settled <-chan struct{}, out io.Writer) error {
	file, err := hurl.Reader{}.Parse(config.Source)
	if err != nil {
		return err
	}
	c := &client{
		Config: config, file: file, transport: transport, out: out, timeout: patientTimeout,
		session: hurl.Vars{}, cookies: jar{ignoresPath: config.IsFirstModel}, sent: map[string]int{},
		acknowledged: map[*hurl.Entry]bool{},
		served:       map[*hurl.Entry]bool{}, matched: map[*hurl.Entry]bool{}, reported: map[*hurl.Entry]bool{},
	}
	if config.Nodes == nil {
		c.isEarlierModel, c.Nodes = true, []string{config.Service}
	} else {
		c.homes = map[objectID]string{}
	}
	c.base = hurl.Vars{hurl.Service: config.Service, hurl.Client: config.Name, hurl.Unique: c.unique(0)}
	switch {
	case !c.setUp():
	case c.DryRun:
		c.dryRun()
	default:
		c.work(settled)
		c.finish()
	}
	c.sayTotals()
	c.say("done")
	return nil
}

// finish checks the service after the faults.
func (c *client) finish() {
	if c.comparesReplicas() {
		c.end = time.Now().Add(c.TimeLimit)
	}
	if c.Patience == 0 && !c.IsFifthModel {
		c.awaitRecovery()
		c.readBack()
		return
	}
	deadline := time.Now().Add(c.Patience)
	r := c.awaitRecovery()
	if c.AllowsStaleReads {
		r = c.awaitLeader(r, deadline.Add(-c.Patience/20)) // The rest is for reading back.
	}
	c.revisitAfterFaults()
	if c.file.Has(hurl.Delete) { // The object of r has stayed, to be read back.
		c.triesDeletes = true
		for e, reply := range c.round().replies {
			if e.Role == hurl.Delete {
				r.replies[e] = reply
			}
		}
	}
	c.readBack()
	readings := c.readings
	c.awaitWrites(r, deadline)
	if c.IsFifthModel && !c.KeepsOldObjects {
		c.readings = readings
		c.awaitOldObjects(deadline)
	}
}

func (c *client) sayTotals() {
	for _, key := range slices.Sorted(maps.Keys(c.sent)) {
		c.say("sent", key, c.sent[key])
	}
	clear(c.sent)
}

func (c *client) say(words ...any) { fmt.Fprintln(c.out, words...) }

// unique returns the unique value of a round. It is never a part of another, and is valid as most kinds of names.
func (c *client) unique(round int) string { return fmt.Sprintf("u%02dr%04dx", c.ID, round) }

// setUp runs the setup, or takes its captures from the client that has. It reports false if that fails.
func (c *client) setUp() bool {
	if c.Setup != "" {
		decoder := json.NewDecoder(strings.NewReader(c.Setup))
		decoder.UseNumber()
		return decoder.Decode(&c.base) == nil
	}
	if !c.file.Has(hurl.Setup) {
		return true
	}
	captured := hurl.Vars{}
	for _, e := range c.file.Entries {
		vars := c.vars(nil)
		if e.Role != hurl.Setup || e.Lacks(vars) != "" {
			continue
		}
		r := c.sendOnceUp(e, vars)
		if !r.ok() {
			c.mismatch(e, r.String())
			if !e.IsDraft {
				return false
			}
		}
		for name, value := range r.Captured {
			if data, ok := value.([]byte); ok { // JSON would encode it.
				value = string(data)
			}
			captured[name] = value
		}
		maps.Copy(c.base, r.Captured)
	}
	c.cookies.cookies = nil // All clients begin alike.
	text, _ := json.Marshal(captured)
	c.say("setup", string(text))
	return true
}

// work runs a round each second, and fewer while the service does not answer, which keeps long outages cheap. All
// clients begin their rounds together, so that their requests overlap.
func (c *client) work(settled <-chan struct{}) {
	const longestPause = 8 * time.Second
	c.timeout, c.node = usualTimeout, c.ID%len(c.Nodes)
	for pause := time.Second; c.Rounds == 0 || c.rounds < c.Rounds; {
		if r := c.round(); r.answered {
			pause = time.Second
			c.planRevisit(r)
			c.revisitDue(r)
		}
		select {
		case <-settled:
			return
		case <-time.After(time.Until(time.Now().Truncate(time.Second).Add(pause))):
		}
		pause = min(2*pause, longestPause)
	}
	if c.IsFifthModel {
		c.say("idle")
	}
	<-settled
}

// retry calls attempt until it returns no obstacle. The simulator decides when it has taken too long.
func (c *client) retry(attempt func() *reply) {
	const longestPause = 30 * time.Second
	for pause := time.Second / 4; ; pause = min(2*pause, longestPause) {
		obstacle := attempt()
		if obstacle == nil {
			return
		}
		c.say("waiting", obstacle.entry.Line, obstacle)
		time.Sleep(pause)
	}
}

func (c *client) mismatch(e *hurl.Entry, text string) {
	if !c.reported[e] {
		c.reported[e] = true
		c.say("mismatch", e.Line, text)
	}
}
