package program

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/safefile"
)

// joinCluster gives a host that is about to start the files with which it runs or reaches the cluster, and returns the
// variables that point to them. It does nothing in a scenario without a cluster.
func (w *world) joinCluster(h *host) (env []string) {
	c := w.cluster
	if c == nil {
		return nil
	}
	writeHome := func(files map[string][]byte) {
		if err := w.writeFiles(h.home(), files); err != nil {
			abortRun("preparing the files of "+h.name, err)
		}
	}
	if isControlPlane := h.group.cluster != nil; isControlPlane {
		c.ready, c.busy = false, false // it starts afresh
		files := kube.ServerFiles()
		files[protocol.SetupFile] = c.setup
		writeHome(files)
		return nil
	}

	// Any other host is a client. It gets a kubeconfig, and the files that it would find in a pod.
	writeHome(c.account.HomeFiles())
	if h.group.operator {
		if err := w.writeFiles(h.fs.Path, c.imageFiles); err != nil {
			abortRun("copy: preparing the files of "+h.name, err)
		}
	}
	// Without the files of a pod the run goes on, and notes once that it lacked them.
	const noPodFiles = "hosts cannot write to /var/run here, so they have a kubeconfig but no in-cluster configuration"
	err := w.writeFiles(h.fs.Path, followLinks(c.account.PodFiles()))
	if err != nil && !slices.Contains(w.outcome.Unjudged, noPodFiles) {
		w.outcome.Unjudged = append(w.outcome.Unjudged, noPodFiles)
	}
	return c.account.Environment(h.name, hostfs.Home)
}

// followLinks returns the same files, keyed by their paths after resolving this machine's symbolic links, such as
// /var/run. A simulated host has the same links. The files need not exist: only the longest existing prefix of each
// directory is resolved.
func followLinks(files map[string][]byte) map[string][]byte {
	resolved := map[string][]byte{}
	for name, content := range files {
		existing, missing := filepath.Dir(name), filepath.Base(name)
		for !exists(existing) {
			existing, missing = filepath.Dir(existing), filepath.Join(filepath.Base(existing), missing)
		}
		if target, err := filepath.EvalSymlinks(existing); err == nil {
			existing = target
		}
		resolved[filepath.Join(existing, missing)] = content
	}
	return resolved
}

// writeFiles writes files below a directory, out of which no symbolic link can lead. Their times are the same in each
// run.
func (w *world) writeFiles(dir string, files map[string][]byte) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(".", name)
		err := cmp.Or(root.MkdirAll(filepath.Dir(path), 0o777), root.WriteFile(path, files[name], 0o666),
			root.Chtimes(path, w.plan.Date, w.plan.Date))
		if err != nil {
			return err
		}
	}
	return nil
}

// maxImageSize limits the files of all copy lines, which each replica holds in memory.
const maxImageSize = 64 << 20

// readImageFiles returns the files that the plan's copy lines give the operator, by their absolute paths.
func (p *Plan) readImageFiles() (map[string][]byte, error) {
	files, size := map[string][]byte{}, int64(0)
	for _, image := range p.cluster().copies {
		source, err := filepath.EvalSymlinks(p.path(image.source))
		if err == nil {
			err = filepath.Walk(source, func(name string, info fs.FileInfo, err error) error {
				if err != nil || !info.Mode().IsRegular() {
					return err
				}
				size += info.Size()
				if size > maxImageSize {
					return fmt.Errorf("the files have more than %d MB", maxImageSize>>20)
				}
				files[filepath.Join(image.target, name[len(source):])], err = os.ReadFile(name)
				return err
			})
		}
		if err != nil {
			return nil, fmt.Errorf("copy %s: %w", image.source, safefile.Bare(err))
		}
	}
	return followLinks(files), nil
}

// prepare loads the manifests and files that a run of a Kubernetes scenario needs, and encodes the configuration of its
// control plane in c.setup.
func (c *clusterRun) prepare() error {
	p := c.world.plan
	install, err := c.load(p.Dir, c.install...)
	if err != nil {
		return err
	}
	if c.imageFiles, err = p.readImageFiles(); err != nil {
		return err
	}
	install = kube.WithoutAddOns(install)
	c.account, c.allManifests = kube.AccountOf(install), install
	setup := protocol.Setup{
		Full: c.full, Install: kube.Encode(install, c.account.Namespace), OperatorUser: c.account.User,
		Clients: p.clusterClients(), Sources: map[string][]protocol.Manifest{},
	}
	// The end state that a run must reach is learned from reference runs, which have no faults. Extra objects shift
	// their resource versions by seed, so that these are not taken for part of that state. Seed 1 gets none, and so
	// matches the runs with a single fault.
	if p.isReferenceRun {
		const versionsPerSeed = 3
		setup.Install = append(setup.Install, kube.Padding(versionsPerSeed*int(p.Seed-1))...)
	}

	// Include the manifests that the timeline applies or deletes.
	for _, d := range p.Steps {
		if !isClusterWorkload(d.Verb) {
			continue
		}
		manifests, err := c.load(p.Dir, d.Word)
		if err != nil {
			return err
		}
		setup.Sources[d.Word] = kube.Encode(manifests, "default")
		c.allManifests = append(c.allManifests, manifests...)
	}

	if c.setup, err = json.Marshal(setup); err != nil {
		return fmt.Errorf("configuring the control plane: %w", err)
	}
	return nil
}

// clusterClients returns the name and role of each host by its IP address, by which the control plane recognizes its
// clients. Hosts are numbered from 10.0.0.1 on.
func (p *Plan) clusterClients() map[string]protocol.Writer {
	clients := map[string]protocol.Writer{}
	address := netip.AddrFrom4([4]byte{10, 0, 0, 0})
	for _, name := range p.Cast() {
		address = address.Next()
		writer := protocol.Writer{Name: name, Role: protocol.User}
		if slices.Contains(p.operators(), name) {
			writer.Role = protocol.Operator
		}
		clients[address.String()] = writer
	}
	return clients
}
