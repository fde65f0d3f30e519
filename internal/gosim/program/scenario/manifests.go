package scenario

import (
	"fmt"
	"io"
	"regexp"
	"slices"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/pod"
)

// ArgsPlaceholder is the word in the command of an operator line that stands for the arguments of its Deployment.
const ArgsPlaceholder = "{args}"

// asDeployment matches the rest of an operator line that names a Deployment. The groups are what comes before that, the
// name, and what comes after it.
var asDeployment = regexp.MustCompile(`^(\S+(?:\s+at\s+\S+)?)\s+as\s+(\S+)((?:\s+at\s+\S+)?\s+runs\s.*)`)

// cutDeployment returns the Deployment that the rest of an operator line names, if any, and that text without it.
func cutDeployment(text string) (deployment, rest string) {
	if m := asDeployment.FindStringSubmatch(text); m != nil {
		return m[2], m[1] + m[3]
	}
	return "", text
}

// Installation returns what the plan's cluster starts with.
func (p *Plan) Installation() (*kube.Installation, error) {
	manifests, err := p.Cluster().Load(p.Dir, p.Cluster().Install...)
	if err != nil {
		return nil, err
	}
	namesNoDeployment := func(g Group) bool { return g.Operator && g.Deployment == "" }
	return kube.NewInstallation(manifests, slices.ContainsFunc(p.Groups, namesNoDeployment))
}

// DeploymentOf returns the Deployment that a group of replicas names.
func (p *Plan) DeploymentOf(g Group, in *kube.Installation) (*pod.Deployment, error) {
	d, err := pod.Find(in, g.Deployment)
	if err != nil {
		return nil, fmt.Errorf("%s: operator %s: %w", p.Name, g.Names[0], err)
	}
	return d, nil
}

// manifestPaths returns the paths that the plan installs, applies or deletes.
func (p *Plan) manifestPaths() []string {
	paths := slices.Clone(p.Cluster().Install)
	for _, d := range p.Workload() {
		if !kube.IsCommand(d.Verb) {
			paths = append(paths, d.Word)
		}
	}
	return paths
}

// prepareManifests builds the program that reads manifests, unless the cache has it. If the long build of the control
// plane is still to come, it also reports mistakes in the manifests, which otherwise a run does.
func (p *Plan) prepareManifests(w io.Writer) error {
	if err := kube.BuildReader(w); err != nil {
		return err
	}
	if plane, err := kube.ControlPlane(); err != nil || kube.IsControlPlane(plane) {
		return err
	}
	if _, err := p.Cluster().Load(p.Dir, p.manifestPaths()...); err != nil {
		return err
	}
	in, err := p.Installation()
	for _, g := range p.Groups {
		if err == nil && g.Deployment != "" {
			_, err = p.DeploymentOf(g, in)
		}
	}
	return err
}

// hashManifests writes the objects of the plan's manifests to sum. Their files would not do, since a kustomization may
// name others anywhere.
func (p *Plan) hashManifests(sum io.Writer) {
	manifests, _ := p.Cluster().Load(p.Dir, p.manifestPaths()...) // a run reports the error
	for _, m := range manifests {
		fmt.Fprintf(sum, "%s\n", m.Content)
	}
}
