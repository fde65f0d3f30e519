package program

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
)

// joinCluster gives a host that is about to start the files with which it runs or reaches the cluster, and returns the
// variables that point to them. It does nothing in a scenario without a cluster.
func (w *world) joinCluster(h *host) (env []string) {
	c := w.cluster
	if c == nil {
		return nil
	}
	files := c.account.HomeFiles()
	if h.group.cluster != nil {
		c.ready, c.busy = false, false
		files = kube.ServerFiles()
		files[protocol.SetupFile] = c.setup
	}
	if err := w.writeFiles(h.home(), files); err != nil {
		abortRun("preparing the files of "+h.name, err)
	}
	if h.group.cluster != nil {
		return nil
	}
	// /var/run is usually an absolute link, which would lead out of the host's root.
	run, err := filepath.EvalSymlinks("/var/run")
	if err != nil {
		run = "/var/run"
	}
	const noPodFiles = "hosts cannot write to /var/run here, so they have a kubeconfig but no in-cluster configuration"
	if w.writeFiles(h.fs.Path+run, c.account.PodFiles()) != nil && !slices.Contains(w.outcome.Unjudged, noPodFiles) {
		w.outcome.Unjudged = append(w.outcome.Unjudged, noPodFiles)
	}
	return c.account.Environment(h.name, hostfs.Home)
}

// writeFiles writes files below a directory. Their times are the same in each run.
func (w *world) writeFiles(dir string, files map[string][]byte) (err error) {
	for name, content := range files {
		path := filepath.Join(dir, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, content, 0o666),
			os.Chtimes(path, w.plan.Date, w.plan.Date))
	}
	return err
}

// prepare reads the manifests of the run, and encodes the configuration of its control plane.
func (c *clusterRun) prepare() error {
	p := c.world.plan
	install, err := c.load(p.Dir, c.install...)
	if err != nil {
		return err
	}
	c.account, c.allManifests = kube.AccountOf(install), install
	setup := protocol.Setup{
		Full: c.full, Install: kube.Encode(install, c.account.Namespace), OperatorUser: c.account.User,
		Clients: map[string]protocol.Writer{}, Sources: map[string][]protocol.Manifest{},
	}
	for _, d := range p.Steps {
		if !isClusterWorkload(d.Verb) {
			continue
		}
		manifests, err := c.load(p.Dir, d.Word)
		if err != nil {
			return err
		}
		setup.Sources[d.Word], c.allManifests = kube.Encode(manifests, "default"), append(c.allManifests, manifests...)
	}
	address := netip.AddrFrom4([4]byte{10, 0, 0, 0})
	for _, name := range p.Cast() {
		address = address.Next()
		writer := protocol.Writer{Name: name, Role: protocol.User}
		if slices.Contains(p.operators(), name) {
			writer.Role = protocol.Operator
		}
		setup.Clients[address.String()] = writer
	}
	if c.setup, err = json.Marshal(setup); err != nil {
		return fmt.Errorf("configuring the control plane: %w", err)
	}
	return nil
}
