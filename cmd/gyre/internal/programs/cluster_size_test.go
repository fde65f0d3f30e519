package programs_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// A shelfCluster says how a scenario declares the nodes of the test program shelf.
type shelfCluster struct {
	nodes       int
	hasOwnLines bool
}

// shelfProject returns a built copy of that program.
func shelfProject(t *testing.T) userProject {
	longtest.BeforeMerge(t, "it builds and runs programs")
	cmdtest.NeedSandbox(t)
	t.Parallel()
	p := userProject{t, t.TempDir()}
	check.Must(t, os.CopyFS(p.dir, os.DirFS("../../../../internal/gosim/program/testdata/shelf")))
	p.write("go.mod", "module shelf\n\ngo 1.26\n")
	p.gyre("build -ldflags=-w -o shelf .", command.ExitOK, "")
	return p
}

// names returns the names of the nodes, each with a prefix.
func (c shelfCluster) names(prefix, separator string) string {
	var names []string
	for i := range c.nodes {
		names = append(names, fmt.Sprint(prefix, "n", i+1))
	}
	return strings.Join(names, separator)
}

// scenario returns the lines that declare the nodes and their clients.
func (c shelfCluster) scenario(variables, clients string) string {
	runs, separator := " runs "+variables+" ./shelf\n", ","
	if c.hasOwnLines {
		separator = runs + "host "
	}
	text := "host " + c.names("", separator) + runs +
		"client " + clients + " sends requests.hurl to " + c.names("http://", ",") + "\nquota none\n"
	if c.nodes > 1 {
		text += "replicas " + c.names("http://", ",") + "\n"
	}
	return text
}

func TestFirstSeedsLoseTheReplyToADelete(t *testing.T) {
	p := shelfProject(t)
	var all []shelfCluster
	for nodes := 1; nodes <= 7; nodes++ {
		all = append(all, shelfCluster{nodes, false}, shelfCluster{nodes, true})
	}
	for i, c := range longtest.OrAtNight([]shelfCluster{{5, true}}, longtest.Tonight(7, all)) {
		name := fmt.Sprintf("s%d.txt", i)
		p.write(name, c.scenario("", "c1,c2")+"backoff up to 5s\nfaults lose-message until 8s\nsettle 3s\n")
		p.gyre("fuzz "+name+" --seeds 101..105 -j 1 --failfast --no-explain", command.ExitViolated, "the service recovers")
	}
}

func TestExplanationShowsHowNodesRefuseWrites(t *testing.T) {
	p := shelfProject(t)
	type refusal struct{ way, want string }
	refusals := []refusal{
		{"reset", "resets the connection"}, {"502", "-> 502"}, {"close", "closes the connection"},
		{"silence", "=first -> no"}, {"absence", "dials -> no connection"}, {"307", "-> 307"},
		{"429", "-> 429"},
	}
	// Each way has another number of nodes. Without "expect progress", it is the recovery that fails.
	for _, r := range longtest.OrAtNight(refusals[:2], longtest.Tonight(7, refusals)) {
		i := slices.Index(refusals, r)
		c := shelfCluster{nodes: i + 1, hasOwnLines: i%2 == 1}
		nodes := c.names("", ",")
		text := c.scenario("REFUSAL="+r.way, "c1") + "1500ms crash " + nodes + " for=100ms\n"
		if r.way != "silence" { // A client needs minutes to try each silent node, and the run has no verdict before that.
			text += "backoff up to 5s\n"
		}
		for lines, property := range map[string]string{
			"settle 1s": "the service recovers",
			fmt.Sprintf("settle 9s\nexpect progress within 6s while %d of %s", c.nodes, nodes): "expect progress",
		} {
			p.write("s.txt", text+lines+"\n")
			out := p.gyre("run s.txt", command.ExitViolated, "violated "+property)
			if _, steps, _ := strings.Cut(out, " crash n1"); !strings.Contains(steps, r.want) {
				t.Errorf("with %d nodes, the explanation lacks %q:\n%s", c.nodes, r.want, out)
			}
		}
	}
}
