package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/sim"
)

// This file has the lines with which a scenario gives its service a file of requests as its workload.

const sendsUsage = "client NODES [at TIME] sends PATH to URLS [with NAME=VALUE ...]"

// requestClient stands for Gyre's own client in the command of a group that sends requests.
const requestClient = "gyre:requests"

// Requests is what the clients of a group send.
type Requests struct {
	File      *hurl.File  // shared by the groups that name the same path
	Source    hurl.Source // with the variables of this group
	URL       string      // as it is written
	Nodes     []string    // the URLs that it stands for
	Variables string      // as they are written
}

// GoTo reports whether one of the URLs names a host.
func (r *Requests) GoTo(host string) bool {
	return slices.ContainsFunc(r.Nodes, func(node string) bool {
		u, _ := url.Parse(node) // parseSends has checked it.
		return u.Hostname() == host
	})
}

// LatestClientModel is the revision of the clients in a new scenario.
const LatestClientModel = "5"

// ClientVersion returns the number of the clients' model.
func (p *Plan) ClientVersion() int {
	n, _ := strconv.Atoi(cmp.Or(p.ClientModel, LatestClientModel))
	return n
}

func requestDeclarations() []declaration {
	return []declaration{
		{sendsUsage, "Clients that repeat a Hurl file of HTTP requests, and check that its writes are kept.",
			(*Plan).parseSends},
		{"rounds N", "They repeat it only so often before they read their writes back. Shrinking writes it.",
			func(p *Plan, rest string) (err error) {
				if p.Rounds, err = strconv.Atoi(rest); err != nil || p.Rounds < 1 {
					return errors.New("rounds: write a number from 1")
				}
				return nil
			}},
		{"replicas URLS|none", "These nodes must agree in the end. Until then their reads may be stale.",
			func(p *Plan, rest string) error { return p.parseReplicas("replicas", rest, &p.Traits.Replicas) }},
		{"seen-replicas URLS|none", "Without that line, a finding records which nodes share writes without faults.",
			func(p *Plan, rest string) error {
				return p.parseReplicas("seen-replicas", rest, &p.Traits.SeenReplicas)
			}},
		{"readers URLS|none", "These replicas must serve reads in the end. By default a run without faults shows which.",
			(*Plan).parseReaders},
		{"quota none", "Writes must be acknowledged in the end, even if they cease to be without faults.",
			(*Plan).parseQuota},
		{"final-deletes NAMES|none", "No update brings these objects back. By default that run shows this too.",
			(*Plan).parseFinalDeletes},
	}
}

var (
	sendsWord = regexp.MustCompile(`^\S+(\s+(at|every)\s+\S+)*\s+sends(\s|$)`)
	sendsLine = regexp.MustCompile(`^(\S+(?:\s+at\s+\S+)?)\s+sends\s+(.+?)\s+to\s+(\S+)(?:\s+with\s+(\S.*?))?(\s+#.*)?$`)
)

// parseSends parses the rest of a line of the form sendsUsage. It reads the file at once, so that mistakes show before
// any run.
func (p *Plan) parseSends(rest string) error {
	m := sendsLine.FindStringSubmatch(rest)
	if m == nil {
		return errors.New("client: write " + sendsUsage)
	}
	// The hosts are declared even if the rest is wrong, so that later lines can name them.
	if err := p.parseGroup("client", sendsUsage, m[1]+" runs "+requestClient); err != nil {
		return err
	}
	path, address := m[2], strings.TrimSuffix(m[3], "/")
	nodes, err := parseURLs(address)
	if err != nil {
		return fmt.Errorf("client: %w", err)
	}
	r := &Requests{URL: address, Nodes: nodes, Variables: m[4]}
	variables, err := parseVariables(r.Variables)
	if err != nil {
		return fmt.Errorf("client: %w", err)
	}
	text, err := textfile.Read(p.Path(path), maxRequestsSize)
	if err != nil {
		return fmt.Errorf("client: %s: %w", path, safefile.Bare(err))
	}
	reader := hurl.Reader{Plain: textfile.PlainOutsideQuotes, ReadFile: filesBeside(p.Path(path), len(text))}
	if r.File, err = reader.Parse(hurl.Source{Name: path, Text: []byte(text), Variables: variables}); err != nil {
		return err
	}
	r.Source = r.File.Source
	if i := slices.IndexFunc(p.RequestFiles(), func(f *hurl.File) bool { return f.Name == path }); i >= 0 {
		r.File = p.RequestFiles()[i]
	}
	p.Groups[len(p.Groups)-1].Requests = r
	return nil
}

// maxRequestsSize limits a file of requests together with the files that it names. A client gets them in its
// environment, which Linux limits.
const maxRequestsSize = 512 << 10

// filesBeside returns the function that reads the files which a file of requests names. As in Hurl, they must be in or
// below its directory.
func filesBeside(path string, size int) func(name string) ([]byte, error) {
	return func(name string) ([]byte, error) {
		if !filepath.IsLocal(name) {
			return nil, errors.New("is not below the directory of the requests")
		}
		file, err := os.Open(filepath.Join(filepath.Dir(path), name))
		if err != nil {
			return nil, safefile.Bare(err)
		}
		defer file.Close()
		data, err := io.ReadAll(io.LimitReader(file, maxRequestsSize+1))
		size += len(data)
		if size > maxRequestsSize {
			return nil, fmt.Errorf("the requests and their files are over the limit of %d KiB", maxRequestsSize>>10)
		}
		return data, safefile.Bare(err)
	}
}

// parseVariables parses the words NAME=VALUE, which are quoted as in a command.
func parseVariables(text string) (map[string]string, error) {
	assignments, rest, err := SplitCommand(text + " end")
	if err != nil || len(rest) > 1 {
		return nil, errors.New(`write the variables as in with host={{service}} title="a b"`)
	}
	variables := map[string]string{}
	for _, assignment := range assignments {
		name, value, _ := strings.Cut(assignment, "=")
		if err := hurl.CheckVariable(name, value); err != nil {
			return nil, err
		}
		variables[name] = value
	}
	return variables, nil
}

// RequestFiles returns the files of requests that the plan's clients send.
func (p *Plan) RequestFiles() (files []*hurl.File) {
	for _, g := range p.Groups {
		if g.Requests != nil && !slices.Contains(files, g.Requests.File) {
			files = append(files, g.Requests.File)
		}
	}
	return files
}

// HasRequests reports whether some client sends a file of requests.
func (p *Plan) HasRequests() bool { return len(p.RequestFiles()) > 0 }

// BuildRequestClient builds Gyre's client if the plan needs it and the cache lacks it. It must be called outside the
// sandbox.
func (p *Plan) BuildRequestClient() error {
	if !p.HasRequests() {
		return nil
	}
	if err := requests.Build(Go); err != nil {
		return fmt.Errorf("building the client for %s: %w", p.RequestFiles()[0].Name, err)
	}
	return nil
}

// DefaultMaxBackoff exceeds the longest delays in common use, such as the 1000s of client-go's work queues.
const DefaultMaxBackoff = 20 * sim.Minute

// Patience returns how long the clients that send requests wait for the service, once the time to settle is over.
func (p *Plan) Patience() sim.Duration {
	if p.IsDryRun {
		return 5 * sim.Minute
	}
	return cmp.Or(p.shortPatience, p.MaxBackoff, DefaultMaxBackoff)
}

// WithPatience returns a copy of the plan whose clients wait only so long, or with 0 as long as the scenario says. The
// text of the plan does not record that.
func (p *Plan) WithPatience(patience sim.Duration) *Plan {
	c := p.Clone()
	c.shortPatience = patience
	return c
}

// IsHurried reports whether WithPatience has shortened the wait.
func (p *Plan) IsHurried() bool { return p.shortPatience > 0 }

// PatienceForWrites is the part of Patience in which the clients repeat a write that the service refuses. The rest is
// for their last attempt. It is 0 if the run need not show that writes work again.
func (p *Plan) PatienceForWrites() sim.Duration {
	if p.ClientModel == FirstModel || !p.HasFaults() && !p.HasTest() && !p.IsReferenceRun && !p.Traits.HasNoQuota {
		return 0
	}
	return p.Patience() - min(p.Patience()/10, 10*sim.Second)
}

// ReferenceForWrites returns the plan without its faults, in which the clients run so many rounds, and then try their
// writes again at the given time.
func (p *Plan) ReferenceForWrites(rounds int, again sim.Time) *Plan {
	c := p.CollectingAll()
	c.Steps, c.Without, c.Expect, c.Baseline, c.Keep, c.Replays = p.Workload(), nil, nil, nil, "", nil
	c.Rounds, c.Settle, c.IsReferenceRun = rounds, max(sim.Second, again.Sub(c.End())), true
	return c
}

// ReferenceForOldObjects is like ReferenceForWrites, but its clients then change their old objects too.
func (p *Plan) ReferenceForOldObjects(rounds int, again sim.Time) *Plan {
	const fewestRounds = 4 // They leave one object to update and one to delete.
	c := p.ReferenceForWrites(max(rounds, fewestRounds), again)
	c.DefersRevisits = true
	return c
}

// NeedsDryRun reports whether the plan is tried before its runs. It is if it has requests, or if it is a service that
// has yet to get a client for its history, as gyre init writes it.
func (p *Plan) NeedsDryRun() bool {
	hasClients := slices.ContainsFunc(p.Groups, func(g Group) bool { return g.Client })
	isSupervised := slices.ContainsFunc(p.Groups, func(g Group) bool { return g.Every > 0 })
	return p.HasRequests() ||
		!hasClients && isSupervised && !p.HasCluster() && slices.ContainsFunc(p.Expect, Expectation.IsAboutHistory)
}

// DryRun returns the plan in which one client of each group tries its file of requests, without faults.
func (p *Plan) DryRun() *Plan {
	c := p.CollectingAll()
	c.Steps, c.Without, c.Baseline, c.Keep, c.IsDryRun = p.Workload(), nil, nil, "", true
	c.Interleaved = nil
	isOmitted := func(name string) bool { return slices.Contains(p.Omitted, name) }
	for _, g := range p.Groups {
		present := slices.DeleteFunc(slices.Clone(g.Names), isOmitted)
		if g.Requests != nil && len(present) > 0 {
			c.Omit(present[1:])
		}
	}
	return c
}
