package operator

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
)

// Boot implements world.Extension. It gives a host the files with which it runs or reaches the cluster, and returns the
// variables that point to them.
func (c *clusterRun) Boot(h world.Machine) (env []string, err error) {
	write := func(dir string, files map[string][]byte) error {
		if err := writeFiles(dir, files, c.plan.Date); err != nil {
			return fmt.Errorf("preparing the files of %s: %w", h.Name, err)
		}
		return nil
	}
	if h.Group.Cluster != nil { // the control plane
		c.ready, c.busy = false, false // it starts afresh
		files := kube.ServerFiles()
		files[protocol.SetupFile] = c.setup
		return nil, write(h.Home, files)
	}

	c.forgetWatches(h.Name)
	// Any other host is a client. It gets a kubeconfig, and the files that it would find in a pod.
	account, env := c.account, kube.Environment(hostfs.Home)
	if r := c.replicas[h.Name]; r != nil { // Its Deployment says what else it gets.
		account = r.deployment.Account
	} else {
		env = append(env, "POD_NAME="+h.Name, "POD_NAMESPACE="+account.Namespace)
		err = write(h.Home, c.webhookFiles)
	}
	if err := cmp.Or(err, write(h.Home, account.HomeFiles())); err != nil {
		return nil, err
	}
	if h.Group.Operator { // it also gets the files of its container image
		if err := write(h.Root, c.imageFiles); err != nil {
			return nil, fmt.Errorf("copy: %w", err)
		}
	}
	const noPodFiles = "hosts cannot write to /var/run here, so they have a kubeconfig but no in-cluster configuration"
	if err := write(h.Root, scenario.FollowLinks(account.PodFiles())); err != nil {
		c.world.Judge.AddCaveat(cli.Limit, noPodFiles)
	}
	return env, nil
}

// writeFiles writes files below a directory, out of which no symbolic link can lead. They get the given time, which is
// the same in each run.
func writeFiles(dir string, files map[string][]byte, modified time.Time) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(".", name)
		err := cmp.Or(root.MkdirAll(filepath.Dir(path), 0o777), root.WriteFile(path, files[name], 0o666),
			root.Chtimes(path, modified, modified))
		if err != nil {
			return err
		}
	}
	return nil
}

// collectorDelay is the time for one request at the rate to which kube-controller-manager limits its clients.
const collectorDelay = 50 * time.Millisecond

// prepare loads the manifests and files that a run of a Kubernetes scenario needs, and encodes the configuration of its
// control plane in c.setup.
func (c *clusterRun) prepare(later []harness.Directive) error {
	p := c.plan
	in, err := p.Installation()
	if err != nil {
		return err
	}
	if c.imageFiles, err = p.ReadImageFiles(); err != nil {
		return err
	}
	setup := protocol.Setup{Full: c.Full, Clients: clusterClients(p), Sources: map[string][]protocol.Manifest{}}
	setup.Execs = c.Execs()
	if !p.Rules.HasFirstChecks() {
		setup.CollectorDelay = collectorDelay
	}
	c.account, c.allManifests = in.Account, in.Manifests
	if err := c.addReplicas(in, &setup); err != nil {
		return err
	}
	setup.Install = kube.Encode(c.allManifests, c.account.Namespace)
	// Reference runs have no faults, and what they all end with is expected of every other run. A resource version must
	// not be expected, so each of them installs a different number of extra objects, which shifts all versions. Seed 1
	// installs none, and so matches the runs with a single fault, which have that seed.
	if p.IsReferenceRun {
		const versionsPerSeed = 3
		setup.Install = append(setup.Install, kube.Padding(versionsPerSeed*int(p.Seed-1))...)
	}

	// Include the manifests that the timeline applies or deletes.
	for _, d := range slices.Concat(p.Steps, later) {
		manifests, err := p.ManifestsOf(&d)
		if err != nil {
			return err
		}
		if manifests == nil {
			continue
		}
		setup.Sources[sourceKey(&d)] = kube.Encode(in.InjectAuthority(manifests), "default")
		c.allManifests = append(c.allManifests, manifests...)
	}

	if c.webhookFiles, err = in.WebhookFiles(); err != nil {
		return err
	}
	if c.setup, err = json.Marshal(setup); err != nil {
		return fmt.Errorf("configuring the control plane: %w", err)
	}
	return nil
}

// clusterClients returns the name and role of each host by its IP address, by which the control plane recognizes its
// clients.
func clusterClients(p *scenario.Plan) map[string]protocol.Writer {
	clients := map[string]protocol.Writer{}
	for _, name := range p.Cast() {
		writer := protocol.Writer{Name: name, Role: protocol.User}
		if slices.Contains(p.Operators(), name) {
			writer.Role = protocol.Operator
		}
		clients[addressOf(p, name)] = writer
	}
	return clients
}

// addressOf returns the IP address of a host. Hosts are numbered from 10.0.0.1 on.
func addressOf(p *scenario.Plan, host string) string {
	number := slices.Index(p.Cast(), host) + 1
	return netip.AddrFrom4([4]byte{10, 0, byte(number >> 8), byte(number)}).String()
}
