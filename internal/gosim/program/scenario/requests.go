package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/harness"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/safefile"
	"gyre/sim"
)

// This file has the lines with which a scenario gives its service a file of requests as its workload.

const sendsUsage = "client NODES [at TIME] sends PATH to URL"

// requestClient stands for Gyre's own client in the command of a group that sends requests.
const requestClient = "gyre:requests"

// Requests is what the clients of a group send.
type Requests struct {
	File *hurl.File // shared by the groups that name the same path
	Text string
	URL  string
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
	}
}

var (
	sendsWord = regexp.MustCompile(`^\S+(\s+(at|every)\s+\S+)*\s+sends(\s|$)`)
	sendsLine = regexp.MustCompile(`^(\S+(?:\s+at\s+\S+)?)\s+sends\s+(.+?)\s+to\s+(\S+)(\s+#.*)?$`)
)

// parseSends parses the rest of a line of the form sendsUsage. It reads the file at once, so that mistakes show before
// any run.
func (p *Plan) parseSends(rest string) error {
	const maxSize = 60_000 // A client gets the text in a variable, which Linux limits.
	m := sendsLine.FindStringSubmatch(rest)
	if m == nil {
		return errors.New("client: write " + sendsUsage)
	}
	// The hosts are declared even if the rest is wrong, so that later lines can name them.
	if err := p.parseGroup("client", sendsUsage, m[1]+" runs "+requestClient); err != nil {
		return err
	}
	path, address := m[2], strings.TrimSuffix(m[3], "/")
	if u, err := url.Parse(address); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return fmt.Errorf("client: bad URL %q (write http://svc:8080)", address)
	}
	text, err := os.ReadFile(p.Path(path))
	if err != nil {
		return fmt.Errorf("client: %s: %w", path, safefile.Bare(err))
	}
	if len(text) > maxSize {
		return fmt.Errorf("client: %s has %d bytes, and the limit is %d", path, len(text), maxSize)
	}
	file, err := hurl.Parse(path, string(text))
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(p.RequestFiles(), func(f *hurl.File) bool { return f.Name == path }); i >= 0 {
		file = p.RequestFiles()[i]
	}
	p.Groups[len(p.Groups)-1].Requests = &Requests{File: file, Text: string(text), URL: address}
	return nil
}

// sendsLine formats a group that sends requests.
func (g Group) sendsLine() string {
	text := "client " + harness.Join(g.Names)
	if g.At > 0 {
		text += " at " + g.At.String()
	}
	return text + " sends " + g.Requests.File.Name + " to " + g.Requests.URL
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
	return cmp.Or(p.MaxBackoff, DefaultMaxBackoff)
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
