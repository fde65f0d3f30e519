package scenario

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/harness"
)

// commandLine matches a timed directive that has a kubectl command. Its groups are the time, the verb and the rest.
var commandLine = regexp.MustCompile(
	`^(\S+)\s+(` + kube.Kubectl + `|` + kube.Neighbor + `|` + kube.Admission + `)\s+(.*)`)

// parseCommandLine parses line n of a scenario, of which commandLine has matched the groups m. The parser of directives
// knows no quotes, so it gets a placeholder.
func (p *Plan) parseCommandLine(n int, m []string) error {
	when, verb, text := m[1], m[2], m[3]
	if err := p.parseStep(n, when, []string{verb, "command"}); err != nil {
		return err
	}
	c, err := workload.CommandOf(&harness.Directive{Word: text})
	switch {
	case verb != kube.Kubectl && !strings.HasPrefix(text, kube.Kubectl+" "):
		err = errors.New("write " + verb + " kubectl label RESOURCE/NAME KEY=VALUE")
	case err != nil:
	case verb == kube.Neighbor && (c.Verb == kubectl.Apply || c.Verb == kubectl.Delete):
		err = errors.New("it can only patch, label or annotate")
	case verb == kube.Admission && c.Verb != kubectl.Label && c.Verb != kubectl.Annotate:
		err = errors.New("it can only label or annotate")
	}
	if err != nil {
		return fmt.Errorf("%s: %w", verb, err)
	}
	p.Steps[len(p.Steps)-1].Word = workload.Step(verb, c).Word
	return nil
}

// ManifestsOf returns the manifests that a step applies or deletes, or nil if it is of another kind.
func (p *Plan) ManifestsOf(d *harness.Directive) ([]kube.Manifest, error) {
	if d.Verb == kube.Apply || d.Verb == kube.Delete {
		return p.Cluster().Load(p.Dir, d.Word)
	}
	if d.Verb != kube.Kubectl {
		return nil, nil
	}
	c, err := workload.CommandOf(d)
	if err != nil || c.Verb != kubectl.Apply {
		return nil, err
	}
	m, err := kube.NewManifest(p.Dir, p.Name+".txt", d.Line, []byte(c.JSON))
	return []kube.Manifest{m}, err
}

// Project returns the manifests of the plan's cluster.
func (p *Plan) Project() (*workload.Project, error) {
	installed, err := p.Cluster().Load(p.Dir, p.Cluster().Install...)
	return &workload.Project{Installed: installed, Load: p.ManifestsOf}, err
}
