package scenario

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/program/requests/hurl"
)

// Traits are what the clients that send requests may expect of their service. A dry run finds out those that the
// scenario does not state, and a finding records them. A field is nil while it is not known.
type Traits struct {
	Replicas     [][]string // the sets of nodes that have the same data, as URLs
	FinalDeletes []string   // the kinds of objects for which an update after the delete has no effect
}

func (t Traits) String() (text string) {
	for _, nodes := range t.Replicas {
		text += "replicas " + strings.Join(nodes, ",") + "\n"
	}
	if t.Replicas != nil && len(t.Replicas) == 0 {
		text += "replicas none\n"
	}
	switch {
	case len(t.FinalDeletes) > 0:
		text += "final-deletes " + strings.Join(t.FinalDeletes, ",") + "\n"
	case t.FinalDeletes != nil:
		text += "final-deletes none\n"
	}
	return text
}

// Or returns t, with the traits of other in place of those that are not known.
func (t Traits) Or(other Traits) Traits {
	if t.Replicas == nil {
		t.Replicas = other.Replicas
	}
	if t.FinalDeletes == nil {
		t.FinalDeletes = other.FinalDeletes
	}
	return t
}

// LacksTraits reports whether the run of the plan depends on a trait that is not known.
func (p *Plan) LacksTraits() bool {
	return p.ClientVersion() >= 3 && slices.ContainsFunc(p.RequestFiles(), func(f *hurl.File) bool {
		return p.Traits.Replicas == nil && len(p.NodesOf(f)) > 1 ||
			p.Traits.FinalDeletes == nil && len(f.UpdatedAndDeleted()) > 0
	})
}

func (p *Plan) parseReplicas(rest string) error {
	if rest == "none" {
		p.Traits.Replicas = [][]string{}
		return nil
	}
	nodes, err := parseURLs(rest)
	if err != nil {
		return fmt.Errorf("replicas: %w", err)
	}
	if len(nodes) < 2 || !intersect(p.NodesOf(p.RequestFiles()...), nodes) {
		return errors.New("replicas: name at least two URLs, one of them as in an earlier client line")
	}
	p.Traits.Replicas = append(p.Traits.Replicas, nodes)
	return nil
}

// parseFinalDeletes accepts any name, since a finding must still open when its file of requests has changed.
func (p *Plan) parseFinalDeletes(rest string) error {
	if len(strings.Fields(rest)) != 1 {
		return errors.New("final-deletes: write final-deletes NAME,NAME or final-deletes none")
	}
	p.Traits.FinalDeletes = slices.DeleteFunc(strings.Split(rest, ","), func(name string) bool { return name == "none" })
	return nil
}

// MaxNodes limits the URLs of a line. Every object is read back at each.
const MaxNodes = 32

var (
	urlSeparator = regexp.MustCompile(`,(\w+://)`)
	urlRange     = regexp.MustCompile(`^(\w+://)([a-z0-9.-]*?)(\d+)\.\.([a-z0-9.-]*?)(\d+)([:/].*)?$`)
)

// parseURLs parses URLs that are separated by commas. A host may be a range, as in http://n1..n3:8080.
func parseURLs(list string) (nodes []string, err error) {
	for address := range strings.SplitSeq(urlSeparator.ReplaceAllString(list, "\n$1"), "\n") {
		address = strings.TrimSuffix(address, "/")
		u, err := url.Parse(address)
		isValid := err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https") && !strings.Contains(u.Host, ",")
		if m := urlRange.FindStringSubmatch(address); m != nil {
			first, _ := strconv.Atoi(m[3])
			last, _ := strconv.Atoi(m[5])
			isValid = isValid && m[2] == m[4] && first <= last
			for n := first; n <= last && len(nodes) <= MaxNodes; n++ {
				nodes = append(nodes, m[1]+m[2]+strconv.Itoa(n)+m[6])
			}
		} else {
			nodes = append(nodes, address)
		}
		if !isValid {
			return nil, fmt.Errorf("bad URL %q (write http://svc:8080, http://n1..n3:80 or http://a,http://b)", address)
		}
	}
	if len(nodes) > MaxNodes {
		return nil, fmt.Errorf("a service may have at most %d nodes", MaxNodes)
	}
	return nodes, nil
}

func intersect(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

// NodesOf returns the URLs to which any client sends one of some files, sorted.
func (p *Plan) NodesOf(files ...*hurl.File) (nodes []string) {
	for _, g := range p.Groups {
		if g.Requests != nil && slices.Contains(files, g.Requests.File) {
			nodes = append(nodes, g.Requests.Nodes...)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// ReplicasOf returns the first set of replicas that has one of some nodes, or nil.
func (p *Plan) ReplicasOf(nodes ...string) []string {
	for _, replicas := range p.Traits.Replicas {
		if intersect(replicas, nodes) && p.ClientVersion() >= 3 {
			return replicas
		}
	}
	return nil
}

// AllowsStaleReads reports whether the reads of a file need to be right only in the end. That is so for a service with
// several nodes, unless the scenario promises more.
func (p *Plan) AllowsStaleReads(f *hurl.File) bool {
	return !slices.ContainsFunc(p.Expect, p.IsAboutRequests) && slices.ContainsFunc(p.Groups, func(g Group) bool {
		r := g.Requests
		return r != nil && r.File == f && p.ClientVersion() >= 3 && (len(r.Nodes) > 1 || p.ReplicasOf(r.Nodes...) != nil)
	})
}

// IsAboutRequests reports whether e promises that no read of a file of requests is stale.
func (p *Plan) IsAboutRequests(e Expectation) bool {
	return e.Kind == "linearizable" && p.HasRequests() && p.ClientVersion() >= 3
}
